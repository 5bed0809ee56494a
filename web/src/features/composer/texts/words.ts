// The texts of the message field's link form, setting and notes about long text. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const composerWords = catalogue("features/composer/texts");
