// The texts of file cards and uploads, in the language of the page.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const fileWords = inLanguage({ en, de });
