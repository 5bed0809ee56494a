/**
 * Replaces a part of the text as if it was typed: Ctrl+Z takes it back, and `input` is dispatched.
 * Selects the given part, or places the caret behind the new text.
 */
export function insertText(
  field: HTMLTextAreaElement,
  start: number,
  end: number,
  text: string,
  [from, to]: readonly [number, number] = [start + text.length, start + text.length],
): void {
  field.focus();
  field.setSelectionRange(start, end);
  // Deprecated, but nothing else writes into the undo history of a text field.
  const is_done = text === "" ? document.execCommand("delete") : document.execCommand("insertText", false, text);
  if (!is_done) {
    field.setRangeText(text, start, end);
    field.dispatchEvent(new InputEvent("input", { bubbles: true }));
  }
  field.setSelectionRange(from, to);
}
