// Explains a rejected search in the user's language. Tests: test/features/search/search-query.test.ts

import type { PanelWords } from "../../core/i18n/panels/words.ts";
import type { RequestFailed } from "../../core/protocol/history.ts";

export function refusalText(
  { reason, param = "", message }: RequestFailed,
  text: PanelWords["search"],
): string {
  switch (reason) {
    case "search_filter_negated":
      return text.excludedFilter;
    case "search_filter_in_or":
      return text.orFilter;
    case "search_filter_unknown":
      return text.unknownHas(param);
    case "search_empty":
      return text.noWord;
    case "search_invalid_date":
      return text.noDate(param);
    default:
      // The name of the request field means nothing to the user.
      return text.refused(message.replace("q: ", ""));
  }
}
