// The editor's state, which needs no DOM.

import { history } from "prosemirror-history";
import { EditorState } from "prosemirror-state";

import { blockRules } from "./block-rules.ts";
import { inlineRules } from "./inline-rules.ts";
import { keys } from "./keys.ts";
import { documentOf, selectionIn } from "./source.ts";
import { keepSpelling } from "./spelling.ts";

/** `anchor` and `head`: the selection, as offsets in the Markdown. */
export function stateOf(text: string, anchor = text.length, head = anchor): EditorState {
  const doc = documentOf(text);
  const selection = selectionIn(doc, text, anchor, head);
  // What follows a closing delimiter is not formatted.
  const isAfterDelimiter =
    selection.empty && /[*_~`]/.test(text[head - 1] ?? "") && !/\S/.test(text[head] ?? "");
  return EditorState.create({
    doc,
    selection,
    storedMarks: isAfterDelimiter ? [] : null,
    plugins: [inlineRules, blockRules, history(), keepSpelling(doc, text), ...keys],
  });
}
