// The files of an imported message whose content the export lacked, and those that a later import has brought.

import { untracked } from "@preact/signals";

import { fileWords } from "./texts/words.ts";
import { type CurrentMessage, changesOf } from "../../core/sync/current-message.ts";
import { isAttachmentUpdate, type MessageEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useEventCopy } from "../../ui/use-copy.ts";
import type { MessageProps } from "../../ui/message-props.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { FileName, FileTile } from "./file-label.tsx";
import { MessageFiles } from "./message-files.tsx";

export function MissingFiles({ room: id, event, current }: MessageProps) {
  const room = useWorkspace().room(id);
  return room === undefined || current.deleted ? null : <Cards room={room} event={event} current={current} />;
}

interface CardsProps {
  room: RoomSync;
  event: MessageEvent;
  /** A new object after each change of the message, so the cards need not follow the whole room. */
  current: CurrentMessage;
}

function Cards({ room, event }: CardsProps) {
  const { seq, rev = 0 } = event;
  const changed = untracked(() => changesOf(room.log.pieces).get(seq) ?? []).findLast(
    (change) => isAttachmentUpdate(change) && change.seq > rev,
  )?.seq;
  const copy = useEventCopy(room, seq, changed);
  const latest = copy?.value?.kind === "message" && copy.asOf > rev ? copy.value : event;
  const arrived = latest.files?.filter(({ id }) => !event.files?.some((known) => known.id === id)) ?? [];
  const missing = latest.missing_files ?? [];
  return (
    <>
      {arrived.length > 0 && <MessageFiles files={arrived} />}
      {missing.length > 0 && (
        <div class="files">
          <div class="file-row">
            {missing.map(({ name, reason }, index) => (
              <div key={`${index} ${name}`} class="file file-missing" data-testid="missing-file">
                <FileTile name={name} />
                <span class="file-about">
                  <FileName name={name} />
                  <span class="file-size">{fileWords.value.missing[reason]}</span>
                </span>
              </div>
            ))}
          </div>
        </div>
      )}
    </>
  );
}
