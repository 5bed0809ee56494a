// What "Later" adds below a message: the mark of a saved one, and the card of the bot "Reminders".
// Loaded on demand.

import { useSignal } from "@preact/signals";

import type { LaterNote } from "../../generated/api.ts";
import { laterWords } from "./texts/words.ts";
import { sentReminder } from "./sent-reminder.ts";
import { laterOf } from "./store.ts";
import { showList } from "../../ui/navigation/open-list.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { BookmarkIcon } from "../../ui/icons.tsx";
import type { MessageProps } from "../../ui/message-props.ts";
import { TimeDialog } from "../time/time-picker.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MessageLink } from "./message-link.tsx";
import { failureText, remind, remindOfText } from "./requests.ts";
import { useMessage } from "./use-message.ts";

export function MessageNote({ room, event, current }: MessageProps) {
  const later = laterOf(useWorkspace());
  const note = current.deleted ? undefined : event.later;
  return (
    <>
      {note?.seq !== undefined && <Reminder room={note.room} seq={note.seq} />}
      {note?.failed !== undefined && <NotSent room={note.room} failed={note.failed} />}
      {note === undefined && !current.deleted && <TextReminder room={room} event={event} />}
      {later.isSaved(room, event.seq) && (
        <p class="later-mark" data-testid="saved-mark">
          <BookmarkIcon />
          {laterWords.value.saved}
        </p>
      )}
    </>
  );
}

function Reminder(reference: { room: RoomId; seq: Seq }) {
  const workspace = useWorkspace();
  const found = useMessage(reference);
  return (
    <div class="later-card" data-testid="reminder-card">
      <MessageLink found={found} />
      {typeof found !== "string" && (
        <RemindAgain set={(atMs, preset) => remind(workspace, found.room, found.event, atMs, preset)} />
      )}
    </div>
  );
}

function TextReminder({ room: id, event }: Pick<MessageProps, "room" | "event">) {
  const workspace = useWorkspace();
  const room = workspace.room(id);
  const text = sentReminder(event, room && workspace.partnerIn(room), workspace.people.value);
  if (text === undefined) return null;
  return (
    <div class="later-again">
      <RemindAgain set={(atMs, preset) => remindOfText(workspace, text, atMs, preset)} />
    </div>
  );
}

function RemindAgain({ set }: { set(atMs: number, preset?: string): Promise<void> }) {
  const isPicking = useSignal(false);
  const text = laterWords.value;
  const close = () => {
    isPicking.value = false;
  };
  return (
    <>
      <button
        type="button"
        class="button button-small"
        data-testid="remind-again"
        onClick={() => {
          isPicking.value = true;
        }}
      >
        {text.remindAgain}
      </button>
      {isPicking.value && (
        <div {...KEEP_FROM_ROW}>
          <TimeDialog
            title={text.remindAgain}
            confirm={text.setReminder}
            choose={(atMs, preset) => {
              close();
              void set(atMs, preset);
            }}
            close={close}
          />
        </div>
      )}
    </>
  );
}

const stop = (event: Event) => event.stopPropagation();
/** The dialog is inside of a message, where an arrow key moves on and a tap opens the menu. */
const KEEP_FROM_ROW = { onKeyDown: stop, onClick: stop, onPointerDown: stop };

function NotSent({ room: id, failed }: Required<Omit<LaterNote, "seq">>) {
  const workspace = useWorkspace();
  const room = workspace.room(id);
  const text = laterWords.value;
  return (
    <div class="later-card" data-testid="not-sent-card">
      <p class="later-missing">
        {room !== undefined && <b dir="auto">{text.to(workspace.titleOf(room))}: </b>}
        {failureText(failed)}
      </p>
      <button type="button" class="button button-small" onClick={() => showList("later")}>
        {text.open}
      </button>
    </div>
  );
}
