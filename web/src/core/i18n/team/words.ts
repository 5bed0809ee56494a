// The texts of invitations, calls and the list of people.

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const teamWords = inLanguage({ en, de });
