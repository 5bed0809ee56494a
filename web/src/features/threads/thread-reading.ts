// What the user has read of the open thread: the "new" line, and how far the read markers move.
// Tests: tests/browser/messages/threads.test.mjs, tests/browser/messages/read-on-screen.test.mjs

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useRef } from "preact/hooks";

import { type MessageEvent, type Seq, threadOf } from "../../core/protocol/event.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { UNKNOWN_THREAD } from "../../core/sync/thread-unread.ts";
import { firstUnreadAfter } from "../../core/sync/unread.ts";
import { openRoom } from "../../ui/navigation/route.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { type SeenRows, useRowsSeen } from "../messages/rows-seen.ts";

interface ThreadReadingOptions {
  room: RoomSync;
  root: Seq;
  /** The newest replies, with all unread ones. Undefined until they are loaded. */
  replies: readonly MessageEvent[] | undefined;
  scroller: RefObject<HTMLElement | null>;
  /** Changes with each jump of the list. Undefined until it has arrived. */
  arrival(): unknown;
  /** Whether the last reply is on the screen. */
  isAtEnd(): boolean;
  /** The thread is in view again, after it was covered, the user was away or the connection was lost. */
  returned(): void;
}

interface ThreadReading {
  /** The "new" line stands after this event. It stays there while the user reads on. */
  line: Seq | undefined;
  /** The last reply that was on the screen, also in a thread that the user does not follow. */
  seen: Seq;
  /** The first new reply that a link has led past. */
  skipped: Seq | undefined;
  /** The user has replied, or does not want to read the rest. */
  finish(): void;
}

export function useThreadReading(options: ThreadReadingOptions): ThreadReading {
  const { room, root, replies, scroller, arrival, isAtEnd, returned } = options;
  const workspace = useWorkspace();
  const ownId = workspace.user.id;
  const threads = workspace.threads.value;
  const state = () => threads?.of(room.id, root) ?? UNKNOWN_THREAD;
  const { following, read, unread } = state();
  const last = replies?.at(-1);
  /** The highest position of the marker, or of what the user has seen without following. */
  const highest = useRef(read);
  const line = useRef<Seq | undefined>(undefined);
  const seen = useSignal(0);
  /** Whether the user has read all replies below the "new" line. */
  const isCaughtUp = useRef(false);
  const hasOpened = useRef(false);
  // Replies that the user has marked as unread, here or on another device, stay so while the thread is
  // open, although they are on the screen. The marker can move back between a render and its effect.
  const isHeld = (now = state()) => now.unread > 0 && now.read < highest.current;
  highest.current = Math.max(highest.current, read);
  const highestInRoom = useRef(0);
  highestInRoom.current = Math.max(highestInRoom.current, workspace.readSeq(room));

  const firstUnread = () => {
    const now = state();
    if (now.unread === 0) return undefined;
    const changes = changesOf(room.log.pieces);
    const isUnread = (reply: MessageEvent) =>
      reply.seq > now.read &&
      reply.thread_only &&
      reply.author.id !== ownId &&
      !currentMessage(reply, changes).deleted;
    return replies?.find(isUnread)?.seq;
  };
  const markRead = () => {
    if (last === undefined) return;
    highest.current = Math.max(highest.current, last.seq);
    // An own reply moves the marker by itself.
    const isNeeded = unread > 0 || (following === true && last.author.id !== ownId);
    if (isNeeded) threads?.markers.markRead(room.id, root, last.seq);
  };
  /** The room's marker covers the first message and the replies that were also sent to the room. */
  const markReadInRoom = ({ first, last: lastSeen }: SeenRows) => {
    const marker = workspace.readSeq(room);
    const wasSeen = (message: MessageEvent) =>
      threadOf(message) === root && message.seq >= first && message.seq <= lastSeen;
    const next = firstUnreadAfter(room.log, marker, ownId, wasSeen);
    if (next > firstUnreadAfter(room.log, marker, ownId)) workspace.engine.reads.markRead(room.id, next - 1);
  };
  const { isWatched, skipped } = useRowsSeen({
    region: "panel",
    scroller,
    arrival: () => (threads === undefined || room.log.last < room.head ? undefined : arrival()),
    isAtEnd,
    firstUnread,
    returned: () => unread > 0 && !isHeld() && returned(),
    reachedEnd: () => isHeld() || markRead(),
    rested: (rows) => {
      seen.value = Math.max(seen.value, rows.last);
      // The open room moves its own marker, and knows whether the user has set it back.
      if (openRoom.value !== room.id && workspace.readSeq(room) >= highestInRoom.current)
        markReadInRoom(rows);
      if (isHeld() || (firstUnread() ?? Infinity) > rows.last) return;
      threads?.markers.markRead(room.id, root, rows.last, replies);
    },
  });

  isCaughtUp.current ||= hasOpened.current && unread === 0;
  if (unread > 0 && (isHeld() || !hasOpened.current || (!isWatched && isCaughtUp.current))) {
    line.current = read;
    isCaughtUp.current = false;
  }
  hasOpened.current ||= last !== undefined && following !== undefined;
  return {
    line: line.current,
    seen: seen.value,
    skipped: isHeld() ? undefined : skipped.value,
    finish: () => {
      line.current = undefined;
      skipped.value = undefined;
      markRead();
      markReadInRoom({ first: root, last: last?.seq ?? root });
    },
  };
}
