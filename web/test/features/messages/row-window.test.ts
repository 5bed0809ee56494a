// The rows in the document are a contiguous part of the room (claim C3 of docs/consensus.md), never
// more than the limit, and scrolling reaches all of them.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import {
  afterLoading,
  atEnd,
  bounded,
  eventsOf,
  extended,
  firstSeq,
  hasEarlier,
  type Item,
  items,
  joinLines,
  lastSeq,
  ROWS_FIRST,
  ROWS_MAX,
  ROWS_STEP,
  within,
} from "../../../src/features/messages/row-window.ts";
import type { RoomEvent } from "../../../src/core/protocol/event.ts";

function sequence(count: number, gap?: { from: number; to: number }): Item[] {
  const all: Item[] = [];
  for (let seq = 1; seq <= count; seq += 1) {
    if (gap !== undefined && seq === gap.from) {
      all.push({ kind: "gap", ...gap });
      seq = gap.to;
      continue;
    }
    const author = { id: 1, name: "Ada" };
    all.push({ kind: "event", event: { seq, slot: seq, ts: 0, author, kind: "joined" } });
  }
  return all;
}

function range(rows: readonly Item[]): [number, number] {
  const [first, last] = [rows[0], rows.at(-1)];
  assert.ok(first !== undefined && last !== undefined);
  return [firstSeq(first), lastSeq(last)];
}

function event(seq: number, author: number, more: object): RoomEvent {
  return { seq, slot: seq, ts: 0, author: { id: author, name: `u${author}` }, ...more } as RoomEvent;
}

function message(seq: number, reply_to?: number): RoomEvent {
  return event(seq, 2, { kind: "message", msg_no: seq, cid: `c${seq}`, body: "", reply_to });
}

function outline(events: RoomEvent[]): (string | number)[][] {
  const to = events.at(-1)?.seq ?? 0;
  return items([{ kind: "loaded", from: events[0]?.seq ?? 1, to, events }]).map((item) =>
    item.kind === "gap" ? [item.kind] : [item.kind, ...eventsOf(item).map(({ seq }) => seq)],
  );
}

test("has a row for late replies only, one for each message", () => {
  const events = [message(1), message(2), message(3, 1), message(4, 2)];
  for (let seq = 5; seq < 60; seq += 1) events.push(message(seq));
  assert.ok(outline(events).every(([kind]) => kind === "event"));
  assert.equal(outline(events).length, 57);
  events.push(message(60, 1), message(61, 2), message(62, 1), message(63, 59));
  assert.deepEqual(outline(events).slice(-3), [
    ["event", 59],
    ["replies", 60, 62],
    ["replies", 61],
  ]);
});

test("has a row for replies whose message is not loaded, or is a reply itself", () => {
  assert.deepEqual(outline([message(8, 7), message(9)]), [["replies", 8], ["event", 9]]);
  assert.deepEqual(outline([message(1), message(2, 1), message(3, 2)]), [["event", 1], ["replies", 3]]);
});

test("folds people who join one after another, and the creator of the room", () => {
  const joined = (seq: number, author: number) => event(seq, author, { kind: "joined" });
  const created = event(1, 1, { kind: "created", name: "r" });
  assert.deepEqual(outline([created, joined(2, 1), joined(3, 2), joined(4, 3), message(5), joined(6, 4)]), [
    ["event", 1],
    ["joined", 3, 4],
    ["event", 5],
    ["joined", 6],
  ]);
});

test("never folds the join of a guest", () => {
  const joins = [1, 2, 3, 4, 5, 6].map((id) => event(id, id, { kind: "joined" }));
  const lines = joinLines(joins, (id) => id === 3 || id === 4);
  assert.deepEqual(
    lines.map((line) => line.map(({ seq }) => seq)),
    [[1, 2], [3], [4], [5, 6]],
  );
});

test("opens a room at its end", () => {
  const all = sequence(1_000);
  assert.deepEqual(range(within(all, atEnd(all))), [1_000 - ROWS_FIRST + 1, 1_000]);
  assert.equal(atEnd(sequence(5)).from, 1);
});

test("removes rows at the other end while scrolling, and reaches both ends", () => {
  const all = sequence(1_000);
  let window = atEnd(all);
  while (hasEarlier(all, window)) window = extended(all, window, "up");
  assert.deepEqual(range(within(all, window)), [1, ROWS_MAX], "the limit also holds at the start");
  for (let n = 0; n < all.length / ROWS_STEP && window.to !== undefined; n += 1) window = extended(all, window, "down");
  assert.equal(window.to, undefined, "follows the end again");
});

test("shows a gap as one row if any part of it is in the window", () => {
  const all = sequence(900, { from: 101, to: 800 });
  const rows = within(all, { from: 500 });
  assert.deepEqual(range(rows), [101, 900]);
  assert.equal(rows.length, 101);
});

test("shows a loaded page step by step, from the side where the user reads", () => {
  const before = sequence(900, { from: 101, to: 800 });
  const after = sequence(900, { from: 201, to: 700 });
  const shown = (window: { from: number; to?: number }) =>
    range(within(after, afterLoading(after, window, within(before, window))));
  assert.deepEqual(shown({ from: 101 }), [801 - ROWS_STEP, 900]);
  assert.deepEqual(shown({ from: 1, to: 800 }), [1, 100 + ROWS_STEP]);
  assert.deepEqual(shown({ from: 810 }), [810, 900], "the gap is not in the window");
  assert.deepEqual(shown({ from: 101, to: 805 }), [101, 805], "too few rows to scroll");
  assert.deepEqual(afterLoading(before, { from: 1 }, before.slice(0, 101)), { from: 1 }, "still follows");
});

test("drops old rows while following the end, but not while the user reads them", () => {
  const before = sequence(100);
  const window = atEnd(before);
  const after = sequence(500);
  assert.equal(within(after, bounded(after, window, true, "up")).length, ROWS_FIRST);
  const reading = within(after, bounded(after, window, false, "up"));
  assert.deepEqual(range(reading), [1, ROWS_MAX], "the visible rows stay");
});

test("property: the window is contiguous, within the limit and never empty", () => {
  const step = fc.oneof(
    fc.constantFrom("up" as const, "down" as const, "end" as const),
    fc.record({ more: fc.integer({ min: 1, max: 400 }), following: fc.boolean() }),
  );
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 800 }),
      fc.array(step, { maxLength: 40 }),
      (start, steps) => {
        let count = start;
        let all = sequence(count, { from: 2, to: 50 });
        let window = atEnd(all);
        let scrolled: "up" | "down" = "up";
        for (const one of steps) {
          if (one === "end") window = atEnd(all);
          else if (one === "up" || one === "down") {
            scrolled = one;
            window = extended(all, window, one);
          } else {
            count += one.more;
            all = sequence(count, { from: 2, to: 50 });
            window = bounded(all, window, one.following, scrolled);
          }
          window = bounded(all, window, false, scrolled);
          const rows = within(all, window);
          assert.ok(rows.length > 0 && rows.length <= ROWS_MAX, `${rows.length} rows`);
          rows.forEach((row, index) => {
            const before = rows[index - 1];
            if (before !== undefined) assert.equal(firstSeq(row), lastSeq(before) + 1, "C3");
          });
        }
      },
    ),
  );
});
