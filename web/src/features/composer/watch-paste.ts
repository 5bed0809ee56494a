// Turns pasted HTML into Markdown in every plain field.

import { filesIn } from "./add-files.ts";
import { editorModule } from "./editor-choice.ts";
import { loadEditor } from "./load-editor.ts";
import { clipboardOf, pastedText } from "./pasted-text.ts";
import { plainInput } from "./plain-input.ts";

export function watchPaste(): void {
  // In a text area, Firefox offers the HTML for Ctrl+Shift+V too. Shift+Insert is an ordinary paste.
  let wantsPlain = false;
  const noteKey = ({ type, shiftKey, ctrlKey, metaKey }: KeyboardEvent) => {
    wantsPlain = type === "keydown" && shiftKey && (ctrlKey || metaKey);
  };
  addEventListener("keydown", noteKey, true);
  addEventListener("keyup", noteKey, true);
  addEventListener("paste", (event) => {
    const { target: field, clipboardData: data } = event;
    if (!(field instanceof HTMLTextAreaElement && field.hasAttribute("data-markdown"))) return;
    if (data === null || wantsPlain || filesIn(data).length > 0) return;
    const { value, selectionStart: start, selectionEnd: end } = field;
    const clipboard = clipboardOf(data);
    const { text } = clipboard;
    const convert = (editor = editorModule.peek()) =>
      pastedText(
        text,
        value.slice(0, start),
        value.slice(start, end),
        () => editor?.pastedMarkdown(clipboard) ?? text,
      );
    const pasted = convert();
    if (pasted !== text) {
      event.preventDefault();
      plainInput(field).replace(start, end, pasted);
    } else if (clipboard.html !== "" && editorModule.peek() === undefined) {
      // The browser pastes the text now, and its formatting follows unless the user has changed something.
      void loadEditor((editor) => {
        const isUnchanged = field.value === value.slice(0, start) + text + value.slice(end);
        const late = convert(editor);
        if (isUnchanged && late !== text && field === document.activeElement)
          plainInput(field).replace(start, start + text.length, late);
      });
    }
  });
}
