// Recognises a swipe of one finger. It only watches, so the browser still zooms and pans.

import { useRef } from "preact/hooks";

const SWIPE_PX_MIN = 48;

/** The direction in which the finger has moved. */
export type Direction = "left" | "right" | "up" | "down";

/** Returns the listeners. `mayStart` is asked when the finger comes down, before anything has scrolled. */
export function useSwipe(swiped: (direction: Direction) => void, mayStart: (target: Element) => boolean) {
  const start = useRef<Touch | undefined>(undefined);
  return {
    onTouchStart: ({ touches, target }: TouchEvent) => {
      // A second finger pinches, and one finger pans what a pinch has enlarged.
      const isZooming = touches.length > 1 || (visualViewport?.scale ?? 1) > 1.01;
      start.current = isZooming || !mayStart(target as Element) ? undefined : touches[0];
    },
    onTouchEnd: ({ changedTouches: [to] }: TouchEvent) => {
      const from = start.current;
      start.current = undefined;
      if (from === undefined || to === undefined) return;
      const right = to.clientX - from.clientX;
      const down = to.clientY - from.clientY;
      if (Math.max(Math.abs(right), Math.abs(down)) < SWIPE_PX_MIN) return;
      if (Math.abs(right) >= Math.abs(down)) swiped(right < 0 ? "left" : "right");
      else swiped(down < 0 ? "up" : "down");
    },
  };
}
