// The card of a followed thread in the list "Unread": its first message in a line, and the new replies.

import { useSignal } from "@preact/signals";

import { panelWords } from "../../core/i18n/panels/words.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import type { UnreadThread } from "../../core/store/threads.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { excerptOf } from "./unread-messages.ts";
import { isThreadOpen, panel } from "../../ui/navigation/view-state.ts";
import { changesOf } from "../../core/sync/current-message.ts";
import { UNREAD_MAX } from "../../core/sync/unread.ts";
import { ThreadIcon } from "../../ui/icons.tsx";
import { withEmojiPictures } from "../../ui/images.tsx";
import { gistOf } from "../messages/gist.ts";
import { MessageDialogs } from "../messages/message-dialogs.tsx";
import { useReplies } from "../threads/use-replies.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MESSAGES_FIRST, MESSAGES_STEP, UnreadCard } from "./unread-card.tsx";

export function UnreadThreadCard({ thread }: { thread: UnreadThread }) {
  const { room, root, read, unread, mentions } = thread;
  const workspace = useWorkspace();
  const limit = useSignal(MESSAGES_FIRST);
  const { replies, isLoaded, hasFailed, retry } = useReplies(room, root, { after: read });
  // The room's card has the replies that are read by the room's marker.
  const messages = isLoaded ? replies.filter((reply) => reply.thread_only && reply.seq > read) : [];
  const changes = changesOf(room.log.pieces);
  const text = panelWords.value.thread;
  const first = room.log.find(root);
  const { head } = room;
  return (
    <UnreadCard
      testid="unread-thread"
      room={room}
      title={(room.kind === "direct" ? text.withPeople : text.inRoom)(workspace.titleOf(room))}
      symbol={<ThreadIcon />}
      unread={{ count: unread, more: unread >= UNREAD_MAX && messages.length > limit.value, mentions }}
      excerpt={excerptOf({ messages, changes, ownId: workspace.user.id, limit: limit.value })}
      state={isLoaded ? "idle" : hasFailed ? "failed" : "loading"}
      open={() => {
        panel.value = { kind: "thread", room: room.id, seq: root };
      }}
      markRead={() => workspace.threads.value?.markers.markRead(room.id, root, head)}
      showMore={() => {
        limit.value += MESSAGES_STEP;
      }}
      retry={retry}
    >
      {first?.kind === "message" && (
        <p class="unread-root" dir={directionOf(gistOf(first, room))}>
          <b dir="auto">{workspace.authorOf(first).name}</b>
          <GuestLabel of={first.author.id} /> {withEmojiPictures(gistOf(first, room))}
        </p>
      )}
      <MessageDialogs
        room={room}
        // The list shows the dialogs of the log's messages, and the panel those of its thread.
        find={(seq) =>
          room.log.find(seq) || isThreadOpen(room.id, root)
            ? undefined
            : replies.find((one) => one.seq === seq)
        }
      />
    </UnreadCard>
  );
}
