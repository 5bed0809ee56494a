// The texts of slash commands and the line above the message field. Loaded on demand.

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const commandWords = inLanguage({ en, de });
