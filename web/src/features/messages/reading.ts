// What the user has read of the open room: the "new" line, and when the room counts as read.

import { useRef } from "preact/hooks";

import { hasOnlyMovements } from "../../core/store/room-members.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useSeen } from "../../ui/seen.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

interface ReadingOptions {
  room: RoomSync;
  /** Whether the end of the room is on the screen. */
  isAtEnd(): boolean;
  /** The room is in view again, after it was covered or the user was away. */
  returned(): void;
}

export interface Reading {
  /** The "new" line stands after this event. */
  line: Seq | undefined;
  /** Replies after this event are new. */
  since: Seq;
  /** The user has read everything, or does not want to. */
  finish(): void;
}

export function useReading({ room, isAtEnd, returned }: ReadingOptions): Reading {
  const workspace = useWorkspace();
  const read = workspace.readSeq(room);
  /** The highest position of the read marker. */
  const highest = useRef(read);
  const reading = useRef<Reading>({
    line: workspace.isUnread(room) ? read : undefined,
    since: read,
    finish: () => {
      workspace.markRead(room);
      highest.current = workspace.readSeq(room);
      reading.current.line = undefined;
      reading.current.since = highest.current;
    },
  });
  // The user has marked messages as unread, here or on another device. They stay so while the room
  // is open, although its end is on the screen.
  if (read < highest.current) reading.current.line = reading.current.since = read;
  else highest.current = read;

  const is_seen = useSeen("room", (was_out_of_sight) => {
    if (was_out_of_sight) returned();
    const marker = workspace.readSeq(room);
    // A join is never unread, and would make all readers of the room send a marker at once.
    if (isAtEnd() && marker >= highest.current && !hasOnlyMovements(room, marker)) workspace.markRead(room);
  });
  // What arrives unseen gets the "new" line.
  if (!is_seen && workspace.isUnread(room)) reading.current.line = read;
  return reading.current;
}
