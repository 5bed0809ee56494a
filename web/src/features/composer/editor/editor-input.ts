// The editor as a `TextInput`, for completion and the toolbar.

import { closeHistory } from "prosemirror-history";
import { Selection, TextSelection, type Transaction } from "prosemirror-state";
import type { EditorView } from "prosemirror-view";

import type { TextInput } from "../text-input.ts";
import { isInCodeBlock } from "./block-rules.ts";
import { insertMarkdown } from "./clipboard.ts";
import { hasFormat, linkAt, toggleFormat, withLink } from "./formats.ts";

export function editorInput(view: EditorView): TextInput {
  const commit = (tr: Transaction) => {
    view.focus();
    view.dispatch(closeHistory(tr).scrollIntoView());
  };
  /** `start`: the position in the document at which `text` starts. */
  const line = () => {
    const { $from, $to } = view.state.selection;
    const selection = TextSelection.between($from, $to);
    // Commands start only in the first line.
    const prefix = selection.$from.start() === 1 ? "" : "\n";
    return {
      selection,
      text: prefix + selection.$from.parent.textContent,
      start: selection.$from.start() - prefix.length,
    };
  };
  return {
    surroundings() {
      const { selection, text, start } = line();
      const isInCode = isInCodeBlock(view.state) || (selection.empty && hasFormat(view.state, "code"));
      return { text, from: selection.from - start, to: selection.to - start, isInCode };
    },
    replace(from, to, text, caret = from + text.length) {
      const { start } = line();
      const tr = view.state.tr.insertText(text, start + from, start + to);
      commit(tr.setSelection(TextSelection.near(tr.doc.resolve(start + caret), -1)));
    },
    paste: (markdown) => commit(insertMarkdown(view.state, markdown)),
    format: (format) => toggleFormat(format)(view.state, commit),
    focusEnd: () => commit(view.state.tr.setSelection(Selection.atEnd(view.state.doc)).setStoredMarks([])),
    rich: {
      hasFormat: (format) => hasFormat(view.state, format),
      url: () => linkAt(view.state)?.url,
      setLink: (url) => commit(withLink(view.state, url)),
    },
  };
}
