// Users who talk in a room of their own. C2 and C3 are claims of docs/consensus.md.

import assert from "node:assert/strict";

/** The first user creates a room, and the second one joins it. Both have it open afterwards. */
export async function meet(creator, guest, room) {
  await creator.createRoom(room);
  await guest.joinRoom(room);
}

/**
 * Checks that both users see exactly these texts, each once, committed and in the same order. Returns
 * the texts in that order.
 */
export async function checkMessages(first, second, expected) {
  await first.committed(expected.length);
  await second.committed(expected.length);
  const [hers, his] = [await first.messages(), await second.messages()];
  const shared = (messages) => messages.map(({ seq, cid, text }) => ({ seq, cid, text }));
  assert.deepEqual(shared(hers), shared(his), "the same messages in the same order (C3)");
  const sequence = hers.map(({ seq }) => seq);
  const ascending = sequence.toSorted((a, b) => a - b);
  assert.deepEqual(sequence, ascending, "in the order of the room");
  const texts = hers.map(({ text }) => text.trim());
  assert.deepEqual(texts.toSorted(), expected.toSorted(), "each message exactly once (C2)");
  return texts;
}
