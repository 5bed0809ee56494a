// Decides where a room opens: at a linked message, where the user left it, at the first unread message or at
// its end. The read marker waits until the history is there, so that rows on the way do not count as read.

import { useLayoutEffect, useRef } from "preact/hooks";

import type { Seq } from "../../../core/protocol/event.ts";
import { openMessage } from "../../../ui/navigation/route.ts";
import { type Reading, useReading } from "../reading.ts";
import { restorePosition, savedPosition, useSaveOnLeave } from "./saved-position.ts";
import { useFirstUnread } from "./use-first-unread.ts";
import { useMessageLink } from "./use-message-link.ts";
import type { Viewport } from "./use-viewport.ts";

interface RoomState {
  /** The newest messages are rendered, and the gateway has confirmed the read marker. */
  isLoaded: boolean;
  isOffline: boolean;
}

interface Position {
  reading: Reading;
  /** The row that a link has led to. */
  target: Seq | undefined;
  /** Goes back to unread messages that a link has skipped. */
  showSkipped(first: Seq): void;
}

export function usePosition(viewport: Viewport, { isLoaded, isOffline }: RoomState): Position {
  const { room, scroller, window } = viewport;
  const phase = useRef<"loading" | "following-link" | "open">("loading");
  const unread = useFirstUnread(viewport);
  const reading: Reading = useReading({
    room,
    scroller,
    arrival: () =>
      phase.current === "open" && isLoaded && !unread.isLoading() ? viewport.arrival() : undefined,
    isAtEnd: () => window.isAtEnd,
    returned: () => unread.reveal(reading.line),
  });

  useSaveOnLeave(viewport);
  useLayoutEffect(() => {
    if (phase.current !== "loading" || !isLoaded) return;
    phase.current = openMessage.value?.room === room.id ? "following-link" : "open";
    if (phase.current === "following-link") return;
    const saved = savedPosition(room);
    if (saved !== undefined) {
      if (restorePosition(viewport, saved)) return;
      viewport.toLatest();
    }
    unread.reveal(reading.line);
  });

  const settled = () => {
    if (phase.current === "following-link") phase.current = "open";
  };
  const target = useMessageLink(viewport, { isLoaded, isOffline, settled });

  const showSkipped = (first: Seq) => {
    reading.line = first - 1;
    unread.jumpTo(first);
  };
  return { reading, target, showSkipped };
}
