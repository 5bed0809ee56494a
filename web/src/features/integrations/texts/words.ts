// The texts with which admins look after bots. Loaded on demand.

import { inLanguage } from "../../../core/i18n/language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const botWords = inLanguage({ en, de });
