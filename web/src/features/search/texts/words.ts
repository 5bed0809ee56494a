// The texts of message results in the quick switcher.

import { catalogue } from "../../../core/i18n/language.ts";

export const searchWords = catalogue("features/search/texts");
