// Edits the Markdown in a text area.

import { endsInCodeBlock } from "../../core/markdown/open-code.ts";
import { continued, formatted, type Replacement } from "./formatting.ts";
import type { TextInput } from "./text-input.ts";
import { exceedsEditor } from "./text-size.ts";

export function plainInput(field: HTMLTextAreaElement): TextInput {
  return {
    surroundings: () => {
      const { value: text, selectionStart: from, selectionEnd: to } = field;
      return { text, from, to, isInCode: endsInCodeBlock(text.slice(0, from)) };
    },
    replace: (start, end, text, caret = start + text.length) =>
      apply(field, { start, end, text, selected: [caret, caret] }),
    paste: (markdown) => plainInput(field).replace(field.selectionStart, field.selectionEnd, markdown),
    format: (format) =>
      apply(field, formatted(field.value, field.selectionStart, field.selectionEnd, format)),
    focusEnd: () => {
      field.focus();
      field.setSelectionRange(field.value.length, field.value.length);
      field.scrollTo(0, field.scrollHeight);
    },
  };
}

/** After a line break in a list or a quote, starts the next entry. */
export function continueList(field: HTMLTextAreaElement): void {
  const next = continued(field.value, field.selectionStart);
  if (next !== undefined) apply(field, next);
}

/** Changes the text as if it was typed: Ctrl+Z takes it back, and `input` is dispatched. */
function apply(field: HTMLTextAreaElement, { start, end, text, selected: [from, to] }: Replacement): void {
  field.focus();
  field.setSelectionRange(start, end);
  // Deprecated, but nothing else writes into the undo history of a text field. Chromium inserts line by line, which
  // takes seconds for a large text.
  const is_done =
    !exceedsEditor(text) &&
    (text === "" ? document.execCommand("delete") : document.execCommand("insertText", false, text));
  if (!is_done) {
    field.setRangeText(text, start, end);
    field.dispatchEvent(new InputEvent("input", { bubbles: true }));
  }
  field.setSelectionRange(from, to);
}
