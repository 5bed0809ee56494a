// The texts of the OAuth consent page. Loaded on demand.

import { catalogue } from "../../../core/i18n/language.ts";

export const consentWords = catalogue("features/bot-installation/texts");
