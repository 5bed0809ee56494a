// Connects the window of rows to the element that scrolls: adds rows near its edges, and carries out jumps.

import type { RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";

import type { Seq } from "../../../core/protocol/event.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import { around, hasEarlier, type Item, items, type RowWindow } from "../row-window.ts";
import { isNearEnd, isNearStart, type Scroll, useScroll } from "../scroll.ts";
import { MovingWindow } from "./moving-window.ts";

type ScrollTo = (list: HTMLElement) => void;

export interface Viewport extends Scroll {
  room: RoomSync;
  scroller: RefObject<HTMLDivElement | null>;
  window: MovingWindow;
  /** Renders the rows around a loaded event, and then calls `scrollTo`. */
  jump(seq: Seq, scrollTo: ScrollTo): void;
  toLatest(): void;
  /** The number of completed jumps. Undefined during a jump. */
  arrival(): number | undefined;
}

/** Without `start`, the list begins at its end. With `thread`, it has those rows instead of the room's. */
export function useViewport(
  room: RoomSync,
  start: RowWindow | undefined,
  thread?: readonly Item[],
): Viewport {
  const allRows = () => thread ?? items(room.log.pieces);
  const setScrolledUp = (isScrolledUp: boolean) => {
    if (thread === undefined) room.is_scrolled_up = isScrolledUp;
  };
  const scroller = useRef<HTMLDivElement>(null);
  const window = useMemo(() => new MovingWindow(start), []);
  const jumps = useRef<{ completed: number; pending?: ScrollTo | undefined }>({ completed: 0 }).current;

  const scroll = useScroll({
    scroller,
    hasLast: () => window.hasLastRow,
    isFollowing: window.isFollowing,
    scrolled: (list) => {
      if (window.current === undefined) return;
      const all = allRows();
      if (isNearStart(list) && hasEarlier(all, window.current)) window.extend(all, "up");
      else if (isNearEnd(list) && !window.hasLastRow) window.extend(all, "down");
      setScrolledUp(!window.isAtEnd);
    },
  });

  useLayoutEffect(() => {
    const scrollTo = jumps.pending;
    if (scroller.current === null || scrollTo === undefined) return;
    jumps.pending = undefined;
    jumps.completed += 1;
    scrollTo(scroller.current);
    scroll.keepPosition();
  });
  useLayoutEffect(() => () => setScrolledUp(false), []);

  return {
    ...scroll,
    room,
    scroller,
    window,
    jump: (seq, scrollTo) => {
      setScrolledUp(true);
      jumps.pending = scrollTo;
      window.moveTo(around(allRows(), seq));
    },
    toLatest: () => {
      setScrolledUp(false);
      window.moveToEnd();
    },
    arrival: () => (jumps.pending === undefined ? jumps.completed : undefined),
  };
}
