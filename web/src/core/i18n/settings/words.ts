// The texts of the user's settings and status. Loaded on demand.

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const settingsWords = inLanguage({ en, de });
