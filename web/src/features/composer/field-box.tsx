// The frame of a message field: the text, its tools and its buttons. The text is in a text area until the
// editor is loaded, if it is too large for the editor, or if the user prefers that.

import type { Signal } from "@preact/signals";
import type { ComponentChildren, RefObject } from "preact";
import { Suspense } from "preact/compat";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

import { endsInCodeBlock } from "../../core/markdown/open-code.ts";
import type { Draft } from "../../core/store/drafts.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { editorModule, prefersPlainField } from "./editor-choice.ts";
import { exceedsEditor, FIELD_CHARS_MAX } from "./text-size.ts";
import type { Typing } from "./tools.tsx";

const Tools = onDemand(() => import("./tools.tsx"), "Tools");
const LongText = onDemand(() => import("./long-text.tsx"), "LongText");

/** What is shown of a text that is too long to edit. */
const PREVIEW_CHARS = 2_000;
const AFTER_COMPOSITION_MS = 100;

export interface FieldBoxProps {
  /** The room whose members are suggested. A new direct conversation has none yet. */
  room: RoomSync | undefined;
  /** Receives the element that has the text. */
  field: RefObject<HTMLElement | null>;
  typing: RefObject<Typing | undefined>;
  draft: Pick<Draft, "text" | "write">;
  /** Receives whether the caret is in a code block of the editor. */
  isInCode?: Signal<boolean>;
  attributes: {
    "data-testid": string;
    "aria-label": string;
    "aria-invalid"?: boolean;
    "aria-describedby"?: string;
    "data-autofocus"?: boolean;
  };
  placeholder?: string | undefined;
  /** Takes files and commands, if messages of this field can have some. */
  place?: string | undefined;
  /** The message has been sent before, so new mentions notify no one. */
  isEdit?: boolean;
  /** The user changed the text. */
  onInput?(text: string): void;
  /** Returns whether the caller used the key. */
  onKeyDown(event: KeyboardEvent, isInCode: boolean): boolean;
  children?: ComponentChildren;
}

export function FieldBox(props: FieldBoxProps) {
  const { room, field, typing, draft, attributes, placeholder, place, isEdit = false } = props;
  const value = draft.text.value;
  const textarea = useRef<HTMLTextAreaElement>(null);
  const editor = useRef<HTMLDivElement>(null);
  // Replacing the text area would cancel the word that an input method is composing.
  const [isComposing, setComposing] = useState(false);
  const composed = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  // A dialog returns the focus to the element that had it.
  const [awaitsDialog, setAwaitsDialog] = useState(false);
  // Until the field is empty, so that it does not change back and forth while the user shortens the text.
  const isLarge = useRef(false);
  isLarge.current = value !== "" && (isLarge.current || exceedsEditor(value));
  const isLocked = value.length > FIELD_CHARS_MAX;
  const isPlain = prefersPlainField.value || isComposing || awaitsDialog || isLarge.current;
  const Editor = isPlain ? undefined : editorModule.value?.Editor;
  const leavesEditor = isPlain && editor.current === document.activeElement;
  const previous = useRef(value);
  // The text area stays until the editor has taken the focus from it, or a phone would close its keyboard.
  const [hadEditor, setHadEditor] = useState(Editor !== undefined);

  useLayoutEffect(() => {
    field.current = editor.current ?? textarea.current;
    if (leavesEditor) {
      const caret = endOfChange(previous.current, value);
      textarea.current?.setSelectionRange(caret, caret);
      textarea.current?.focus();
    }
    if (hadEditor !== (Editor !== undefined)) {
      setHadEditor(!hadEditor);
      typing.current?.onReplace();
    }
    return () => {
      field.current = null;
    };
  }, [Editor]);
  useLayoutEffect(() => {
    previous.current = value;
    fitHeight(textarea.current);
  }, [value, Editor]);
  useEffect(() => {
    // Another width changes the line breaks, and with them the height.
    const listener = () => fitHeight(textarea.current);
    addEventListener("resize", listener);
    return () => removeEventListener("resize", listener);
  }, []);

  const onInput = (text: string, event?: InputEvent) => {
    // The toolbar can change a read-only text area, whose preview must not replace the draft.
    if (isLocked) return;
    draft.write(text);
    props.onInput?.(text);
    typing.current?.onInput(event);
  };
  const onKeyDown = (event: KeyboardEvent, isInCode: boolean) => {
    // Input methods have shortcuts too: Ctrl+I converts a word to katakana.
    if (event.isComposing || event.keyCode === 229) return false;
    if (!typing.current?.onKeyDown(event) && !props.onKeyDown(event, isInCode)) return false;
    event.preventDefault();
    event.stopPropagation();
    return true;
  };
  const onMove = () => typing.current?.onMove();
  const shared = {
    ...attributes,
    "data-markdown": true,
    "aria-autocomplete": "list" as const,
    onClick: onMove,
    onBlur: () => typing.current?.onBlur(),
  };

  const box = (
    <div class="message-field-box">
      {(Editor === undefined || !hadEditor) && (
        <textarea
          {...shared}
          ref={textarea}
          rows={1}
          data-empty={value === ""}
          placeholder={placeholder}
          value={isLocked ? `${value.slice(0, PREVIEW_CHARS)}…` : value}
          readOnly={isLocked}
          // Each line has its own direction.
          dir="auto"
          onInput={(event) => onInput(event.currentTarget.value, event)}
          onKeyDown={(event) => {
            const { value: text, selectionStart } = event.currentTarget;
            onKeyDown(event, endsInCodeBlock(text.slice(0, selectionStart)));
          }}
          onFocus={() => setAwaitsDialog(false)}
          onBlur={({ relatedTarget }) => {
            if (editor.current === null) typing.current?.onBlur();
            setAwaitsDialog(
              relatedTarget instanceof Element &&
                relatedTarget.closest("dialog") !== null &&
                field.current?.closest("dialog") === null,
            );
          }}
          onCompositionStart={() => {
            clearTimeout(composed.current);
            setComposing(true);
          }}
          // Safari reports the last change and the confirming Enter after the end of the composition.
          onCompositionEnd={() => {
            composed.current = setTimeout(() => setComposing(false), AFTER_COMPOSITION_MS);
          }}
        />
      )}
      {Editor !== undefined && (
        <Editor
          element={editor}
          replaces={textarea}
          text={draft.text}
          attributes={shared}
          placeholder={placeholder}
          isInCode={props.isInCode}
          onInput={onInput}
          onKeyDown={onKeyDown}
          onSelect={() => typing.current?.onSelect()}
        />
      )}
      <div class="message-field-tools">
        <Suspense fallback={null}>
          <Tools room={room} field={field} value={value} typing={typing} place={place} isEdit={isEdit} />
        </Suspense>
      </div>
      <div class="message-field-buttons">{props.children}</div>
    </div>
  );
  return (
    <>
      <Suspense fallback={null}>
        <LongText field={field} typing={typing} draft={draft} place={place} />
      </Suspense>
      {box}
    </>
  );
}

/** The offset in `after` from which it is equal to the end of `before`. */
function endOfChange(before: string, after: string): number {
  let same = 0;
  while (same < after.length && before.at(-1 - same) === after.at(-1 - same)) same += 1;
  return after.length - same;
}

/** For browsers without `field-sizing`. */
function fitHeight(field: HTMLTextAreaElement | null): void {
  if (field === null || CSS.supports("field-sizing", "content")) return;
  field.style.height = "auto";
  field.style.height = `${field.scrollHeight}px`;
}
