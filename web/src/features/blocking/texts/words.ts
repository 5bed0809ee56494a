// The texts for hiding conversations and blocking people.

import { catalogue } from "../../../core/i18n/language.ts";

export const blockingWords = catalogue("features/blocking/texts");
