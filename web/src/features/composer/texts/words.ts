// The texts of the message field's link form and setting. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const composerWords = catalogue("features/composer/texts");
