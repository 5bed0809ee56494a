// The texts of the side panel, the picture viewer and the notice of a lost room.

import { inLanguage } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

export const panelWords = inLanguage({ en, de });
