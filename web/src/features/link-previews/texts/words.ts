// The texts of the cards of links, in the language of the page.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const linkWords = inLanguage({ en, de });
