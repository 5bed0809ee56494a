// The form of a rule sends only what the user meant, and its preview counts only what the rule concerns.

import assert from "node:assert/strict";
import test from "node:test";

import { dueIn, ruleOf } from "../../../src/features/retention/retention-rule.ts";

const BEFORE = { room: 4, days: 90 };

test("takes only whole days within the limit", () => {
  assert.deepEqual(ruleOf(BEFORE, "days", " 30 "), { room: 4, days: 30 });
  assert.equal(ruleOf(BEFORE, "days", "36500")?.days, 36_500);
  // 1.000 is a thousand in German, and must not become one day.
  for (const typed of ["", "0", "-1", "1.000", "1,5", "1e3", "0x10", "36501", "a week"])
    assert.equal(ruleOf(BEFORE, "days", typed), undefined, typed);
});

test("ignores the days of another choice", () => {
  assert.deepEqual(ruleOf(BEFORE, "none", "30"), { room: 4, days: 0 });
});

test("counts all rooms for the team, also unseen ones, and one room for its own rule", () => {
  const room = (id: number, due: number) => ({ id, name: `r${id}`, days: 0, hold: false, due });
  const answer = {
    days: 30,
    rooms: [room(1, 2), room(2, 0), room(3, 5)],
    due_elsewhere: 10,
    has_more: false,
    unlisted_rooms: 2,
    due_unlisted: 4,
  };
  assert.deepEqual(dueIn(answer, undefined), {
    total: 17,
    rooms: [room(3, 5), room(1, 2)],
    elsewhere: 6,
    unlisted: { rooms: 2, due: 4 },
    hasMore: false,
  });
  assert.deepEqual(dueIn(answer, 1), {
    total: 2,
    rooms: [room(1, 2)],
    elsewhere: 0,
    unlisted: { rooms: 0, due: 0 },
    hasMore: false,
  });
  assert.equal(dueIn(answer, 9).total, 0);
});
