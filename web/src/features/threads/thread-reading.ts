// What the user has read of the open thread: the "new" line, and when its replies count as read.
// Tests: tests/browser/messages/threads.test.mjs

import { useRef } from "preact/hooks";

import type { MessageEvent, RoomId, Seq } from "../../core/protocol/event.ts";
import { UNKNOWN_THREAD } from "../../core/sync/thread-unread.ts";
import { useSeen } from "../../ui/seen.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

interface ThreadReadingOptions {
  room: RoomId;
  root: Seq;
  /** Undefined until all replies are loaded. */
  last: MessageEvent | undefined;
  /** Whether the last reply is on the screen. */
  isAtEnd(): boolean;
  /** The thread is in view again, after it was covered or the user was away. */
  returned(): void;
}

interface ThreadReading {
  /** The "new" line stands after this event. */
  line: Seq | undefined;
  /** The user has replied, and so has read everything. */
  finish(): void;
}

export function useThreadReading(options: ThreadReadingOptions): ThreadReading {
  const { room, root, last, isAtEnd, returned } = options;
  const workspace = useWorkspace();
  const threads = workspace.threads.value;
  const state = () => threads?.of(room, root) ?? UNKNOWN_THREAD;
  const { following, read, unread } = state();
  /** The highest position of the marker, or of what the user has seen without following. */
  const highest = useRef(read);
  const line = useRef<Seq | undefined>(undefined);
  const hasOpened = useRef(false);
  // Replies that the user has marked as unread, here or on another device, stay so while the thread is
  // open, although its end is on the screen. The marker can move back between a render and its effect.
  const isHeld = (now = state()) => now.unread > 0 && now.read < highest.current;
  highest.current = Math.max(highest.current, read);

  const markRead = () => {
    if (last === undefined) return;
    highest.current = Math.max(highest.current, last.seq);
    // An own reply moves the marker by itself.
    const isNeeded = unread > 0 || (following === true && last.author.id !== workspace.user.id);
    if (isNeeded) threads?.markers.markRead(room, root, last.seq);
  };
  const isSeen = useSeen("panel", (wasOutOfSight) => {
    if (wasOutOfSight && unread > 0 && !isHeld()) returned();
    if (isAtEnd() && !isHeld()) markRead();
  });
  if (unread > 0 && (isHeld() || !isSeen || !hasOpened.current)) line.current = read;
  hasOpened.current ||= last !== undefined && following !== undefined;
  return {
    line: line.current,
    finish: () => {
      line.current = undefined;
      markRead();
    },
  };
}
