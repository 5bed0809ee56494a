// Unread counts are equal to a recount of all events (claim C5 of docs/consensus.md), for random
// histories and partly loaded rooms. Devices agree on the read marker, which is sent at most once
// per second.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import type { Joined } from "../../../src/generated/api.ts";
import type { RoomEvent } from "../../../src/core/protocol/event.ts";
import { ReadMarkers } from "../../../src/core/sync/read-markers.ts";
import { RoomLog } from "../../../src/core/sync/room-log.ts";
import { RoomSync } from "../../../src/core/sync/room-sync.ts";
import { computeUnread, firstUnreadAfter, forNotificationLevel, type GatewayCount, recountDelayMs } from "../../../src/core/sync/unread.ts";
import { anyActions } from "../../fakes/arbitrary.ts";
import { countUnread, eventsOf, readAt } from "../../fakes/changes.ts";
import { FakeClock } from "../../fakes/clock.ts";

const ME = 1;

test("property: computes the same count as a recount, or leaves it to the gateway", () => {
  let computed = 0;
  fc.assert(
    fc.property(anyActions, fc.nat(), fc.nat(), fc.nat(), fc.nat(), (actions, a, b, c, d) => {
      const events = eventsOf(actions);
      const head = events.length;
      const read = a % (head + 1);
      const from = 1 + (b % (head + 1));
      const counted_head = read + (c % (head - read + 1));
      const moment = Math.max(counted_head, d % (head + 1));
      const log = events.slice(from - 1).map((one) => readAt(one, events, Math.max(one.seq, moment)));
      const pieces = [
        ...(from > 1 ? [{ kind: "gap" as const, from: 1, to: from - 1 }] : []),
        ...(log.length > 0 ? [{ kind: "loaded" as const, from, to: head, events: log }] : []),
      ];
      const gateway_count: GatewayCount = {
        ...countUnread(events.slice(0, counted_head), read, ME),
        more: false,
        read,
        head: counted_head,
      };
      const found = computeUnread({ pieces, head, read, own_id: ME, gateway_count });
      if (found === undefined) return;
      computed += 1;
      const truth = countUnread(events, read, ME);
      assert.deepEqual({ count: found.count, mentions: found.mentions }, truth);
    }),
    { numRuns: 500 },
  );
  assert.ok(computed > 200, `only ${computed} of 500 counts did not need the gateway`);
});

test("counts a direct message as a mention unless its author is blocked", () => {
  const events = [2, 3, 2].map((id, index) => ({
    kind: "message" as const,
    seq: index + 1,
    ts: 0,
    author: { id, name: `user${id}` },
    body: "hello",
  })) as unknown as RoomEvent[];
  const pieces = [{ kind: "loaded" as const, from: 1, to: 3, events }];
  const counts = [[], [2]].map((ids) => computeUnread({ pieces, head: 3, read: 0, own_id: ME, blocked: new Set(ids) }));
  assert.deepEqual(counts, [3, 1].map((mentions) => ({ count: 3, more: false, mentions })));
});

test("spreads the recounts of a large room", () => {
  const delays = [10, 1_000, 50_000].map((members) => recountDelayMs(members, () => 0.5));
  assert.deepEqual(delays, [1_000, 3_000, 16_000]);
});

interface Cluster {
  read: number;
  devices: ReadMarkers[];
  /** When each marker was sent. */
  sent_ms: number[];
}

/**
 * Devices of one user. A marker reaches the cluster after 20 ms, and the other devices after 40 ms.
 */
function devices(clock: FakeClock, count: number, room: RoomSync): Cluster {
  const cluster: Cluster = { read: 0, devices: [], sent_ms: [] };
  for (let n = 0; n < count; n += 1) {
    cluster.devices.push(
      new ReadMarkers({
        random: () => 0,
        clock,
        own_id: ME,
        send: (id, seq, unread) =>
          new Promise((resolve) => {
            clock.after(20, () => {
              cluster.sent_ms.push(clock.now());
              cluster.read = unread ? seq : Math.max(cluster.read, seq);
              const { read } = cluster;
              for (const device of cluster.devices) {
                clock.after(20, () => device.markerMoved(id, read, unread));
              }
              resolve(id);
            });
          }),
        hurry: () => {},
        loadCounts: async () => [joinedOf(room, cluster.read)],
        changed: () => {},
      }),
    );
  }
  for (const device of cluster.devices) device.update(joinedOf(room, 0));
  return cluster;
}

function joinedOf(room: RoomSync, read: number): Joined {
  return { id: room.id, name: "r", head: room.head, members: 2, kind: "public", read };
}

