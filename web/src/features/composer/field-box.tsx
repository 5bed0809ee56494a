// The frame of a message field: the text, its tools and its buttons. The text is in a text area until the
// editor is loaded, or if the user prefers that.

import type { Signal } from "@preact/signals";
import type { ComponentChildren, RefObject } from "preact";
import { Suspense } from "preact/compat";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

import { endsInCodeBlock } from "../../core/markdown/open-code.ts";
import type { Draft } from "../../core/store/drafts.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { editorModule, prefersPlainField } from "./editor-choice.ts";
import type { Typing } from "./tools.tsx";

const Tools = onDemand(() => import("./tools.tsx"), "Tools");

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
  const Editor =
    prefersPlainField.value || isComposing || awaitsDialog ? undefined : editorModule.value?.Editor;
  // The text area stays until the editor has taken the focus from it, or a phone would close its keyboard.
  const [hadEditor, setHadEditor] = useState(Editor !== undefined);

  useLayoutEffect(() => {
    field.current = editor.current ?? textarea.current;
    if (hadEditor !== (Editor !== undefined)) {
      setHadEditor(!hadEditor);
      typing.current?.onReplace();
    }
    return () => {
      field.current = null;
    };
  }, [Editor]);
  useLayoutEffect(() => fitHeight(textarea.current), [value, Editor]);
  useEffect(() => {
    // Another width changes the line breaks, and with them the height.
    const listener = () => fitHeight(textarea.current);
    addEventListener("resize", listener);
    return () => removeEventListener("resize", listener);
  }, []);

  const onInput = (text: string, event?: InputEvent) => {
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

  return (
    <div class="message-field-box">
      {(Editor === undefined || !hadEditor) && (
        <textarea
          {...shared}
          ref={textarea}
          rows={1}
          data-empty={value === ""}
          placeholder={placeholder}
          value={value}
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
}

/** For browsers without `field-sizing`. */
function fitHeight(field: HTMLTextAreaElement | null): void {
  if (field === null || CSS.supports("field-sizing", "content")) return;
  field.style.height = "auto";
  field.style.height = `${field.scrollHeight}px`;
}
