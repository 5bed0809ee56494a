// Writes messages into a room or a thread. Also without a connection: the message then waits in the
// outbox.

import { type Signal, useSignal } from "@preact/signals";
import { Suspense } from "preact/compat";
import { useLayoutEffect, useRef } from "preact/hooks";

import { COMMAND_START } from "../slash-commands/looks-like-command.ts";
import { withEmoji } from "../emoji/with-emoji.ts";
import { mayPost } from "../../core/store/room-controls.ts";
import { withTexts, words } from "../../core/i18n/language.ts";
import type { SentFile } from "../../core/outbox/storage.ts";
import { private_notes } from "../../core/store/private-notes.ts";
import { editing, panel } from "../../ui/navigation/view-state.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { endsInCodeBlock } from "../../core/markdown/open-code.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { SendIcon } from "../../ui/icons.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { isTouch, isTyping } from "../../ui/typing-hand.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MessageField, useField } from "./message-field.tsx";

const TypingLine = onDemand(() => import("./typing-line.tsx"), "TypingLine");
const FieldNotes = onDemand(() => import("./field-notes.tsx"), "FieldNotes");
const PrivateNotes = onDemand(() => import("./private-notes.tsx"), "PrivateNotes");
const BlockedNote = onDemand(() => import("../blocking/controls.tsx"), "BlockedNote");
const sendLater = () => import("./send-later.tsx");
const SendLater = onDemand(sendLater, "SendLater");
const SendLaterButton = onDemand(sendLater, "SendLaterButton");

interface ComposerProps {
  room: RoomSync;
  /** The message that started the thread. */
  thread?: Seq;
  /** Called after sending a message. */
  toLatest(): void;
  /** Whether the next reply goes to the room too. */
  alsoInRoom?: Signal<boolean>;
}

let previousRoom: RoomId | undefined;

export function Composer({ room, thread, toLatest, alsoInRoom }: ComposerProps) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const text = words.value.composer;
  const is_thread = thread !== undefined;
  const place = is_thread ? `${room.id}.${thread}.reply` : `${room.id}`;
  const state = useField(place);
  const { field, draft, fail } = state;
  const later = { room, thread, place, state, alsoInRoom, isOpen: useSignal(false) };
  /** Keeps the order of the messages. */
  const last = useRef(Promise.resolve());
  /** Commands that have left the field, and may return to it. */
  const undecided = useRef(0);

  // Focused before it is painted, so that no typed character goes elsewhere; also when the user opens
  // the same thread again. On a phone the keyboard would cover the messages.
  useLayoutEffect(() => {
    // A room also appears without a user action, such as after a reload. Search then keeps the focus.
    const hasSwitchedRoom = previousRoom !== undefined && previousRoom !== room.id;
    const isSearching = !hasSwitchedRoom && document.activeElement?.closest('[data-kind="search"]');
    previousRoom = room.id;
    if (!isSearching && !isTyping() && !isTouch()) field.current?.focus();
  }, [is_thread && panel.value]);

  /** Puts a text that was not sent back into the field. */
  const restore = (body: string) => draft.write([body, draft.text.value].filter((part) => part !== "").join("\n"));
  const send = async (body: string, files: readonly SentFile[]) => {
    const isAlsoInRoom = alsoInRoom?.peek();
    if (alsoInRoom) alsoInRoom.value = false;
    try {
      await engine.send(room.id, await withEmoji(body), thread, files, isAlsoInRoom);
      // Deleted last, so that the draft survives a crash before the message is stored.
      draft.sent();
      toLatest();
    } catch {
      restore(body);
      fail(text.notStored);
    }
  };

  const run = async (typed: string) => {
    try {
      const { startCommand } = await withTexts(import("../slash-commands/start-command.ts"));
      await startCommand({ typed, workspace, room, thread, place, draft, field, restore, send });
    } catch {
      restore(typed);
      fail(words.value.recovery.notLoaded);
    }
    undecided.current--;
  };

  const partner = workspace.partnerIn(room);
  if (partner !== undefined && workspace.blocked.value.has(partner))
    return (
      <Suspense fallback={null}>
        <BlockedNote person={{ id: partner, name: workspace.nameOf(room) }} />
      </Suspense>
    );
  // What was typed before the room was archived or restricted stays visible.
  if ((room.archived || !mayPost(workspace.me.value, room, is_thread)) && draft.text.value === "")
    return (
      <p class="composer composer-archived" data-testid="composer-archived">
        {room.archived ? words.value.errors.room_archived : text.restricted}
      </p>
    );
  return (
    <div class="composer" data-region={is_thread ? undefined : "composer"}>
      {!is_thread && (
        <Suspense fallback={null}>
          <TypingLine room={room} />
        </Suspense>
      )}
      {private_notes.value.length > 0 && (
        <Suspense fallback={null}>
          <PrivateNotes room={room.id} thread={thread} />
        </Suspense>
      )}
      <Suspense fallback={null}>
        <FieldNotes room={room} thread={thread} state={state} />
        <SendLater {...later} />
      </Suspense>
      <MessageField
        room={room}
        state={state}
        place={place}
        testid={is_thread ? "reply-field" : "composer"}
        label={is_thread ? words.value.panel.reply : text.label(workspace.nameOf(room))}
        placeholder={is_thread ? words.value.panel.reply : text.placeholder(workspace.titleOf(room))}
        submit={(typed) => {
          // A second Enter must not send the files of a command alone.
          if (typed === "" && undecided.current > 0) return;
          const whole = draft.text.value;
          draft.reset();
          workspace.activity.peek()?.typing.messageSent(room.id);
          if (COMMAND_START.test(whole)) {
            undecided.current++;
            last.current = last.current.then(() => run(whole));
            return;
          }
          const files = workspace.files.take(place);
          last.current = last.current.then(() => send(typed, files));
        }}
        onInput={(typed) => {
          // Commands are private.
          if (typed !== "" && !typed.trimStart().startsWith("/")) workspace.activity.peek()?.typing.input(room.id);
        }}
        onKeyDown={(event) => isPlainArrowUp(event) && draft.text.value === "" && editLast(room, event)}
      >
        <span class="composer-hint">
          {state.isInCode.value || endsInCodeBlock(draft.text.value) ? text.codeHint : text.hint}
        </span>
        <Suspense fallback={null}>
          <SendLaterButton {...later} />
        </Suspense>
        <button
          type="submit"
          class="composer-send"
          data-testid={is_thread ? "reply-send" : "send"}
          aria-label={text.send}
          title={text.send}
          data-empty={
            draft.text.value.trim() === "" &&
            !workspace.attachments.value.some((attachment) => attachment.place === place)
          }
        >
          <SendIcon />
        </button>
      </MessageField>
    </div>
  );
}

function isPlainArrowUp({ key, altKey, ctrlKey, metaKey, shiftKey }: KeyboardEvent): boolean {
  return key === "ArrowUp" && !altKey && !ctrlKey && !metaKey && !shiftKey;
}

/** Edits the last own message that is shown above the field. */
function editLast(room: RoomSync, { target }: KeyboardEvent): boolean {
  const above = (target as HTMLElement).closest("main, aside");
  const rows = above?.querySelectorAll<HTMLElement>(
    'article[data-own="true"][data-seq]:not([data-deleted="true"], [data-uneditable])',
  );
  const seq = Number([...(rows ?? [])].at(-1)?.dataset["seq"] ?? 0);
  if (seq > 0) editing.value = { room: room.id, seq };
  return seq > 0;
}
