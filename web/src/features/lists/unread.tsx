// The list "Unread": a card with the new messages of each room and followed thread. Showing a card reads
// nothing, because it may leave messages out. Tests: tests/browser/messages/threads.test.mjs

import { untracked, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { unreadRooms } from "../../core/store/overview.ts";
import type { UnreadThread } from "../../core/store/threads.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { attempt } from "../../ui/attempt.ts";
import { CheckIcon } from "../../ui/icons.tsx";
import "./unread.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { List } from "./list.tsx";
import { markAllRead } from "./mark-all-read.ts";
import { UnreadRoomCard } from "./unread-room.tsx";
import { UnreadThreadCard } from "./unread-thread.tsx";

/** Cards that are added at once, when the user scrolls near the last one. Each loads its messages. */
const CARDS_STEP = 8;

interface Conversation {
  key: string;
  room: RoomSync;
  thread?: UnreadThread;
  mentions: number;
}

export function Unread() {
  const workspace = useWorkspace();
  const text = allWords.value;
  const limit = useSignal(CARDS_STEP);
  // A card keeps its place and new ones follow, so that no card moves away under the reader.
  const shownKeys = useRef<readonly string[]>([]);
  const all = new Map(byUrgency(workspace).map((one) => [one.key, one]));
  const kept = shownKeys.current.filter((key) => all.has(key));
  shownKeys.current = [...new Set([...kept, ...all.keys()])].slice(0, limit.value);
  const shown = shownKeys.current.flatMap((key) => all.get(key) ?? []);
  // Until a gateway has confirmed the rooms of the last visit, their unread counts are unknown.
  const noUnread = workspace.rooms.value[0]?.isStale ? words.value.connection.notStored : text.lists.noUnread;
  const isMarking = useSignal(false);
  const markAll = async () => {
    if (isMarking.value) return;
    isMarking.value = true;
    await attempt(
      markAllRead(
        workspace,
        [...all.values()].map(({ room }) => room),
      ),
    );
    isMarking.value = false;
  };
  return (
    <List
      title={text.sidebar.unread}
      action={
        all.size > 0 && (
          <button
            type="button"
            class="button unread-all"
            data-testid="mark-all-read"
            aria-label={text.lists.markAllRead}
            title={text.lists.markAllRead}
            aria-disabled={isMarking.value}
            onClick={markAll}
          >
            <CheckIcon />
            {text.lists.markAllRead}
          </button>
        )
      }
    >
      {shown.map(({ key, room, thread }) =>
        thread === undefined ? (
          <UnreadRoomCard key={key} room={room} />
        ) : (
          <UnreadThreadCard key={key} thread={thread} />
        ),
      )}
      {all.size > shown.length ? (
        <MoreCards
          count={Math.min(CARDS_STEP, all.size - shown.length)}
          show={() => {
            limit.value += CARDS_STEP;
          }}
        />
      ) : (
        workspace.is_loaded.value && (
          <p class={all.size === 0 ? "list-empty" : "unread-end"} data-testid="caught-up">
            {all.size === 0 ? noUnread : text.lists.unreadEnd}
          </p>
        )
      )}
    </List>
  );
}

/** Direct messages, then mentions, then followed threads, then the other rooms. */
function byUrgency(workspace: Workspace): Conversation[] {
  const overview = workspace.overview.value;
  // Untracked, because each frame of one of thousands of rooms would otherwise go through all of them.
  const rooms = untracked(() =>
    unreadRooms(overview).map((room) => ({
      key: `${room.id}`,
      room,
      mentions: workspace.engine.reads.unread(room).mentions,
    })),
  );
  const threads = (workspace.threads.value?.unread.value ?? []).map((thread) => ({
    key: `${thread.room.id}/${thread.root}`,
    room: thread.room,
    thread,
    mentions: thread.mentions,
  }));
  const rank = ({ room, mentions, thread }: Conversation) => {
    if (room.kind === "direct") return 0;
    if (mentions > 0) return 1;
    return thread === undefined ? 3 : 2;
  };
  return untracked(() => [...rooms, ...threads].sort((a, b) => rank(a) - rank(b)));
}

function MoreCards({ count, show }: { count: number; show(): void }) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const element = button.current;
    if (element === null) return;
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && element.click());
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return (
    <button ref={button} type="button" class="button" data-testid="list-more" onClick={show}>
      {threadWords.value.moreConversations(count)}
    </button>
  );
}
