// A start replays only the open room, and a reconnect asks only for what has changed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { hasOnlyMovements } from "../../../src/core/store/room-members.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device, OTHER } from "../../fakes/device.ts";

async function start() {
  const clock = new FakeClock();
  const device = new Device(clock, 1, [1, 2]);
  const { engine, gateway } = device;
  device.otherWrites(1, 3);
  device.otherWrites(2, 80);
  engine.setFocus(1);
  engine.start();
  await clock.advance(100);
  const closed = engine.rooms.get(2);
  assert.ok(closed);
  const reconnect = async () => {
    gateway.cut();
    await clock.advance(1_000);
    return gateway.received.findLast((frame) => frame.t === "start");
  };
  return { clock, device, engine, gateway, closed, reconnect };
}

test("loads the newest events of a closed room on demand, and announces none of them as new", async () => {
  const { clock, device, engine, closed } = await start();
  assert.deepEqual([engine.rooms.get(1)?.missingLatest, closed.missingLatest], [undefined, closed.head]);
  device.http_down = true;
  await assert.rejects(closed.loadLatest());
  device.http_down = false;
  await closed.loadLatest();
  assert.deepEqual([closed.missingLatest, closed.log.loaded_count, device.liveSeqs], [undefined, 50, []]);
  device.otherWrites(2);
  await clock.advance(100);
  assert.deepEqual(device.liveSeqs, [closed.head]);
});

test("sends the open room once, also if it changes during the handshake", async () => {
  const { clock, engine, gateway, reconnect } = await start();
  for (const room of [1, 2, 2]) engine.setFocus(room);
  await clock.advance(100);
  gateway.mangle = (frame) => {
    if (frame.t === "ready") engine.setFocus(undefined);
    return [{ frame, later_ms: 0 }];
  };
  assert.equal((await reconnect())?.focus, 2);
  assert.deepEqual(
    gateway.received.filter(({ t }) => t === "focus"),
    [{ t: "focus", room: 2 }, { t: "focus" }],
  );
});

test("asks for the changes since the last frame, and for all of them after a restore", async () => {
  const { clock, device, gateway, reconnect } = await start();
  gateway.push({ t: "changed", slot: 9 });
  await clock.advance(100);
  assert.equal((await reconnect())?.changes_since, 9);
  device.cluster.restore_generation += 1;
  assert.equal((await reconnect())?.changes_since, 0);
});

test("notices whether user events were missed", async () => {
  const { device, engine, reconnect } = await start();
  await reconnect();
  assert.equal(engine.hasMissedUserEvents, false);
  device.cluster.user_seq += 1;
  await reconnect();
  assert.equal(engine.hasMissedUserEvents, true);
});

test("waits for retry_ms after an overloaded gateway has rejected a start", async () => {
  const { clock, engine, gateway, reconnect } = await start();
  const error = {
    t: "err",
    code: "overloaded",
    reason: "overloaded",
    message: "",
    temporary: true,
    retry_ms: 4_000,
  } as const;
  gateway.mangle = (frame) => [{ frame: frame.t === "ready" ? error : frame, later_ms: 0 }];
  await reconnect();
  gateway.cut(4409);
  await clock.advance(4_000);
  assert.deepEqual(engine.status, { kind: "waiting", isOverloaded: true });
  await clock.advance(2_000);
  assert.equal(gateway.connections, 3);
});

test("needs no read marker for a join, but for events that are not loaded", async () => {
  const { closed } = await start();
  const { head } = closed;
  closed.event({ kind: "joined", seq: head + 1, slot: 100, ts: 0, author: OTHER });
  assert.deepEqual([hasOnlyMovements(closed, head), hasOnlyMovements(closed, head - 1)], [true, false]);
});

test("keeps an unchanged room, and asks for all rooms after it has skipped events", async () => {
  const { clock, device, engine, gateway, closed, reconnect } = await start();
  device.cluster.user_seq += 1;
  await reconnect();
  const unchanged: unknown[] = [];
  gateway.mangle = (frame) => {
    if (frame.t === "ready") unchanged.push(frame.unchanged);
    return frame.t === "ev" ? [] : [{ frame, later_ms: 0 }];
  };
  await reconnect();
  assert.equal(engine.rooms.get(2), closed);
  device.otherWrites(2, 600);
  gateway.lag();
  await clock.advance(1_000);
  await reconnect();
  await reconnect();
  assert.deepEqual(unchanged, [[1, 2], undefined, [1, 2]]);
});

test("keeps its place in the queue of a busy gateway for as long as that answers pings", async () => {
  const { clock, engine, gateway, reconnect } = await start();
  gateway.mangle = (frame) => (frame.t === "hello" || frame.t === "pong" ? [{ frame, later_ms: 0 }] : []);
  await reconnect();
  await clock.advance(50_000);
  assert.deepEqual([engine.status.kind, gateway.connections], ["connecting", 2]);
  gateway.silent = true;
  await clock.advance(17_000);
  assert.equal(gateway.connections, 3);
});