function roomWith(clock: FakeClock, messages: number): RoomSync {
  const room = new RoomSync(
    { id: 1, name: "r", head: messages, members: 2, kind: "public" },
    {
      clock,
      random: () => 0.5,
      page: () => Promise.reject(new Error("not loaded")),
      added: () => {},
      changed: () => {},
      repaired: () => {},
    },
  );
  const actions = Array.from({ length: messages }, () => ({
    do: "post" as const,
    by: 2,
    reply_to: 99,
    mentions: [ME],
  }));
  for (const event of eventsOf(actions)) room.event(event);
  return room;
}

test("property: two devices agree on the latest marker within 1.1 s", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.tuple(fc.nat({ max: 1 }), fc.integer({ min: 1, max: 50 }), fc.nat({ max: 900 })), {
        minLength: 1,
        maxLength: 12,
      }),
      async (marks) => {
        const clock = new FakeClock();
        const room = roomWith(clock, 50);
        const { devices: both } = devices(clock, 2, room);
        let latest = 0;
        for (const [who, seq, pause_ms] of marks) {
          both[who]?.markRead(1, seq);
          latest = Math.max(latest, seq);
          await clock.advance(pause_ms);
        }
        await clock.advance(1_100);
        for (const device of both) {
          assert.equal(device.of(1), latest);
          const { count, mentions, more } = device.unread(room);
          assert.deepEqual([count, mentions, more], [50 - latest, 50 - latest, false]);
        }
      },
    ),
    { numRuns: 50 },
  );
});

test("sets the marker back on all devices, and moves it forward again", async () => {
  const clock = new FakeClock();
  const room = roomWith(clock, 50);
  const cluster = devices(clock, 2, room);
  const [one, other] = cluster.devices;
  one?.markRead(1, 50);
  // Before the cluster has the first position.
  one?.markUnread(1, 30);
  assert.equal(one?.unread(room).count, 20);
  await clock.advance(2_000);
  assert.deepEqual([cluster.read, one?.of(1), other?.of(1)], [30, 30, 30]);
  other?.markUnread(1, 10);
  await clock.advance(100);
  assert.deepEqual([cluster.read, one?.of(1), other?.of(1)], [10, 10, 10]);
  // Reads everything while the marker is being set back.
  one?.markRead(1, 50);
  await clock.advance(2_000);
  one?.markUnread(1, 5);
  one?.markRead(1, 50);
  await clock.advance(2_000);
  assert.deepEqual([cluster.read, one?.of(1), other?.of(1)], [50, 50, 50]);
  // A new connection knows the position that another device has set meanwhile.
  one?.update(joinedOf(room, 20));
  assert.equal(one?.of(1), 20);
});

test("sends a marker at most once per second, and always the last one", async () => {
  const clock = new FakeClock();
  const room = roomWith(clock, 50);
  const cluster = devices(clock, 1, room);
  for (let seq = 1; seq <= 50; seq += 1) {
    cluster.devices[0]?.markRead(1, seq);
    await clock.advance(100);
  }
  await clock.advance(2_000);
  assert.equal(cluster.read, 50);
  const { sent_ms } = cluster;
  const pauses = sent_ms.slice(1).map((at_ms, index) => at_ms - (sent_ms[index] ?? 0));
  assert.ok(Math.min(...pauses) >= 1_000, `sent after ${pauses} ms`);
});

test("sends all markers at once when the page is closed", async () => {
  const clock = new FakeClock();
  const cluster = devices(clock, 1, roomWith(clock, 9));
  cluster.devices[0]?.markRead(1, 3);
  await clock.advance(100);
  cluster.devices[0]?.markRead(1, 9);
  cluster.devices[0]?.flush();
  await clock.advance(100);
  assert.equal(cluster.read, 9);
});

test("applies the notification settings to an unread count", () => {
  const found = { count: 5, more: false, mentions: 2 };
  assert.deepEqual(forNotificationLevel(found, "mentions"), found);
  assert.deepEqual(forNotificationLevel(found, "all"), { ...found, mentions: 5 });
  assert.deepEqual(forNotificationLevel({ ...found, more: true }, "nothing"), {
    count: 0,
    more: false,
    mentions: 0,
  });
});

test("property: a marker that moves up to the first unread message passes no unread one", () => {
  fc.assert(
    fc.property(anyActions, fc.nat(), (actions, position) => {
      const events = eventsOf(actions);
      const log = new RoomLog();
      for (const event of events) log.append(event);
      const read = position % (events.length + 1);
      const first = firstUnreadAfter(log, read, ME);
      const [before, at, after] = [read, first - 1, first].map((seq) => countUnread(events, seq, ME).count);
      assert.equal(at, before);
      assert.equal(after, Math.max(0, (before ?? 0) - 1));
    }),
  );
});
