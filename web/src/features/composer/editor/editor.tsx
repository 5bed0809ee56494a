// The message field that shows its formatting. This is the entry of a separate chunk: load-editor.ts.
//
// The draft's Markdown is the truth. The editor writes it after each change, and follows when something else changes it.

import type { ReadonlySignal, Signal } from "@preact/signals";
import type { JSX, RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { EditorView } from "prosemirror-view";

import { names } from "../../../core/store/names.ts";
import { hand } from "../../../ui/typing-hand.ts";
import { editors } from "../text-input.ts";
import { exceedsEditor } from "../text-size.ts";
import { isInCodeBlock } from "./block-rules.ts";
import { copiedMarkdown, isPlain, OVERFLOW } from "./clipboard.ts";
import { decorationsOf } from "./decorations.ts";
import { domEvents } from "./dom-events.ts";
import { editorInput } from "./editor-input.ts";
import { markdownIn } from "./spelling.ts";
import { stateOf } from "./state.ts";
import "./editor.css";

export { pastedMarkdown } from "./clipboard.ts";

interface EditorProps {
  element: RefObject<HTMLDivElement | null>;
  /** The plain field, whose selection and focus the editor takes over. */
  replaces: RefObject<HTMLTextAreaElement | null>;
  text: ReadonlySignal<string>;
  attributes: Omit<JSX.IntrinsicElements["div"], "ref">;
  placeholder: string | undefined;
  isInCode: Signal<boolean> | undefined;
  onInput(text: string, event?: InputEvent): void;
  /** Returns whether the caller used the key. */
  onKeyDown(event: KeyboardEvent, isInCode: boolean): boolean;
  onSelect(): void;
}

export function Editor(props: EditorProps) {
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => mount(() => latest.current), []);
  return (
    // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: ProseMirror makes the element editable.
    <div
      {...props.attributes}
      ref={props.element}
      class="editor"
      role="textbox"
      aria-multiline="true"
      aria-placeholder={props.placeholder}
      spellcheck
      autocapitalize="sentences"
    />
  );
}

/** Returns the function that removes the editor. */
function mount(props: () => EditorProps): () => void {
  const { element, replaces, text, isInCode } = props();
  const plain = replaces.current;
  let markdown = text.peek();
  const ends = [plain?.selectionStart, plain?.selectionEnd];
  const initial = stateOf(markdown, ...(plain?.selectionDirection === "backward" ? ends.reverse() : ends));
  let typed: InputEvent | undefined;

  const onKeyDown = (event: KeyboardEvent) => props().onKeyDown(event, isInCodeBlock(view.state));
  const selectionChanged = () => {
    if (isInCode) isInCode.value = isInCodeBlock(view.state);
    props().onSelect();
  };
  const view: EditorView = new EditorView(
    { mount: element.current as HTMLElement },
    {
      state: initial,
      attributes: ({ doc }) => ({ "data-empty": `${doc.content.size === 2 && isPlain(doc)}` }),
      decorations: ({ doc }) => decorationsOf(doc, names.peek()),
      clipboardTextSerializer: copiedMarkdown,
      handleDOMEvents: domEvents(onKeyDown),
      handleKeyDown: (_, event) => onKeyDown(event),
      handleTextInput(_view, _from, _to, data) {
        typed = new InputEvent("input", { inputType: "insertText", data });
        return false;
      },
      dispatchTransaction(tr) {
        const overflow: string | undefined = tr.getMeta(OVERFLOW);
        if (overflow !== undefined) return props().onInput(overflow);
        const before = view.state.doc;
        view.updateState(view.state.apply(tr));
        const { doc } = view.state;
        const event = typed;
        typed = undefined;
        if (doc !== before) {
          markdown = markdownIn(view.state);
          props().onInput(markdown, event);
        }
        selectionChanged();
      },
    },
  );
  editors.set(view.dom, editorInput(view));
  // As in a text area, for scripts and tests.
  Object.defineProperty(view.dom, "value", { get: () => markdown });
  if (plain !== null && plain === document.activeElement) {
    const wasTyping = hand.field === plain;
    view.focus();
    view.dispatch(view.state.tr.scrollIntoView());
    if (wasTyping) hand.field = view.dom;
  }

  // Not by rendering, which is deferred: the first key after sending must find an empty field.
  const stopText = text.subscribe((next) => {
    // The text area is about to replace the editor for a large text.
    if (next === markdown || exceedsEditor(next)) return;
    markdown = next;
    view.updateState(stateOf(next));
    selectionChanged();
  });
  const stopNames = names.subscribe(() => {
    if (!view.composing && /[@＠#]/.test(markdown)) view.setProps({});
  });
  return () => {
    stopText();
    stopNames();
    if (isInCode) isInCode.value = false;
    view.destroy();
  };
}
