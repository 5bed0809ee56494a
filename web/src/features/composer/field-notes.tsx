// What stands above a message field: its question, notices about mentions, and the warnings that guests
// read a conversation or that no one does. Loaded on demand.

import { useSignal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";

import { commandWords } from "../../core/i18n/commands/words.ts";
import { words } from "../../core/i18n/language.ts";
import { GuestNote } from "../guests/guest-note.tsx";
import { timeWords } from "../time/texts/words.ts";
import { isDeserted } from "../../core/store/deserted.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { MentionNotices } from "../mentions/notices.tsx";
import "./field-notes.css";
import { TimeDialog } from "../time/time-picker.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { questionAt } from "../../ui/field-question.ts";
import type { FieldState } from "./message-field.tsx";

export function FieldNotes({
  room,
  thread,
  state,
}: {
  room: RoomSync;
  thread?: number | undefined;
  state: FieldState;
}) {
  const workspace = useWorkspace();
  return (
    <>
      {isDeserted(workspace, room) && (
        <p class="field-note field-note-warning" data-testid="nobody-reads">
          {commandWords.value.nobodyReads(workspace.nameOf(room))}
        </p>
      )}
      <MentionNotices room={room} thread={thread} leave={() => state.field.current?.focus()} />
      <QuestionLine state={state} />
      <GuestNote room={room} />
    </>
  );
}

function QuestionLine({ state: { draft, field } }: { state: FieldState }) {
  const asked = questionAt(draft);
  const question = asked.value;
  const isPicking = useSignal(false);
  const isOutdated = question !== undefined && question.typed !== draft.text.value;
  useLayoutEffect(() => {
    if (!isOutdated) return;
    asked.value = undefined;
    isPicking.value = false;
  }, [isOutdated, asked, isPicking]);
  if (question === undefined || isOutdated) return null;

  const end = () => {
    asked.value = undefined;
    isPicking.value = false;
    field.current?.focus();
  };
  const { text, choices = [], anyTime } = question;
  return (
    <section class="field-note" data-testid="field-question" aria-label={commandWords.value.question}>
      <div class="field-note-content">
        <p dir="auto">{text}</p>
        {choices.map(({ label, run, keepsQuestion }) => (
          <button
            key={label}
            type="button"
            class="button button-small"
            onClick={() => {
              if (!keepsQuestion) end();
              run();
            }}
          >
            {label}
          </button>
        ))}
        {anyTime !== undefined && (
          <button
            type="button"
            class="button button-small"
            data-testid="choose-time"
            onClick={() => {
              isPicking.value = true;
            }}
          >
            {timeWords.value.choose}
          </button>
        )}
      </div>
      <IconButton label={words.value.close} onClick={end}>
        <CloseIcon />
      </IconButton>
      {anyTime !== undefined && isPicking.value && (
        <TimeDialog
          confirm={anyTime.confirm}
          choose={(atMs) => {
            end();
            anyTime.choose(atMs);
            // The dialog keeps the focus until it is gone.
            setTimeout(() => field.current?.focus());
          }}
          close={() => {
            isPicking.value = false;
          }}
        />
      )}
    </section>
  );
}
