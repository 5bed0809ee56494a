// The line above a reply that is in both places: in the room it leads to the thread, and in the thread
// it says that the room has the reply too.

import { threadWords } from "../../core/i18n/threads/words.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import { panel } from "../../ui/navigation/view-state.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { ThreadIcon } from "../../ui/icons.tsx";
import { withEmojiPictures } from "../../ui/images.tsx";
import "./thread-news.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { gistOf } from "./gist.ts";

interface ReplyOriginProps {
  room: RoomSync;
  /** The first message of the thread. */
  root: Seq;
  /** Undefined until the reply is committed. */
  reply: Seq | undefined;
  isInThread: boolean;
}

export function ReplyOrigin({ room, root, reply, isInThread }: ReplyOriginProps) {
  const workspace = useWorkspace();
  const text = threadWords.value;
  if (isInThread)
    return (
      <p class="reply-origin" data-testid="also-sent">
        {room.kind === "direct" ? text.alsoSentDirect : text.alsoSent(workspace.titleOf(room))}
      </p>
    );
  const gist = gistOf(room.log.find(root), room);
  return (
    <button
      type="button"
      class="reply-origin"
      data-testid="reply-origin"
      onClick={() => {
        panel.value = { kind: "thread", room: room.id, seq: root, ...(reply !== undefined && { reply }) };
      }}
    >
      <ThreadIcon />
      <span>
        {text.repliedTo}
        {gist !== "" && ": "}
        <bdi dir={directionOf(gist)}>{withEmojiPictures(gist)}</bdi>
      </span>
    </button>
  );
}
