// Recognises a sideways swipe of one finger. It only watches, so the browser still zooms and pans.

import { useRef } from "preact/hooks";

const SWIPE_PX_MIN = 48;

/** Returns the listeners. `step` is 1 for a swipe to the left, which asks for the next picture. */
export function useSwipe(swiped: (step: 1 | -1) => void) {
  const start = useRef<Touch | undefined>(undefined);
  return {
    onTouchStart: ({ touches }: TouchEvent) => {
      // A second finger pinches, and one finger pans what a pinch has enlarged.
      const isZooming = touches.length > 1 || (visualViewport?.scale ?? 1) > 1.01;
      start.current = isZooming ? undefined : touches[0];
    },
    onTouchEnd: ({ changedTouches: [to] }: TouchEvent) => {
      const from = start.current;
      start.current = undefined;
      if (from === undefined || to === undefined) return;
      const right = to.clientX - from.clientX;
      const down = to.clientY - from.clientY;
      if (Math.abs(right) >= Math.max(SWIPE_PX_MIN, Math.abs(down))) swiped(right < 0 ? 1 : -1);
    },
  };
}
