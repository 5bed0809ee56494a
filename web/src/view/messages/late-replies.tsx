// Replies to a message far above, at their own place in the room.

import { words } from "../../i18n/language.ts";
import { plainText } from "../../markdown/plain-text.ts";
import type { Row } from "../../store/timeline.ts";
import { changesOf, currentMessage } from "../../sync/current-message.ts";
import type { Seq } from "../../sync/event.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { useWorkspace } from "../use-workspace.ts";
import { ThreadStrip } from "./thread-strip.tsx";

const QUOTE_CHARS_MAX = 120;

interface LateRepliesProps {
  room: RoomSync;
  row: Extract<Row, { kind: "replies" }>;
  read: Seq;
}

export function LateReplies({ room, row, read }: LateRepliesProps) {
  const { of, events } = row;
  return (
    <div class="late-replies" data-anchor data-testid="late-replies" data-seq={events[0]?.seq}>
      <ThreadStrip
        room={room.id}
        seq={of}
        count={events.length}
        replies={events}
        read={read}
      >
        <Quote room={room} of={of} />
      </ThreadStrip>
    </div>
  );
}

/** The beginning of the message that the replies belong to. */
function Quote({ room, of }: { room: RoomSync; of: Seq }) {
  const workspace = useWorkspace();
  const text = words.value.actions;
  const original = room.log.find(of);
  if (original?.kind !== "message") return <span class="message-quote">{text.answers}</span>;
  const { body, deleted } = currentMessage(original, changesOf(room.log.pieces));
  return (
    <span class="message-quote" data-testid="quote" dir="auto">
      {text.repliesTo(workspace.authorOf(original).name)}{" "}
      {deleted ? text.deleted : plainText(body, QUOTE_CHARS_MAX)}
    </span>
  );
}
