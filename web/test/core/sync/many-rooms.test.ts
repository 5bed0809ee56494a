// The engine of a user with more rooms than a frame can list.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LAG_REPAIRS_MAX, READS_IN_FLIGHT_MAX } from "../../../src/core/protocol/limits.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";

/** Holds about 200 rooms. */
const MAX_FRAME = 2_048;

async function start(count: number) {
  const clock = new FakeClock();
  const ids = Array.from({ length: count }, (_, index) => index + 1);
  const device = new Device(clock, 1, ids);
  const { engine, gateway } = device;
  gateway.maxFrame = MAX_FRAME;
  for (const id of ids) device.otherWrites(id);
  engine.setFocus(count);
  engine.start();
  await clock.advance(100);
  const sent = (type: string) => gateway.received.filter(({ t }) => t === type);
  const isCurrent = () =>
    ids.every((id) => engine.rooms.get(id)?.log.last === device.cluster.events(id).length);
  return { clock, ids, device, engine, gateway, sent, isCurrent };
}

test("a reconnect lists the open and the active rooms within max_frame, and misses nothing in the others", async () => {
  const { clock, device, engine, gateway, isCurrent } = await start(1_000);
  device.otherWrites(900);
  await clock.advance(100);
  gateway.cut();
  for (const id of [800, 900, 1_000]) device.otherWrites(id, 2);
  await clock.advance(1_000);

  const frame = gateway.received.findLast((one) => one.t === "start");
  assert.ok(frame !== undefined && JSON.stringify(frame).length <= MAX_FRAME);
  assert.deepEqual([frame.rooms[800], frame.rooms[900], frame.rooms[1_000]], [undefined, 2, 1]);
  assert.deepEqual([isCurrent(), device.caught_up, device.historyRequests], [true, [6], 0]);
  await engine.rooms.get(800)?.loadLatest();
  assert.equal(device.shown(800).length, 3);
});

test("connects again after lag if resume cannot list all rooms", async () => {
  const { clock, device, gateway, sent, isCurrent } = await start(1_000);
  gateway.lag();
  device.otherWrites(800);
  await clock.advance(1_000);
  assert.deepEqual([sent("resume").length, sent("start").length, isCurrent()], [0, 2, true]);
});

test("connects again after lag instead of sending a request for each of many rooms", async () => {
  const { clock, ids, device, gateway, sent, isCurrent } = await start(LAG_REPAIRS_MAX + 1);
  for (const id of ids) device.otherWrites(id);
  gateway.lag();
  await clock.advance(1_000);
  assert.deepEqual([device.historyRequests, sent("start").length, isCurrent()], [0, 2, true]);
});

test("sends the markers of many rooms a few at a time, and a message does not wait for them", async () => {
  const { clock, ids, engine, gateway, sent } = await start(300);
  gateway.mangle = (frame) => [{ frame, later_ms: frame.t === "done" ? 100 : 0 }];
  for (const id of ids) engine.reads.markRead(id, 1);
  await engine.send(1, "hello");
  await clock.advance(50);
  assert.deepEqual([sent("read").length, sent("send").length], [READS_IN_FLIGHT_MAX, 1]);
  await clock.advance(10_000);
  assert.deepEqual(
    sent("read").map((frame) => "room" in frame && frame.room),
    ids,
  );
});

test("connects although a large ready frame takes a minute to arrive, and then allows for that", async () => {
  const clock = new FakeClock();
  const { engine, gateway } = new Device(clock);
  const team = "x".repeat(4_000_000);
  // The other frames queue up behind it.
  gateway.mangle = (frame) => [
    { frame: frame.t === "ready" ? { ...frame, team } : frame, later_ms: frame.t === "hello" ? 0 : 60_000 },
  ];
  const untilReady = async () => {
    for (let n = 0; n < 300 && engine.status.kind !== "ready"; n += 1) await clock.advance(1_000);
    return [engine.status.kind, gateway.connections];
  };
  engine.start();
  assert.deepEqual(await untilReady(), ["ready", 4]);
  gateway.cut();
  assert.deepEqual(await untilReady(), ["ready", 5]);
});
