// The texts of followed threads and of the list "Unread".

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const threadWords = inLanguage({ en, de });
