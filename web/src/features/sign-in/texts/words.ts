// The texts of signing in, and of the user's own ways in. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const signInWords = inLanguage({ en, de });
