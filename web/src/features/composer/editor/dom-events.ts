// The DOM events that the editor handles itself, before ProseMirror sees them.

import { closeHistory } from "prosemirror-history";
import { TextSelection, type Transaction } from "prosemirror-state";
import type { EditorProps, EditorView } from "prosemirror-view";

import { filesIn } from "../add-files.ts";
import { clipboardOf } from "../pasted-text.ts";
import { exceedsEditor } from "../text-size.ts";
import { insertMarkdown, isPlain, paste, selectsAll } from "./clipboard.ts";
import { afterComposition } from "./inline-rules.ts";
import { documentOf } from "./source.ts";

/** ProseMirror reads the last change of a composition up to 20 ms after its end. */
const AFTER_COMPOSITION_MS = 30;

/** A handler that returns true hides the event from ProseMirror, but not from the browser. */
export function domEvents(
  onEscape: (event: KeyboardEvent) => void,
): NonNullable<EditorProps["handleDOMEvents"]> {
  let hasDeletedStyled = false;
  /** How much input methods have written since the rules last ran. One composition may directly follow another. */
  let composedLength = 0;
  const convertComposed = (view: EditorView) => {
    if (composedLength === 0 || view.isDestroyed || view.composing) return;
    view.dispatch(afterComposition(view.state, composedLength));
    composedLength = 0;
  };
  return {
    keydown(view, event) {
      // The key may send the message.
      if (event.keyCode !== 229) convertComposed(view);
      // ProseMirror would prevent the default of Esc, which closes dialogs and panels.
      if (event.key === "Escape") onEscape(event);
      return event.key === "Escape" || (event.key === "Enter" && event.keyCode === 229);
    },
    // After `element.focus()`, browsers put the caret at the start, where the next key would arrive.
    focus(view) {
      const selection = getSelection();
      if (selection?.isCollapsed || !view.dom.contains(selection?.anchorNode ?? null)) view.focus();
      return false;
    },
    paste(view, event) {
      // The tools attach files.
      if (event.clipboardData === null || filesIn(event.clipboardData).length > 0) return true;
      readSelection(view);
      return insert(view, event, paste(view.state, clipboardOf(event.clipboardData)));
    },
    drop(view, event) {
      if (view.dragging !== null) return false;
      if (event.dataTransfer === null || filesIn(event.dataTransfer).length > 0) return true;
      const at = view.posAtCoords({ left: event.clientX, top: event.clientY });
      if (at !== null)
        view.dispatch(view.state.tr.setSelection(TextSelection.near(view.state.doc.resolve(at.pos))));
      view.focus();
      return insert(view, event, paste(view.state, clipboardOf(event.dataTransfer)));
    },
    beforeinput(view, event) {
      // The browser would insert HTML or an image that nothing above has taken.
      if (/^insertFrom(?:Paste|Drop)/.test(event.inputType)) event.preventDefault();
      const text = event.inputType === "insertText" && !view.composing ? (event.data ?? "") : "";
      const inheritsStyle = hasDeletedStyled || (isInStyledText() && !getSelection()?.isCollapsed);
      hasDeletedStyled = event.inputType.startsWith("delete") && (hasDeletedStyled || isInStyledText());
      if (text.length < 2) return text !== "" && inheritsStyle && type(view, event, text);
      // Dictation and text expanders insert whole lines. Plain words are left to the browser, which may revise them.
      readSelection(view);
      const { doc, selection } = view.state;
      const replacesFormats =
        !selection.empty && selectsAll(view.state) && (doc.childCount > 1 || !isPlain(doc));
      const hasFormats = text.includes("\n") || exceedsEditor(text) || !isPlain(documentOf(text));
      if (!replacesFormats && !hasFormats) return inheritsStyle && type(view, event, text);
      return insert(view, event, insertMarkdown(view.state, text.replace(/\r\n?/g, "\n")));
    },
    compositionstart(view) {
      if (!isInStyledText() || view.composing) return false;
      readSelection(view);
      if (!view.state.selection.empty) view.dispatch(view.state.tr.deleteSelection());
      return false;
    },
    // Changing the text during a composition would cancel it.
    compositionend(view, { data }) {
      composedLength += data.length;
      setTimeout(() => convertComposed(view), AFTER_COMPOSITION_MS);
      return false;
    },
  };
}

/**
 * Chromium gives text the look of the text that it replaces, with a `style` attribute that the content security
 * policy rejects. So the editor replaces mentions, links and code itself.
 */
function isInStyledText(): boolean {
  const { anchorNode, focusNode } = getSelection() ?? {};
  const styled = "a, code, span";
  return [anchorNode, focusNode].some((node) =>
    node instanceof Element
      ? (node.closest(styled) ?? node.querySelector(styled))
      : node?.parentElement?.closest(styled),
  );
}

function type(view: EditorView, event: Event, text: string): true {
  event.preventDefault();
  readSelection(view);
  const { from, to } = view.state.selection;
  const usual = () => view.state.tr.insertText(text).scrollIntoView();
  if (!view.someProp("handleTextInput", (handle) => handle(view, from, to, text, usual)))
    view.dispatch(usual());
  return true;
}

function insert(view: EditorView, event: Event, tr: Transaction): true {
  event.preventDefault();
  view.dispatch(closeHistory(tr).scrollIntoView());
  return true;
}

/** `selectionchange` is asynchronous, so ProseMirror may not know a selection that was made just before. */
function readSelection(view: EditorView): void {
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = getSelection() ?? {};
  if (!anchorNode || !focusNode || !view.dom.contains(anchorNode) || !view.dom.contains(focusNode)) return;
  const { doc, tr, selection } = view.state;
  const resolve = (node: Node, offset: number) => doc.resolve(view.posAtDOM(node, offset));
  const actual = TextSelection.between(resolve(anchorNode, anchorOffset), resolve(focusNode, focusOffset));
  if (!actual.eq(selection)) view.dispatch(tr.setSelection(actual));
}
