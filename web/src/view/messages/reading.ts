// What the user has read of the open room: the "new" line, and when the room counts as read.

import { useEffect, useRef } from "preact/hooks";

import type { Seq } from "../../sync/event.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { useWorkspace } from "../use-workspace.ts";

interface ReadingOptions {
  room: RoomSync;
  /** Whether the end of the room is on the screen. */
  isAtEnd(): boolean;
  /** The page is visible again. */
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

  const mark = () => {
    const is_seen = document.visibilityState === "visible" && document.hasFocus() && isAtEnd();
    if (is_seen && workspace.readSeq(room) >= highest.current) workspace.markRead(room);
  };
  useEffect(mark);
  useEffect(() => {
    const until = new AbortController();
    const { signal } = until;
    const visibilityChanged = () => {
      if (document.visibilityState === "visible") returned();
      mark();
    };
    const left = () => {
      reading.current.line = workspace.readSeq(room);
    };
    document.addEventListener("visibilitychange", visibilityChanged, { signal });
    addEventListener("focus", mark, { signal });
    addEventListener("blur", left, { signal });
    return () => until.abort();
  }, []);
  return reading.current;
}
