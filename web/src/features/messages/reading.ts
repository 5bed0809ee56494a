// What the user has read of the open room: the "new" line, and how far the read marker moves.

import type { RefObject } from "preact";
import { useRef } from "preact/hooks";

import { hasOnlyMovements } from "../../core/store/room-members.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { isMissing } from "../../core/sync/room-log.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { firstUnreadAfter } from "../../core/sync/unread.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useRowsSeen } from "./rows-seen.ts";

interface ReadingOptions {
  room: RoomSync;
  scroller: RefObject<HTMLElement | null>;
  /** Changes with each jump of the history. Undefined while it loads or has not arrived. */
  arrival(): unknown;
  /** Whether the end of the room is on the screen. */
  isAtEnd(): boolean;
  /** The room is in view again, after it was covered, the user was away or the connection was lost. */
  returned(): void;
}

export interface Reading {
  /** The "new" line stands after this event. It stays there while the user reads on. */
  line: Seq | undefined;
  /** Replies after this event are new. */
  since: Seq;
  /** The first new message that a link has led past. */
  skipped: Seq | undefined;
  /** The user has read everything, or does not want to. */
  finish(): void;
}

export function useReading({ room, scroller, arrival, isAtEnd, returned }: ReadingOptions): Reading {
  const workspace = useWorkspace();
  const read = workspace.readSeq(room);
  const isUnread = workspace.isUnread(room);
  /** The highest position of the read marker. */
  const highest = useRef(read);
  /** Whether the user has read all messages below the "new" line. */
  const isCaughtUp = useRef(false);
  const reading = useRef<Reading>({
    line: isUnread ? read : undefined,
    since: read,
    skipped: undefined,
    finish: () => {
      workspace.markRead(room);
      skipped.value = undefined;
      highest.current = workspace.readSeq(room);
      reading.current.line = undefined;
      reading.current.since = highest.current;
    },
  });
  // The history on the device has no read marker, so reading starts when the gateway has confirmed the room.
  const wasStale = useRef(room.isStale);
  if (wasStale.current) {
    highest.current = reading.current.since = read;
    reading.current.line = isUnread ? read : undefined;
    isCaughtUp.current = false;
  }
  wasStale.current = room.isStale;
  // The user has marked messages as unread, here or on another device. They stay so while the room
  // is open, although they are on the screen.
  const isHeld = () => workspace.readSeq(room) < highest.current;
  const firstUnread = () =>
    workspace.isUnread(room) ? firstUnreadAfter(room.log, workspace.readSeq(room), workspace.user.id) : undefined;

  const { isWatched, skipped } = useRowsSeen({
    region: "room",
    scroller,
    arrival,
    isAtEnd,
    firstUnread,
    returned,
    reachedEnd: () => {
      // A join or a vote is never unread, and would make all readers of the room send a marker at once.
      if (!isHeld() && !hasOnlyMovements(room, workspace.readSeq(room))) workspace.markRead(room);
    },
    rested: (rows) => {
      const first = firstUnread();
      if (isHeld() || first === undefined || first > rows.last) return;
      // The rows on the screen may surround messages that could not be loaded.
      const gap = room.log.pieces.find((piece) => isMissing(piece) && piece.to >= Math.max(first, rows.first));
      workspace.engine.reads.markRead(room.id, Math.min(rows.last, (gap?.from ?? Infinity) - 1));
    },
  });

  isCaughtUp.current ||= !isUnread;
  // What arrives unseen gets the line, and so does what another device has left unread.
  if (!isWatched && isUnread && (isCaughtUp.current || read > highest.current)) {
    reading.current.line = read;
    isCaughtUp.current = false;
  }
  if (isHeld()) reading.current.line = reading.current.since = read;
  else highest.current = read;
  reading.current.skipped = isHeld() ? undefined : skipped.value;
  return reading.current;
}
