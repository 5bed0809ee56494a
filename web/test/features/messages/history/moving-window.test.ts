// The window of rows keeps its place across renders, and tells its component about every move.

import assert from "node:assert/strict";
import test from "node:test";

import { effect } from "@preact/signals";

import type { RoomEvent } from "../../../../src/core/protocol/event.ts";
import { MovingWindow } from "../../../../src/features/messages/history/moving-window.ts";
import { type Item, ROWS_FIRST, ROWS_MAX, ROWS_STEP } from "../../../../src/features/messages/row-window.ts";

function rows(from: number, to: number): Item[] {
  return Array.from({ length: to - from + 1 }, (_, index) => ({
    kind: "event",
    event: { kind: "message", seq: from + index } as RoomEvent,
  }));
}

test("opens at the end once there are rows, and drops old rows while it follows new ones", () => {
  const window = new MovingWindow(undefined);
  assert.equal(window.fit([]), undefined);
  assert.deepEqual(window.fit(rows(1, 300)), { from: 301 - ROWS_FIRST });
  assert.deepEqual(window.fit(rows(1, 400)), { from: 401 - ROWS_FIRST });
  assert.ok(window.isAtEnd);
});

test("keeps the rows that the user is reading when new ones arrive", () => {
  const window = new MovingWindow({ from: 201 });
  assert.deepEqual(window.fit(rows(1, 400)), { from: 201, to: 200 + ROWS_MAX });
  assert.deepEqual([window.hasLastRow, window.isAtEnd], [false, false]);
});

test("adds up the moves between two renders", () => {
  const all = rows(1, 300);
  const window = new MovingWindow({ from: 101, to: 150 });
  window.fit(all);
  window.extend(all, "up");
  window.extend(all, "up");
  assert.deepEqual(window.fit(all), { from: 101 - 2 * ROWS_STEP, to: 150 });
});

test("takes a few rows of a page that fills a gap, but the whole window of a jump", () => {
  const withGap: Item[] = [{ kind: "gap", from: 1, to: 200 }, ...rows(201, 300)];
  const [scrolling, jumping] = [new MovingWindow({ from: 1 }), new MovingWindow({ from: 1 })];
  for (const window of [scrolling, jumping]) window.fit(withGap);
  jumping.moveTo({ from: 1, to: 120 });
  assert.deepEqual(scrolling.fit(rows(1, 300)), { from: 201 - ROWS_STEP });
  assert.deepEqual(jumping.fit(rows(1, 300)), { from: 1, to: 120 });
});

test("renders again after every move, but not for a scroll that changes nothing", () => {
  const all = rows(1, 300);
  const window = new MovingWindow(undefined);
  let renders = 0;
  const stop = effect(() => {
    window.fit(all);
    renders += 1;
  });
  window.isFollowing.value = true;
  assert.equal(renders, 1);
  window.moveToEnd();
  window.moveToEnd();
  assert.equal(renders, 3);
  stop();
});
