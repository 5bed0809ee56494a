// Single events and pieces of a log, for tests of imported and expired messages.

import type { MessageEvent, RoomEvent, Seq } from "../../src/core/protocol/event.ts";
import type { Piece } from "../../src/core/sync/room-log.ts";

export const ME = 1;
const ANN = { id: 2, name: "Ann" };

export function message(seq: Seq, fields: Partial<MessageEvent> = {}): MessageEvent {
  return {
    seq,
    slot: seq,
    ts: 0,
    author: ANN,
    kind: "message",
    msg_no: seq,
    cid: `c${seq}`,
    body: "text",
    ...fields,
  };
}

/** As history returns it after retention. */
export function expiredMessage(seq: Seq, fields: Partial<MessageEvent> = {}): MessageEvent {
  return message(seq, { body: "", deleted: true, expired: true, ...fields });
}

/** Has an author of its own, as when the first of its messages is that of another person. */
export function expiry(seq: Seq, expired: [Seq, ...Seq[]]): RoomEvent {
  return { seq, slot: seq, ts: 0, author: { id: 3, name: "Ben" }, kind: "deleted", of: expired[0], expired };
}

/** Consecutive events, after a gap unless they begin with the first one. */
export function piecesOf(...events: RoomEvent[]): Piece[] {
  const [from, to] = [events[0]?.seq ?? 1, events.at(-1)?.seq ?? 0];
  const loaded: Piece = { kind: "loaded", from, to, events };
  return from === 1 ? [loaded] : [{ kind: "gap", from: 1, to: from - 1 }, loaded];
}
