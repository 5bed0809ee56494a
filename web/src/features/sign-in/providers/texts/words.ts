// The texts of the administration's section "Sign-in". They are loaded with the administration.

import { inLanguage } from "../../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const providerWords = inLanguage({ en, de });
