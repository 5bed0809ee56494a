// How the terms of an invitation are sent, and how long its link is offered.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DEFAULT_TERMS, isFresh, requestFor } from "../../../src/features/invitations/invitation-terms.ts";

const DAY_MS = 86_400_000;

test("asks for seven days and any number of people by default", () => {
  assert.deepEqual(requestFor(DEFAULT_TERMS, 5), { role: "member", max_uses: 0, until_ms: 5 + 7 * DAY_MS });
});

test("sends the chosen limits, and no others", () => {
  assert.deepEqual(requestFor({ role: "member", uses: 50 }, 0), { role: "member", max_uses: 50 });
  assert.deepEqual(requestFor({ role: "member" }, 0), { role: "member", max_uses: 0 });
  assert.deepEqual(requestFor({ role: "guest", room: 4, uses: 1, days: 1 }, 0), {
    role: "guest",
    room: 4,
    max_uses: 1,
    until_ms: DAY_MS,
  });
});

test("stops offering a link when half of its time is over", () => {
  const week = { created_ms: DAY_MS, until_ms: 8 * DAY_MS };
  assert.equal(isFresh(week, 4 * DAY_MS), true);
  assert.equal(isFresh(week, 5 * DAY_MS), false);
  assert.equal(isFresh({ created_ms: 0 }, 1000 * DAY_MS), true);
});
