// The texts with which admins manage people and rooms. They load with those sections.

import { catalogueOnUse } from "../../../core/i18n/on-use.ts";
import { FILES, type Texts } from "../../../generated/texts/manage/index.ts";
import { loadWords as loadBulkWords } from "../../bulk/texts/words.ts";

const { words, load } = catalogueOnUse<Texts>(FILES);

export const manageWords = words;
export const loadWords = (): Promise<unknown> => Promise.all([load(), loadBulkWords()]);
