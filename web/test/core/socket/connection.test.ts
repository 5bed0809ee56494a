// The connection detects a dead network and reconnects automatically, with jitter, unless the close
// code forbids it.

import assert from "node:assert/strict";
import test from "node:test";

import { backoffMs } from "../../../src/core/socket/backoff.ts";
import { HANDSHAKE_MS_MAX, PROBE_MS_MAX, RESPONSE_MS, SILENCE_MS_MAX } from "../../../src/core/socket/connection.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";

/** As the fake gateway announces it. */
const HEARTBEAT_MS = 10_000;

async function connected(): Promise<{ clock: FakeClock; device: Device }> {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.engine.start();
  await clock.advance(100);
  assert.equal(device.engine.status.kind, "ready");
  return { clock, device };
}

test("backs off with full jitter, from 500 ms doubling to 30 s", () => {
  const almost_one = () => 0.9999999;
  const ceilings = [0, 1, 2, 3, 4, 5, 6, 7, 5_000].map(
    (attempt) => Math.ceil(backoffMs(attempt, almost_one) / 100) * 100,
  );
  assert.deepEqual(ceilings, [500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000]);
  assert.equal(
    backoffMs(3, () => 0),
    0,
    "full jitter reaches down to zero",
  );
});

test("reconnects within 500 ms if the gateway is reachable", async () => {
  const { clock, device } = await connected();
  device.gateway.cut(1006);
  assert.equal(device.engine.status.kind, "waiting");
  await clock.advance(500 + 50);
  assert.equal(device.engine.status.kind, "ready");
});

test("reconnects after close codes 4000 to 4499, and stops after 4500 to 4999", async () => {
  for (const code of [1000, 1006, 1012, 4400, 4409, 4410, 4413, 4499]) {
    const { device } = await connected();
    device.gateway.cut(code);
    assert.equal(device.engine.status.kind, "waiting", `${code}`);
  }
  for (const code of [4500, 4501, 4503, 4999]) {
    const { clock, device } = await connected();
    device.gateway.cut(code, "why");
    await clock.advance(120_000);
    assert.deepEqual(device.engine.status, { kind: "stopped", code, reason: "why" });
    assert.equal(device.gateway.connections, 1, "no further attempt");
  }
});

test("reconnects 5 s after an unanswered heartbeat, but not earlier", async () => {
  const { clock, device } = await connected();
  device.gateway.silent = true;
  await clock.advance(HEARTBEAT_MS + RESPONSE_MS + PROBE_MS_MAX - 200);
  assert.equal(device.gateway.connections, 1);
  await clock.advance(800);
  assert.equal(device.gateway.connections, 2);
});

/** Sends a message to a silent gateway. Returns the seconds until the connection is given up, and reconnects. */
async function secondsToGiveUp(clock: FakeClock, device: Device): Promise<number> {
  const began = clock.now();
  device.gateway.silent = true;
  void device.engine.send(1, "anyone there?");
  while (device.engine.status.kind === "ready") await clock.advance(10);
  const seconds = Math.round((clock.now() - began) / 1_000);
  device.gateway.silent = false;
  await clock.advance(600);
  assert.equal(device.engine.status.kind, "ready");
  return seconds;
}

test("reconnects 5 s after an unanswered message, and sends it again", async () => {
  const { clock, device } = await connected();
  assert.equal(await secondsToGiveUp(clock, device), 5);
  assert.equal(device.shown(1).length, 1);
});

test("keeps the connection while a message waits, if the gateway answers pings", async () => {
  const { clock, device } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "pong" ? [{ frame, later_ms: PROBE_MS_MAX - 100 }] : []);
  void device.engine.send(1, "no quorum");
  await clock.advance(120_000);
  assert.equal(device.gateway.connections, 1);
});

test("waits longer after each timeout, up to 35 s, until a pong arrives promptly", async () => {
  const { clock, device } = await connected();
  for (const seconds of [5, 9, 17, 33]) assert.equal(await secondsToGiveUp(clock, device), seconds);
  assert.ok((await secondsToGiveUp(clock, device)) <= SILENCE_MS_MAX / 1_000);
  await clock.advance(HEARTBEAT_MS);
  assert.equal(await secondsToGiveUp(clock, device), 5);
});

test("settles on a link that delays every pong by 12 s", async () => {
  const { clock, device } = await connected();
  device.gateway.mangle = (frame) => [{ frame, later_ms: frame.t === "pong" ? 12_000 : 0 }];
  await clock.advance(600_000);
  assert.equal(device.gateway.connections, 3);
});

test("keeps the connection while any frames arrive, not only pongs", async () => {
  const { clock, device } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "pong" ? [] : [{ frame, later_ms: 0 }]);
  for (let n = 0; n < 50; n += 1) {
    await clock.advance(PROBE_MS_MAX);
    device.otherWrites(1);
  }
  assert.equal(device.gateway.connections, 1);
});

test("detects a dead socket right after a wake-up, and keeps a working one", async () => {
  const dead = await connected();
  dead.clock.sleep(3_600_000);
  dead.device.gateway.silent = true;
  dead.device.engine.probe();
  await dead.clock.advance(PROBE_MS_MAX + 600);
  assert.equal(dead.device.gateway.connections, 2);

  const alive = await connected();
  alive.device.engine.probe();
  await alive.clock.advance(PROBE_MS_MAX + 600);
  assert.equal(alive.device.gateway.connections, 1);
});

