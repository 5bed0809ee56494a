// The texts of retention policies and legal holds, in the user's language.

import { catalogue } from "../../../core/i18n/language.ts";

export const retentionWords = catalogue("features/retention/texts");
