// The rows of the history: days, groups, gaps, the "new" line and unsent messages.

import assert from "node:assert/strict";
import test from "node:test";

import type { OutboxEntry } from "../../../src/core/outbox/outbox.ts";
import type { Item } from "../../../src/features/messages/row-window.ts";
import { reused, type Row, timeline, type TimelineQuery } from "../../../src/features/messages/timeline.ts";
import type { RoomEvent } from "../../../src/core/protocol/event.ts";
import { countsAsUnread } from "../../../src/core/sync/unread.ts";

const ME = 1;
const MINUTE = 60_000;

function message(seq: number, author: number, ts: number): RoomEvent {
  return {
    seq,
    slot: seq,
    ts,
    author: { id: author, name: `u${author}` },
    kind: "message",
    msg_no: seq,
    cid: `c${seq}`,
    body: "",
  };
}

function event(seq: number, author: number, ts: number): Item {
  return { kind: "event", event: message(seq, author, ts) };
}

function pending(cid: string, written_ms: number): OutboxEntry {
  return { stored: { cid, room: 1, body: "", written_ms, owner: "tab" }, progress: "queued", is_stored: true };
}

function rows(query: Partial<TimelineQuery>): Row[] {
  const dayOf = (ts: number) => String(Math.floor(ts / 86_400_000));
  return timeline({ items: [], pending: [], own_id: ME, read: undefined, dayOf, ...query });
}

function outline(all: Row[]): string[] {
  return all.map((row) => ("grouped" in row && row.grouped ? `${row.kind}+` : row.kind));
}

test("names the author again below a thread", () => {
  const items = [event(1, 2, 0), event(2, 2, 0), event(3, 2, 0)];
  const found = rows({ items, hasThread: ({ seq }) => seq === 1 });
  assert.deepEqual(outline(found), ["day", "message", "message", "message+"]);
});

test("groups consecutive messages of an author within five minutes", () => {
  const items = [
    event(1, 2, 0),
    event(2, 2, MINUTE),
    event(3, 3, MINUTE),
    event(4, 2, 2 * MINUTE),
    event(5, 2, 8 * MINUTE),
  ];
  assert.deepEqual(outline(rows({ items })), [
    "day",
    "message",
    "message+",
    "message",
    "message",
    "message",
  ]);
});

test("ends a group at a new day and at a gap, and repeats the day after a gap", () => {
  const day = 86_400_000;
  const items: Item[] = [
    event(1, 2, day - 1),
    event(2, 2, day),
    { kind: "gap", from: 3, to: 9 },
    event(10, 2, day + 1),
  ];
  assert.deepEqual(outline(rows({ items })), [
    "day",
    "message",
    "day",
    "message",
    "gap",
    "day",
    "message",
  ]);
});

test("places the new line before the first unread message of another user", () => {
  const items = [event(1, 2, 0), event(2, ME, 0), event(3, 2, 0), event(4, 2, 0)];
  assert.deepEqual(outline(rows({ items, read: 1 })), [
    "day",
    "message",
    "message",
    "new",
    "message",
    "message+",
  ]);
  assert.ok(!outline(rows({ items, read: 4 })).includes("new"));
  assert.ok(!outline(rows({ items })).includes("new"));
});

test("keeps the key of a message when it is committed", () => {
  const before = rows({ pending: [pending("c7", 0)] }).at(-1);
  const after = rows({ items: [event(7, ME, 0)] }).at(-1);
  assert.equal(before?.kind, "pending");
  assert.equal(after?.kind, "message");
  assert.equal(before?.key, after?.key);
});

test("keeps the rows that did not change", () => {
  const items = [event(1, 2, 0), event(2, 3, 0)];
  const before = rows({ items });
  const after = reused(rows({ items: [...items, event(3, 3, 0)] }), before);
  assert.deepEqual(
    after.map((row, index) => row === before[index]),
    [true, true, true, false],
  );
  const [day, ...messages] = reused(rows({ items: items.slice(1) }), before);
  assert.equal(messages[0], before[2]);
  assert.equal(day?.kind, "day");
});

test("gives each row a unique key", () => {
  const day = 86_400_000;
  const items: Item[] = [
    event(1, 2, 2 * day),
    event(2, 2, 0),
    { kind: "gap", from: 3, to: 9 },
    event(10, 2, 2 * day),
  ];
  const keys = rows({ items, pending: [pending("a", 0), pending("b", 0)] }).map((row) => row.key);
  assert.equal(new Set(keys).size, keys.length);
});

test("shows a cluster event as a system message that is never unread", () => {
  const cluster_event: RoomEvent = {
    seq: 2,
    slot: 2,
    ts: MINUTE,
    author: { id: 0, name: "" },
    kind: "notice",
    notice: { what: "silent", node: 2, for_ms: 2_000 },
  };
  const items: Item[] = [event(1, 2, 0), { kind: "event", event: cluster_event }, event(3, 2, 2 * MINUTE)];
  assert.deepEqual(outline(rows({ items, read: 1 })), [
    "day",
    "message",
    "system-message",
    "new",
    "message",
  ]);
  assert.ok(!countsAsUnread(cluster_event, ME));
});
