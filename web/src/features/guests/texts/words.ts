// The texts about guests in a room. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const guestWords = catalogue("features/guests/texts");
