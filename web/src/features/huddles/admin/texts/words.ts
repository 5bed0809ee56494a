// The texts of the team setting for huddles.

import { catalogueOnUse } from "../../../../core/i18n/on-use.ts";
import { FILES, type Texts } from "../../../../generated/texts/huddle-admin/index.ts";

export const { words: huddleAdminWords, load: loadWords } = catalogueOnUse<Texts>(FILES);
