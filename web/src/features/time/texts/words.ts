// The texts of choosing a time. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const timeWords = inLanguage({ en, de });
