// Chooses the rooms that a `start` frame lists, because a frame holds only a few thousand of them.
// Tests: test/core/sync/many-rooms.test.ts

import type { RoomSeqs } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";
import type { RoomSync } from "./room-sync.ts";

/** Reserved for the other fields of the frame. */
const OTHER_FIELDS_BYTES = 512;

/**
 * The last event of as many rooms as fit into a frame: the open room first, then the rooms with the newest
 * loaded events. Leaving a room out loses nothing: `ready` then has its details and unread counts, and a `gap`
 * covers its new events. Rooms without events are never listed, because the gateway would replay them whole.
 */
export function roomSeqs(
  rooms: Iterable<RoomSync>,
  focus: RoomId | undefined,
  maxFrame: number,
): { seqs: RoomSeqs; isComplete: boolean } {
  const ranked = [...rooms]
    .filter(({ log }) => log.last > 0)
    .map(({ id, log }) => ({
      id,
      last: log.last,
      rank: id === focus ? Number.MAX_SAFE_INTEGER : (log.find(log.last)?.slot ?? 0),
    }))
    .sort((a, b) => b.rank - a.rank);
  const seqs: RoomSeqs = {};
  let bytes = OTHER_FIELDS_BYTES;
  for (const { id, last } of ranked) {
    bytes += `"${id}":${last},`.length;
    if (bytes > maxFrame) return { seqs, isComplete: false };
    seqs[id] = last;
  }
  return { seqs, isComplete: true };
}
