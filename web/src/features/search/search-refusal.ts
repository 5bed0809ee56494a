// Explains a refused search in the language of the page. The gateway states its reason only as English
// text. Tests: test/features/search/search-query.test.ts, and tests/browser/messages/search.test.mjs for its wording.

import type { PanelWords } from "../../core/i18n/panels/words.ts";

export function refusalText(message: string, text: PanelWords["search"]): string {
  // The name of the parameter means nothing to the user.
  const reason = message.replace(/^q: /, "");
  if (reason.startsWith("only words can be excluded")) return text.excludedFilter;
  if (reason.startsWith("OR joins words")) return text.orFilter;
  const unknown = /^(has:.*) is not a filter/.exec(reason)?.[1];
  if (unknown !== undefined) return text.unknownHas(unknown);
  if (reason.startsWith("must have at least one word")) return text.noWord;
  const operator = /^(\w+): must be a date/.exec(reason)?.[1];
  return operator === undefined ? text.refused(reason) : text.noDate(operator);
}
