// The texts of the huddle button. The panel's texts are loaded on use.

import { catalogue } from "../../../core/i18n/language.ts";

export const huddleWords = catalogue("features/huddles/texts");
