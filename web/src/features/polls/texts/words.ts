// The texts of polls. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const pollWords = catalogue("features/polls/texts");
