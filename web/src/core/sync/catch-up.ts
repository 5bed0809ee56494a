// Counts the messages that were missed while the connection was down, for the banner.

import type { RoomEvent, RoomId } from "../protocol/event.ts";

export class CatchUp {
  private readonly replaying: Set<RoomId>;
  private missed = 0;

  /** `rooms`: the result is complete once all of them are live. */
  constructor(rooms: Iterable<RoomId>) {
    this.replaying = new Set(rooms);
  }

  /** A replayed event. `own`: sent from this device, so it was not missed. */
  event(room: RoomId, event: RoomEvent, own: boolean): void {
    if (event.kind === "message" && !own && !event.imported && this.replaying.has(room)) this.missed += 1;
  }

  gap(room: RoomId, events: number): void {
    if (this.replaying.has(room)) this.missed += events;
  }

  /** Returns the result if this was the last room. */
  live(room: RoomId): number | undefined {
    this.replaying.delete(room);
    return this.result;
  }

  get result(): number | undefined {
    return this.replaying.size === 0 ? this.missed : undefined;
  }
}
