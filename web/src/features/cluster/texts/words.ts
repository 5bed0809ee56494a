// The texts of the panel about the servers. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const serverWords = inLanguage({ en, de });
