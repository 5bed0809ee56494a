// Replies to a message far above, at their own place in the room.

import { words } from "../../core/i18n/language.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import { labelledName } from "../../ui/guest-label.tsx";
import type { Row } from "./timeline.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { gistOf } from "./gist.ts";
import { ThreadStrip } from "./thread-strip.tsx";

interface LateRepliesProps {
  room: RoomSync;
  row: Extract<Row, { kind: "replies" }>;
  read: Seq;
}

export function LateReplies({ room, row, read }: LateRepliesProps) {
  const workspace = useWorkspace();
  const { of, events } = row;
  const thread = workspace.threads.value?.of(room.id, of);
  const ownId = workspace.user.id;
  const unread = events
    .filter(({ seq, author, thread_only }) => thread?.unread && thread_only && seq > thread.read && author.id !== ownId)
    .filter(({ imported }) => !imported)
    .map((reply) => currentMessage(reply, changesOf(room.log.pieces)))
    .filter(({ deleted }) => !deleted);
  const mentions = unread.filter((reply) => reply.mentions.includes(ownId)).length;
  // If replies were skipped, the row has only some of them, so it gives the numbers of the whole thread.
  const last = events.at(-1)?.seq ?? 0;
  const hasSkipped = room.log.pieces.some((piece) => piece.kind === "gap" && piece.onlyReplies && piece.from > of && piece.to < last);
  const original = hasSkipped ? room.log.find(of) : undefined;
  const total = original?.kind === "message" ? currentMessage(original, changesOf(room.log.pieces)).replies : undefined;
  return (
    <div class="late-replies" data-anchor data-testid="late-replies" data-seq={events[0]?.seq}>
      <ThreadStrip
        room={room.id}
        seq={of}
        count={total ?? events.length}
        replies={events}
        read={read}
        {...(total === undefined && { news: { unread: unread.length, mentions } })}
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
  const gist = gistOf(original, room);
  return (
    <span class="message-quote" data-testid="quote" dir="auto">
      {text.repliesTo(original.shown_name ?? labelledName(workspace, original.author))}{" "}
      <bdi dir={directionOf(gist)}>{withEmojiPictures(gist)}</bdi>
    </span>
  );
}
