// A card of "Unread" begins at the first unread message, and hides no mention.

import assert from "node:assert/strict";
import test from "node:test";

import { afterMarker, excerptOf } from "../../../src/features/lists/unread-messages.ts";
import type { MessageEvent, RoomEvent } from "../../../src/core/protocol/event.ts";
import type { Piece } from "../../../src/core/sync/room-log.ts";

const ME = { id: 1, name: "Me" };
const ANN = { id: 2, name: "Ann" };

function message(seq: number, fields: Partial<MessageEvent> = {}): MessageEvent {
  return { seq, slot: seq, ts: 0, author: ANN, kind: "message", msg_no: seq, cid: "", body: "", ...fields };
}

function loaded(...events: RoomEvent[]): Piece {
  return { kind: "loaded", from: events[0]?.seq ?? 0, to: events.at(-1)?.seq ?? 0, events };
}

function shown(pieces: Piece[], read: number, limit: number) {
  const { first, mentions, unreadCount } = excerptOf({ ...afterMarker(pieces, read), ownId: ME.id, limit });
  return { first: first.map(({ seq }) => seq), mentions: mentions.map(({ seq }) => seq), unreadCount };
}

test("shows the first messages, and of the later ones those that mention the user", () => {
  const piece = loaded(
    ...[1, 2, 3, 4].map((seq) => message(seq)),
    message(5, { mentions: [ME.id] }),
    message(6, { mentions: [3] }),
    message(7, { mentions: [0] }),
  );
  assert.deepEqual(shown([piece], 1, 2), { first: [2, 3], mentions: [5, 7], unreadCount: 4 });
});

test("leaves out deleted messages, the replies of threads, and own messages before the first unread one", () => {
  const piece = loaded(
    message(1, { author: ME }),
    message(2),
    message(3, { reply_to: 1, thread_only: true, mentions: [ME.id] }),
    message(4, { reply_to: 1, also_in_room: true }),
    message(5, { author: ME }),
    message(6, { reply_to: 1 }),
    { seq: 7, slot: 7, ts: 0, author: ANN, kind: "deleted", of: 2 },
  );
  assert.deepEqual(shown([piece], 0, 10), { first: [4, 5, 6], mentions: [], unreadCount: 2 });
});

test("never passes off the messages after a gap as the first ones", () => {
  const pieces: Piece[] = [
    { kind: "gap", from: 1, to: 80 },
    loaded(message(81), message(82, { mentions: [0] })),
  ];
  assert.equal(afterMarker(pieces, 20).missing, 21);
  assert.deepEqual(shown(pieces, 20, 10), { first: [], mentions: [82], unreadCount: 1 });
  assert.equal(afterMarker(pieces, 80).missing, undefined);
});

test("does not bring forward a mention that the user has answered", () => {
  const answer = message(4, { author: ME, reply_to: 2, thread_only: true });
  const pieces = [
    loaded(message(1), message(2, { mentions: [ME.id] }), message(3, { mentions: [ME.id] }), answer),
  ];
  const { mentions, mentionCount } = excerptOf({ ...afterMarker(pieces, 0), ownId: ME.id, limit: 1 });
  assert.deepEqual([mentions.map(({ seq }) => seq), mentionCount], [[3], 1]);
});
