// The texts around the blocks of bots' messages. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const blockWords = inLanguage({ en, de });
