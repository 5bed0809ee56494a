// Whether a gap in the history is worth loading. After retention, a room may consist of a million events
// that have no row. Tests: test/features/messages/gap-paging.test.ts

import type { Seq } from "../../core/protocol/event.ts";
import { ROOM_EVENTS_KEPT, SCROLL_PAGE_EVENTS } from "../../core/protocol/limits.ts";
import type { Piece } from "../../core/sync/room-log.ts";
import { items } from "./row-window.ts";

/** More events than these would be unloaded by the next message, and then be loaded again. */
export const EMPTY_PAGES_MAX = ROOM_EVENTS_KEPT / SCROLL_PAGE_EVENTS;

/** Whether a loaded message says that all messages up to the event `to` are deleted. */
export function holdsNoMessage(pieces: readonly Piece[], to: Seq): boolean {
  return pieces.some(
    (piece) =>
      piece.kind === "loaded" &&
      piece.from > to &&
      piece.events.some((event) => event.kind === "message" && event.none_before),
  );
}

/** Counts the pages of one room that have brought no row. */
export class GapPaging {
  private rowCount = 0;
  private emptyPages = 0;

  /** Whether the next page may be loaded without a click. Counts it. */
  mayLoad(pieces: readonly Piece[]): boolean {
    const rowCount = items(pieces).filter(({ kind }) => kind !== "gap").length;
    this.emptyPages = rowCount === this.rowCount ? this.emptyPages + 1 : 1;
    this.rowCount = rowCount;
    return this.emptyPages <= EMPTY_PAGES_MAX;
  }

  /** The user asks for more. */
  reset(): void {
    this.emptyPages = 0;
  }
}
