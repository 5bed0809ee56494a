// The texts of import, export and erasure, in the language of the page.

import { catalogue } from "../../../core/i18n/language.ts";

export const importExportWords = catalogue("features/import-export/texts");
