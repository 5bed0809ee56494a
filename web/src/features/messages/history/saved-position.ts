// Remembers where the user was reading in a room, and returns there when they open it again.

import { useLayoutEffect } from "preact/hooks";

import type { RoomSync } from "../../../core/sync/room-sync.ts";
import type { RowWindow } from "../row-window.ts";
import type { Viewport } from "./use-viewport.ts";

export interface SavedPosition {
  window: RowWindow;
  /** The row that was being read, and its distance from the top of the screen. */
  seq: string;
  top: number;
}

const positions = new WeakMap<RoomSync, SavedPosition>();

/** Undefined if the user left the room at its end. */
export function savedPosition(room: RoomSync): SavedPosition | undefined {
  return positions.get(room);
}

export function useSaveOnLeave({ room, window, anchor }: Viewport): void {
  // The cleanup of `useEffect` would run after the list has left the document and lost its position.
  useLayoutEffect(
    () => () => {
      const { element, top } = anchor.current ?? {};
      const seq = element?.dataset["seq"];
      if (window.isAtEnd || window.current === undefined || seq === undefined || top === undefined)
        positions.delete(room);
      else positions.set(room, { window: window.current, seq, top });
    },
    [],
  );
}

/** Returns false if the row is gone. */
export function restorePosition({ scroller, keepPosition }: Viewport, { seq, top }: SavedPosition): boolean {
  const list = scroller.current;
  const row = list?.querySelector(`[data-anchor][data-seq="${seq}"]`);
  if (!list || !row) return false;
  list.scrollTop += row.getBoundingClientRect().top - top;
  keepPosition();
  return true;
}
