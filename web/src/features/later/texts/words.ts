// The texts of "Later", and of quoting and forwarding. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const laterWords = inLanguage({ en, de });
