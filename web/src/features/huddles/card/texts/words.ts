// The texts of a huddle's card.

import { catalogue } from "../../../../core/i18n/language.ts";

export const huddleCardWords = catalogue("features/huddles/card/texts");
