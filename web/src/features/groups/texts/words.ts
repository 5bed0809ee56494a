// The texts of the administration of groups. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const groupWords = inLanguage({ en, de });
