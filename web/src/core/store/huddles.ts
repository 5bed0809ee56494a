// The participants of each room's huddle, and the room of this tab's own call.

import { signal } from "@preact/signals";

import type { HuddleServerFrame } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";
import type { Engine } from "../sync/engine.ts";

/** Contains only huddles with participants. Outdated while the socket is disconnected. */
export const huddles = signal<ReadonlyMap<RoomId, HuddleServerFrame>>(new Map());

/** Set from the click on "Join" until the call ends. */
export const callRoom = signal<RoomId | undefined>(undefined);

export function followHuddles(engine: Engine, until: AbortSignal): void {
  const clear = () => {
    huddles.value = new Map();
  };
  until.addEventListener("abort", clear);
  engine.watchFrames((frame) => {
    // The gateway sends all lists again after `ready`.
    if (frame.t === "ready") clear();
    const room = frame.t === "huddle" ? frame.room : frame.t === "uev" ? frame.left : undefined;
    if (room === undefined) return;
    const next = new Map(huddles.peek());
    if (frame.t === "huddle" && frame.people.length > 0) next.set(room, frame);
    else next.delete(room);
    huddles.value = next;
  });
}
