// The texts of the team setting for history on devices.

import { catalogue } from "../../../core/i18n/language.ts";

export const deviceHistoryWords = catalogue("features/device-history/texts");
