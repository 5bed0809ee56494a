// The texts of jumping to a date.

import { catalogue } from "../../../core/i18n/language.ts";

export const jumpWords = catalogue("features/jump-to-date/texts");
