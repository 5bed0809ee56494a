// The texts about the managers of a room. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const managerWords = catalogue("features/rooms/texts");
