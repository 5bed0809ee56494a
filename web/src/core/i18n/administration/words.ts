// The texts of the administration. They are loaded with it, because few people ever see them.

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const administration = inLanguage({ en, de });
