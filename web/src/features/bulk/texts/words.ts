// The texts of pasted lists and of changes to many people.

import { catalogueOnUse } from "../../../core/i18n/on-use.ts";
import { FILES, type Texts } from "../../../generated/texts/bulk/index.ts";

export const { words: bulkWords, load: loadWords } = catalogueOnUse<Texts>(FILES);
