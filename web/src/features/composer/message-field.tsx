// The text field for messages: of a room, of a thread, and to edit a message. Its tools, such as the
// completion of names, are loaded on demand.

import { type Signal, useSignal } from "@preact/signals";
import type { ComponentChildren, RefObject } from "preact";
import { Suspense } from "preact/compat";
import { useRef, useState } from "preact/hooks";

import type { Draft, Place } from "../../core/store/drafts.ts";
import { words } from "../../core/i18n/language.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { announce } from "../../ui/announcer.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { FieldBox } from "./field-box.tsx";
import { bytesOf } from "./text-size.ts";
import type { Typing } from "./tools.tsx";

const AttachmentList = onDemand(() => import("./attachments.tsx"), "AttachmentList");

/** The fields of a `send` frame other than the body. */
const FRAME_OVERHEAD_BYTES = 512;

export interface FieldState {
  field: RefObject<HTMLElement | null>;
  draft: Draft;
  /** Whether the caret is in a code block of the editor. */
  isInCode: Signal<boolean>;
  /** Shown at the field. */
  failure: Signal<string | undefined>;
  fail(reason: string): void;
}

export function useField(place: Place, original?: string): FieldState {
  const workspace = useWorkspace();
  const field = useRef<HTMLElement>(null);
  const [draft] = useState(() => workspace.storage.drafts.open(place, original));
  const failure = useSignal<string | undefined>(undefined);
  const fail = (reason: string) => {
    failure.value = reason;
    announce(reason);
  };
  return { field, draft, isInCode: useSignal(false), failure, fail };
}

interface MessageFieldProps {
  room: RoomSync;
  state: FieldState;
  testid: string;
  label: string;
  placeholder?: string;
  /** The text without empty lines around it, not too long. Empty only if there are files. */
  submit(text: string): void;
  /** The text belongs to a message that already has files. */
  mayBeEmpty?: boolean;
  /** The user changed the text. */
  onInput?(text: string): void;
  /** Returns whether the caller used the key. */
  onKeyDown?(event: KeyboardEvent): boolean;
  /** Takes files, if messages of this field can have some. */
  place?: string;
  /** The buttons that submit the text. */
  children: ComponentChildren;
}

export function MessageField(props: MessageFieldProps) {
  const workspace = useWorkspace();
  const { room, state, testid, label, placeholder, submit, children } = props;
  const { field, draft, failure, fail } = state;
  const typing = useRef<Typing | undefined>(undefined);

  const send = () => {
    // Enter may follow a paste within milliseconds.
    const adding = typing.current?.adding();
    if (adding !== undefined) return void adding.then(send);
    // Removes empty lines around the text. The first line keeps its indentation: it may be code.
    const text = draft.text.value.replace(/^(?:[^\S\n]*\n)+/, "").trimEnd();
    const has_files = workspace.attachments.peek().some((one) => one.place === props.place);
    if (text === "" && !props.mayBeEmpty && !(props.place !== undefined && has_files)) return;
    const { max_message, max_frame } = workspace.engine;
    if (bytesOf(text) > max_message || bytesOf(JSON.stringify(text)) + FRAME_OVERHEAD_BYTES > max_frame) {
      fail(words.value.composer.tooLong);
      return;
    }
    const objection = typing.current?.objection(text);
    if (objection !== undefined) return fail(objection);
    failure.value = undefined;
    typing.current?.onBlur();
    submit(typing.current?.completeNames(text) ?? text);
  };
  const onKeyDown = (event: KeyboardEvent, isInCode: boolean) => {
    if (props.onKeyDown?.(event)) return true;
    if (!sends(event, isInCode)) return false;
    send();
    return true;
  };

  return (
    <form
      class="message-field"
      onSubmit={(event) => {
        event.preventDefault();
        send();
        field.current?.focus();
      }}
    >
      {failure.value !== undefined && (
        <p class="hint hint-error" data-testid="field-error">
          {failure.value}
        </p>
      )}
      {props.place !== undefined && (
        <Suspense fallback={null}>
          <AttachmentList place={props.place} />
        </Suspense>
      )}
      <FieldBox
        room={room}
        field={field}
        typing={typing}
        draft={draft}
        isInCode={state.isInCode}
        attributes={{ "data-testid": testid, "aria-label": label, "aria-invalid": failure.value !== undefined }}
        placeholder={placeholder}
        place={props.place}
        isEdit={props.place === undefined}
        onInput={(text) => {
          failure.value = undefined;
          props.onInput?.(text);
        }}
        onKeyDown={onKeyDown}
      >
        {children}
      </FieldBox>
    </form>
  );
}

/** The keyboard of a phone has no Shift+Enter: its Enter starts a new line, and the button sends. */
function sends({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent, isInCode: boolean): boolean {
  if (key !== "Enter" || shiftKey) return false;
  if (ctrlKey || metaKey) return true;
  return !matchMedia("(pointer: coarse)").matches && !isInCode;
}
