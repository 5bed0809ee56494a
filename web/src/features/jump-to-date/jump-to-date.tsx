// The dialog that scrolls a room to its first message on or after a date.

import { useSignal } from "@preact/signals";

import { get } from "../../core/http/api.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { changesOf, isExpired } from "../../core/sync/current-message.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { showMessage } from "../../ui/navigation/route.ts";
import { homeRoom } from "../../ui/navigation/view-state.ts";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import type { FirstMessageAnswer } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useCloseWithRoom } from "../../ui/use-close-with-room.ts";
import { PRESETS, startOfDate, startOfPreset } from "./days.ts";
import { jumpWords } from "./texts/words.ts";
import "./jump-to-date.css";

export function JumpToDate({ room, close }: { room: RoomSync; close(): void }) {
  const { engine } = useWorkspace();
  const text = jumpWords.value;
  const { busy, failure, send } = useRequest({ internal: text.offline });
  const isDateMissing = useSignal(false);
  useCloseWithRoom(close);

  const jump = (fromMs: number) => {
    isDateMissing.value = false;
    const query = `from_ms=${fromMs}&min_slot=${engine.seen_slot}`;
    void send(
      () => get<FirstMessageAnswer>(`api/v1/rooms/${room.id}/first-message?${query}`),
      ({ seq }) => {
        close();
        homeRoom.value = undefined;
        const target = seq ?? latestMessage(room);
        if (target !== undefined) showMessage(room.id, target);
        if (seq === undefined) tell(fromMs === 0 ? text.empty : text.noneSince);
      },
    );
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const fromMs = startOfDate(entered(event, "date"));
    if (fromMs === undefined) isDateMissing.value = true;
    else jump(fromMs);
  };

  return (
    <Dialog title={text.title} close={close}>
      <div class="jump-presets" data-testid="jump-to-date">
        {PRESETS.map((preset, index) => (
          <button
            key={preset}
            type="button"
            class="button"
            data-testid={`jump-${preset}`}
            data-autofocus={index === 0 || undefined}
            aria-disabled={busy.value}
            onClick={() => jump(startOfPreset(preset, new Date()))}
          >
            {text[preset]}
          </button>
        ))}
      </div>
      <form noValidate onSubmit={submit}>
        <Field
          label={text.date}
          testid="jump-date"
          type="date"
          name="date"
          // Without a limit, Chromium waits for a year with six digits.
          max="9999-12-31"
          failure={isDateMissing.value ? text.dateMissing : undefined}
        >
          <SubmitButton testid="jump-submit" class="button-primary" isBusy={busy.value}>
            {text.jump}
          </SubmitButton>
        </Field>
      </form>
      <Failure of={failure} />
    </Dialog>
  );
}

/** Skips replies, because going to one would open its thread. */
function latestMessage({ log }: RoomSync): Seq | undefined {
  const changes = changesOf(log.pieces);
  return log.pieces
    .flatMap((piece) => (piece.kind === "gap" ? [] : piece.events))
    .findLast(
      (event) => event.kind === "message" && event.reply_to === undefined && !isExpired(event, changes),
    )?.seq;
}
