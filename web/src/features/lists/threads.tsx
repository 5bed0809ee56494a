// The threads that the user follows, those with the latest reply first, each with its new replies. A thread opens
// beside the list.

import { useRef } from "preact/hooks";

import type { Thread } from "../../generated/api.ts";
import { labelledName } from "../../ui/guest-label.tsx";
import { threads as loadThreads } from "./http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { isThreadOpen, panel } from "../../ui/navigation/view-state.ts";
import { UNKNOWN_THREAD } from "../../core/sync/thread-unread.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { timeText } from "../messages/thread-strip.tsx";
import { ThreadNews } from "../messages/thread-news.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MessageView } from "../message-view/message-view.tsx";
import { Pages } from "../../ui/pages.tsx";
import type { Seq } from "../../core/protocol/event.ts";
import { changesOf } from "../../core/sync/current-message.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useReplies } from "../threads/use-replies.ts";
import { excerptOf } from "./unread-messages.ts";
import { useListVersion } from "./use-version.ts";

/** A thread shows this many of its first new replies, and as many later ones that mention the user. */
const REPLIES_MAX = 3;

const keyOf = ({ room, message }: Thread) => `${room}/${message.seq}`;

export function Threads() {
  const workspace = useWorkspace();
  const threads = workspace.threads.value;
  const version = useListVersion(
    ({ reply_to, thread_only, following, author }) =>
      reply_to !== undefined && (following === true || !thread_only || author.id === workspace.user.id),
  );
  return (
    <Pages
      load={async (cursor) => {
        const answer = await loadThreads(cursor, workspace.engine.seen_slot);
        threads?.markers.loaded(...answer.threads.flatMap(({ state }) => state ?? []));
        return { items: answer.threads, next: answer.next };
      }}
      version={version}
      keyOf={keyOf}
      empty={allWords.value.lists.noThreads}
      row={(thread) => <ThreadRow key={keyOf(thread)} {...thread} />}
    />
  );
}

function ThreadRow({ room, message, replies, last }: Thread) {
  const workspace = useWorkspace();
  const state = workspace.threads.value?.of(room, message.seq) ?? UNKNOWN_THREAD;
  const isOpen = isThreadOpen(room, message.seq);
  const sync = workspace.room(room);
  if (sync === undefined || (state.following === false && !isOpen)) return null;
  if (message.kind !== "message") return null;
  return (
    <li>
      <MessageView
        room={room}
        event={message}
        testid="thread-row"
        unread={state.unread > 0 && threadWords.value.unread}
        isOpen={isOpen}
        isBrief
        open={() => {
          panel.value = { kind: "thread", room, seq: message.seq };
        }}
      >
        <span class="list-replies">
          {allWords.value.lists.thread({ count: replies, last: labelledName(workspace, last.author) })}
          <ThreadNews {...state} room={room} />
          <span class="list-time">{timeText(last.ts)}</span>
        </span>
      </MessageView>
      {state.unread > 0 && <NewReplies room={sync} root={message.seq} read={state.read} />}
    </li>
  );
}

function NewReplies({ room, root, read }: { room: RoomSync; root: Seq; read: Seq }) {
  const workspace = useWorkspace();
  // Loaded once, so that the replies do not blink while the marker moves through the open thread.
  const after = useRef(read);
  after.current = Math.min(after.current, read);
  const { replies, isLoaded } = useReplies(room, root, { after: after.current });
  const { first, mentions } = excerptOf({
    messages: replies.filter((reply) => reply.thread_only && reply.seq > read),
    changes: changesOf(room.log.pieces),
    ownId: workspace.user.id,
    limit: REPLIES_MAX,
  });
  if (!isLoaded || first.length === 0) return null;
  return (
    <ul class="list-new-replies">
      {[...first, ...mentions.slice(0, REPLIES_MAX)].map((reply) => (
        <li key={reply.seq}>
          <MessageView
            room={room.id}
            event={reply}
            testid="thread-reply"
            hidesPlace
            open={() => {
              panel.value = { kind: "thread", room: room.id, seq: root };
            }}
          />
        </li>
      ))}
    </ul>
  );
}
