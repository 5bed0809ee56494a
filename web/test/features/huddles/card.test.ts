// What the message of a huddle says, while it runs and afterwards.

import assert from "node:assert/strict";
import test from "node:test";

import { isAttachmentUpdate, isCardUpdate, type RoomEvent } from "../../../src/core/protocol/event.ts";
import { changesOf, currentMessage } from "../../../src/core/sync/current-message.ts";
import { durationOf, outcomeOf } from "../../../src/features/huddles/card/outcome.ts";

test("only an unanswered huddle in a direct conversation is a missed call", () => {
  const callee = { roomKind: "direct", isCaller: false, isCallerAlone: true } as const;
  const caller = { ...callee, isCaller: true };
  assert.equal(outcomeOf({}, callee), "calling");
  assert.equal(outcomeOf({}, { ...callee, isCallerAlone: false }), "running");
  assert.equal(outcomeOf({}, caller), "running");
  assert.equal(outcomeOf({ ended_ms: 9 }, callee), "missed");
  assert.equal(outcomeOf({ ended_ms: 9 }, caller), "noAnswer");
  assert.equal(outcomeOf({ ended_ms: 9, answered: true }, callee), "ended");
  assert.equal(outcomeOf({}, { ...callee, roomKind: "private" }), "running");
  assert.equal(outcomeOf({ ended_ms: 9 }, { ...callee, roomKind: "private" }), "ended");
});

test("rounds a duration to seconds, or to hours and minutes", () => {
  for (const [seconds, text] of [
    [0, "1 second"],
    [59.4, "59 seconds"],
    [59.6, "1 minute"],
    [3_590, "1 hour"],
    [7_500, "2 hours, 5 minutes"],
  ] as const)
    assert.equal(durationOf(seconds * 1000, "en"), text);
});

test("the end event changes the message, unless the message is deleted", () => {
  const common = { slot: 1, ts: 1, author: { id: 1, name: "Ann" } };
  const start = { ...common, kind: "message", seq: 1, msg_no: 1, cid: "", body: "🎧", huddle: {} } as const;
  const huddle = { ended_ms: 9, answered: true };
  const end = { ...common, kind: "reaction_removed", seq: 3, of: 1, emoji: "", huddle } as const;
  const after = (...later: RoomEvent[]) =>
    currentMessage(start, changesOf([{ kind: "loaded", from: 1, to: 3, events: [start, ...later] }])).huddle;
  assert.deepEqual(after(), {});
  assert.deepEqual(after(end), huddle);
  assert.equal(after({ ...common, kind: "deleted", seq: 2, of: 1 }, end), undefined);
  assert.deepEqual([isCardUpdate(end), isAttachmentUpdate(end)], [true, false]);
});
