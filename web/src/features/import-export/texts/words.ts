// The texts of import, export, retention and erasure, in the language of the page.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const importExportWords = inLanguage({ en, de });