test("keeps the connection of a hidden page, whose timers run once a minute", async () => {
  const { clock, device } = await connected();
  for (let minute = 0; minute < 10; minute += 1) {
    clock.sleep(60_000);
    await clock.advance(PROBE_MS_MAX + 600);
  }
  assert.equal(device.gateway.connections, 1);
  device.gateway.silent = true;
  clock.sleep(60_000);
  await clock.advance(PROBE_MS_MAX + 600);
  assert.equal(device.gateway.connections, 2, "a dead connection is still noticed");
});

test("reconnects at once after a wake-up, in spite of the back-off", async () => {
  const { clock, device } = await connected();
  device.gateway.reachable = false;
  device.gateway.cut();
  await clock.advance(120_000);
  device.gateway.reachable = true;
  device.engine.probe();
  if (device.engine.status.kind === "waiting") device.engine.probe();
  await clock.advance(50);
  assert.equal(device.engine.status.kind, "ready");
});

test("gives up a gateway that accepts the socket but does not answer", async () => {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.gateway.silent = true;
  device.engine.start();
  await clock.advance(HANDSHAKE_MS_MAX + 600);
  assert.ok(device.gateway.connections >= 2);
});

test("connects in a browser that waits 21 s or 135 s for a silent address before it tries the next", async () => {
  for (const [waitMs, connections] of [[21_000, 2], [135_000, 3]] as const) {
    const clock = new FakeClock();
    const device = new Device(clock);
    device.gateway.mangle = (frame) => [{ frame, later_ms: frame.t === "hello" ? waitMs : 0 }];
    device.engine.start();
    await clock.advance(200_000);
    assert.equal(device.engine.status.kind, "ready");
    assert.equal(device.gateway.connections, connections);
  }
});

test("replaces a long attempt after a wake-up", async () => {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.gateway.silent = true;
  device.engine.start();
  await clock.advance(1_000);
  device.engine.probe();
  assert.equal(device.gateway.connections, 1, "a recent attempt goes on");
  await clock.advance(90_000);
  device.gateway.silent = false;
  device.engine.probe();
  await clock.advance(50);
  assert.equal(device.engine.status.kind, "ready");
});

test("stays connected after a bye until the announced time, then reconnects", async () => {
  const { clock, device } = await connected();
  device.gateway.push({ t: "bye", reason: "drain", after_ms: 3_000 });
  await clock.advance(2_900);
  assert.equal(device.gateway.connections, 1);
  device.otherWrites(1);
  await clock.advance(50);
  assert.equal(device.shown(1).length, 1, "still served");
  await clock.advance(200);
  assert.equal(device.gateway.connections, 2);
  assert.equal(device.engine.status.kind, "ready");
});

test("waits for the announced time even if the gateway closes the socket first", async () => {
  const { clock, device } = await connected();
  device.gateway.push({ t: "bye", reason: "drain", after_ms: 3_000 });
  await clock.advance(100);
  device.gateway.cut(4410, "drain");
  await clock.advance(2_500);
  assert.equal(device.gateway.connections, 1);
  await clock.advance(600);
  assert.equal(device.gateway.connections, 2);
});

test("ignores unknown frames, and reconnects after a malformed one", async () => {
  const { clock, device } = await connected();
  device.gateway.push({ t: "weather" } as never);
  await clock.advance(50);
  assert.equal(device.gateway.connections, 1);
  device.gateway.push("half a fra" as never);
  await clock.advance(600);
  assert.equal(device.gateway.connections, 2);
});

test("resumes with the highest slot and the last event of each room", async () => {
  const { clock, device } = await connected();
  device.otherWrites(1, 3);
  await clock.advance(50);
  device.gateway.cut();
  await clock.advance(600);
  const start = device.gateway.received.findLast((frame) => frame.t === "start");
  assert.deepEqual(start, {
    t: "start",
    useq: 0,
    min_slot: 3,
    rooms: { 1: 3 },
    changes: true,
    lazy: true,
    changes_since: 0,
  });
});

test("requires the slot of a loaded page from the next gateway", async () => {
  const { clock, device } = await connected();
  device.gateway.cut();
  device.otherWrites(1, 700);
  await clock.advance(600);
  device.cluster.slot = 5_000; // Messages in rooms that the user is not in.
  await device.engine.rooms.get(1)?.fillGap(1, "after");
  device.gateway.cut();
  await clock.advance(600);
  const start = device.gateway.received.findLast((frame) => frame.t === "start");
  assert.equal(start?.t === "start" && start.min_slot, 5_000);
});

test("stops if the gateway belongs to another cluster, or the session to another user", async () => {
  const { clock, device } = await connected();
  device.gateway.mangle = (frame) => [
    {
      frame: frame.t === "ready" ? { ...frame, user: { ...frame.user, id: 99, name: "Eve" } } : frame,
      later_ms: 0,
    },
  ];
  device.gateway.cut();
  await clock.advance(600);
  assert.equal(device.account_changes, 1);
  assert.equal(device.engine.status.kind, "stopped");

  const other = await connected();
  other.device.gateway.mangle = (frame) => [
    { frame: frame.t === "hello" ? { ...frame, cluster: "elsewhere" } : frame, later_ms: 0 },
  ];
  other.device.gateway.cut();
  await other.clock.advance(600);
  assert.equal(other.device.account_changes, 1);
});
