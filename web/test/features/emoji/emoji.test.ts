// An emoji with U+FE0F and without is one reaction.

import assert from "node:assert/strict";
import test from "node:test";

import { changesOf, currentMessage } from "../../../src/core/sync/current-message.ts";
import type { RoomEvent } from "../../../src/core/protocol/event.ts";

test("counts a star from the picker and one from a phone together", () => {
  const by = (id: number, seq: number) => ({ seq, slot: seq, ts: seq, author: { id, name: `${id}` } });
  const message = { ...by(1, 1), kind: "message", msg_no: 1, cid: "c", body: "hi" } as const;
  const events: RoomEvent[] = [
    message,
    { ...by(1, 2), kind: "reaction_added", of: 1, emoji: "⭐" },
    { ...by(2, 3), kind: "reaction_added", of: 1, emoji: "⭐\ufe0f" },
    { ...by(2, 4), kind: "reaction_added", of: 1, emoji: "👍" },
    { ...by(1, 5), kind: "reaction_removed", of: 1, emoji: "⭐\ufe0f" },
  ];
  const reactionsAfter = (count: number) => {
    const log = events.slice(0, count);
    const { reactions } = currentMessage(
      { ...message },
      changesOf([{ kind: "loaded", from: 1, to: count, events: log }]),
    );
    return reactions.map(({ emoji, people }) => [emoji, ...people.map(({ id }) => id)]);
  };
  assert.deepEqual(reactionsAfter(4), [["⭐", 1, 2], ["👍", 2]]);
  assert.deepEqual(reactionsAfter(5), [["⭐", 2], ["👍", 2]]);
});
