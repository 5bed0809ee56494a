// Imported history is never unread, notifies no one, and reads right after newer messages.

import assert from "node:assert/strict";
import test from "node:test";

import type { Joined } from "../../../src/generated/api.ts";
import { notifies } from "../../../src/features/notifications/reason.ts";
import { items } from "../../../src/features/messages/row-window.ts";
import { timeline } from "../../../src/features/messages/timeline.ts";
import { afterMarker, excerptOf } from "../../../src/features/lists/unread-messages.ts";
import { CatchUp } from "../../../src/core/sync/catch-up.ts";
import { ReadMarkers } from "../../../src/core/sync/read-markers.ts";
import { RoomSync } from "../../../src/core/sync/room-sync.ts";
import { countThreads } from "../../../src/core/sync/thread-unread.ts";
import { computeUnread } from "../../../src/core/sync/unread.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { ME, message, piecesOf } from "../../fakes/room-events.ts";

const DAY = 86_400_000;
const JOINED: Joined = { id: 1, name: "r", head: 0, members: 2, kind: "public" };
const imported = true;

function emptyRoom(clock: FakeClock): RoomSync {
  const nothing = (): void => {};
  const page = (): Promise<never> => Promise.reject(new Error("not loaded"));
  return new RoomSync(JOINED, {
    clock,
    random: () => 0.5,
    page,
    added: nothing,
    changed: nothing,
    repaired: nothing,
  });
}

test("is counted neither in a room, nor on its card, nor as missed", () => {
  const events = [message(1, { imported }), message(2), message(3, { imported })];
  const pieces = piecesOf(...events);
  assert.equal(computeUnread({ pieces, head: 3, read: 0, own_id: ME })?.count, 1);
  assert.deepEqual(excerptOf({ ...afterMarker(pieces, 0), ownId: ME, limit: 10 }).first, [events[1]]);
  const catchUp = new CatchUp([1]);
  for (const event of events) catchUp.event(1, event, false);
  assert.equal(catchUp.live(1), 1);
});

test("makes no followed thread unread", () => {
  const room = emptyRoom(new FakeClock());
  const reply = { reply_to: 1, thread_only: true, following: true };
  for (const event of [message(1), message(2, { ...reply, imported }), message(3, reply)]) room.event(event);
  const { threads } = countThreads({
    room,
    ownId: ME,
    countedHead: 0,
    states: new Map(),
    readHere: new Map(),
  });
  assert.deepEqual([threads.get(1)?.unread, threads.get(1)?.read], [1, 2]);
});

test("does not notify, even in a direct room", () => {
  const room = {
    kind: "direct",
    level: "all",
    muted_until_ms: 0,
    is_system: false,
    log: { pieces: [] },
  } as const;
  const preferences = {
    paused_until_ms: 0,
    quiet_from: 0,
    quiet_until: 0,
    time_zone: "",
    keywords: [],
    hide_text: false,
  };
  assert.equal(notifies(room, message(1), ME, preferences, new Date()), true);
  assert.equal(notifies(room, message(1, { imported }), ME, preferences, new Date()), false);
});

test("has its own days and headings after newer messages, and no line for news", () => {
  const now = 9 * DAY + DAY / 2;
  const pieces = piecesOf(
    message(1, { ts: now }),
    message(2, { ts: now - DAY / 4, imported }),
    message(3, { ts: DAY, imported }),
    message(4, { ts: DAY + 1, imported }),
    message(5, { ts: now }),
  );
  const dayOf = (ts: number): string => String(Math.floor(ts / DAY));
  const rows = timeline({ items: items(pieces), pending: [], own_id: ME, read: 1, dayOf });
  assert.deepEqual(
    rows.map((row) => (row.kind === "message" ? `${row.event.seq}${row.grouped ? "+" : ""}` : row.kind)),
    ["day", "1", "2", "day", "3", "4+", "day", "new", "5"],
  );
  assert.equal(new Set(rows.map(({ key }) => key)).size, rows.length);
});

/** A room whose import has overtaken the page, and the markers of a cluster that skips imported history. */
function overtaken(loadCounts: () => Promise<Joined[]>): {
  clock: FakeClock;
  room: RoomSync;
  markers: ReadMarkers;
} {
  const clock = new FakeClock();
  const room = emptyRoom(clock);
  const markers = new ReadMarkers({
    random: () => 0,
    clock,
    own_id: ME,
    send: async () => {},
    hurry: () => {},
    loadCounts,
    changed: () => {},
  });
  markers.update({ ...JOINED, head: 10, read: 10 });
  room.gap(4_999);
  room.event(message(5_000, { imported }));
  return { clock, room, markers };
}

test("takes over the marker that the cluster has moved past it, and is not unread meanwhile", async () => {
  let loads = 0;
  const { clock, room, markers } = overtaken(async () => {
    loads += 1;
    return [{ ...JOINED, head: 5_000, read: 5_000 }];
  });
  for (let second = 0; second < 5; second += 1) {
    assert.deepEqual(markers.unread(room), { count: 0, more: false, mentions: 0 });
    await clock.advance(1_000);
  }
  assert.deepEqual([markers.of(1), loads], [5_000, 1]);
});

test("keeps a marker that was set back while the counts were on their way", async () => {
  const { clock, room, markers } = overtaken(async () => {
    markers.markerMoved(1, 4, true);
    return [{ ...JOINED, head: 5_000, read: 5_000 }];
  });
  markers.unread(room);
  await clock.advance(1_000);
  assert.equal(markers.of(1), 4);
});
