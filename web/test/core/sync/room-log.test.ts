// The log of a room has no holes or overlaps after any sequence of calls, and a loaded event never
// changes: claims C3 and C6 of docs/consensus.md.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import type { RoomEvent } from "../../../src/core/protocol/event.ts";
import { isAscending, isMissing, isRun, RoomLog } from "../../../src/core/sync/room-log.ts";

function event(seq: number, body = `m${seq}`): RoomEvent {
  const author = { id: 1, name: "Ada" };
  return { seq, slot: seq, ts: 0, author, kind: "message", msg_no: seq, cid: `c${seq}`, body };
}

function run(from: number, to: number): RoomEvent[] {
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => event(from + index));
}

function outline(log: RoomLog): string {
  return log.pieces
    .map((piece) => `${piece.kind === "gap" ? "?" : ""}${piece.from}-${piece.to}`)
    .join(" ");
}

test("appends only the event that follows the last one", () => {
  const log = new RoomLog();
  assert.equal(log.append(event(2)), "ahead");
  assert.equal(log.append(event(1)), "appended");
  assert.equal(log.append(event(1)), "known");
  assert.equal(log.append(event(3)), "ahead");
  assert.equal(log.append(event(2)), "appended");
  assert.equal(outline(log), "1-2");
});

test("keeps skipped replies as a gap that hides no message, until it joins another gap", () => {
  const log = new RoomLog();
  const missing = () => log.pieces.filter(isMissing).map(({ from, to }) => `${from}-${to}`);
  log.appendGap(100);
  log.fill([...run(10, 11), event(50), event(90)]);
  assert.equal(outline(log), "?1-9 10-11 ?12-49 50-50 ?51-89 90-90 ?91-100");
  assert.deepEqual(missing(), ["1-9", "91-100"]);
  log.fill(run(20, 30));
  assert.equal(log.find(25)?.seq, 25);
  assert.deepEqual(missing(), ["1-9", "91-100"]);
  log.trimOldest(2);
  assert.deepEqual(missing(), ["1-49", "91-100"]);
  log.fill([event(95), event(120)]);
  log.appendGap(200);
  assert.deepEqual(missing(), ["1-49", "91-94", "96-200"]);
  assert.equal(isAscending([event(2), event(2)]), false);
});

test("appends gaps without a hole or an overlap", () => {
  const log = new RoomLog();
  log.append(event(1));
  log.appendGap(10);
  assert.equal(outline(log), "1-1 ?2-10");
  log.appendGap(7);
  assert.equal(outline(log), "1-1 ?2-10", "loaded and known parts stay");
  log.appendGap(12);
  assert.equal(outline(log), "1-1 ?2-12");
});

test("merges pieces when a gap is filled from either side or in the middle", () => {
  const log = new RoomLog();
  log.appendGap(10);
  log.append(event(11));
  assert.equal(log.fill(run(8, 10)).length, 3);
  assert.equal(outline(log), "?1-7 8-11");
  log.fill(run(4, 5));
  assert.equal(outline(log), "?1-3 4-5 ?6-7 8-11");
  assert.equal(log.fill(run(1, 12)).length, 5, "only missing events, none after the last one");
  assert.equal(outline(log), "1-11");
  assert.equal(log.find(7)?.seq, 7);
});

test("never changes loaded events", () => {
  const log = new RoomLog();
  log.append(event(1, "first"));
  log.fill([event(1, "second")]);
  log.append(event(1, "third"));
  assert.deepEqual(log.find(1), event(1, "first"));
});

test("turns the oldest events into a gap when trimming", () => {
  const log = new RoomLog();
  for (const one of run(1, 10)) log.append(one);
  log.trimOldest(4);
  assert.equal(outline(log), "?1-6 7-10");
  assert.equal(log.loaded_count, 4);
});

test("recognises pages with holes or an unexpected start", () => {
  assert.ok(isRun([]));
  assert.ok(isRun(run(3, 5), { first: 3, last: 5 }));
  assert.ok(!isRun([event(1), event(3)]));
  assert.ok(!isRun(run(3, 5), { first: 2 }));
});

test("property: has no holes or overlaps after any sequence of calls", () => {
  const seq = fc.integer({ min: 1, max: 40 });
  const call = fc.oneof(
    fc.record({ call: fc.constant("append" as const), seq }),
    fc.record({ call: fc.constant("append gap" as const), seq }),
    fc.record({ call: fc.constant("fill" as const), seq, length: fc.integer({ min: 0, max: 20 }) }),
    fc.record({ call: fc.constant("trim" as const), seq }),
  );
  fc.assert(
    fc.property(fc.array(call, { maxLength: 60 }), (calls) => {
      const log = new RoomLog();
      for (const one of calls) {
        const last_before = log.last;
        if (one.call === "append") log.append(event(one.seq));
        else if (one.call === "append gap") log.appendGap(one.seq);
        else if (one.call === "fill") log.fill(run(one.seq, one.seq + one.length - 1));
        else log.trimOldest(one.seq);
        assert.ok(log.last >= last_before, "the end never moves back");
        let expected = 1;
        let loaded = 0;
        let kind_before: string | undefined;
        for (const piece of log.pieces) {
          assert.equal(piece.from, expected);
          assert.ok(piece.to >= piece.from);
          assert.notEqual(piece.kind, kind_before, "neighbours of one kind are one piece");
          if (piece.kind === "loaded") {
            assert.deepEqual(piece.events, run(piece.from, piece.to));
            loaded += piece.events.length;
          }
          kind_before = piece.kind;
          expected = piece.to + 1;
        }
        assert.equal(loaded, log.loaded_count);
      }
    }),
  );
});
