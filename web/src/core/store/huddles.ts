// The participants of each room's huddle, and the room of this tab's own call.

import { signal } from "@preact/signals";

import type { RoomId, Seq } from "../protocol/event.ts";
import type { HuddleFrame, Participant } from "../protocol/huddle.ts";
import type { Engine } from "../sync/engine.ts";

export interface Huddle {
  /** The message that started the huddle. */
  seq: Seq;
  people: readonly Participant[];
}

/** Contains only huddles with participants. Outdated while the socket is disconnected. */
export const huddles = signal<ReadonlyMap<RoomId, Huddle>>(new Map());

/** Set from the click on "Join" until the call ends. */
export const callRoom = signal<RoomId | undefined>(undefined);

export function followHuddles(engine: Engine, until: AbortSignal): void {
  const clear = () => {
    huddles.value = new Map();
  };
  until.addEventListener("abort", clear);
  engine.watchFrames((received) => {
    const frame = received as typeof received | HuddleFrame;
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
