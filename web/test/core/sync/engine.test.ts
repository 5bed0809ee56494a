// One test for each way in which events and answers can go wrong. random-schedules.test.ts combines
// them. C2 to C7 are the claims of docs/consensus.md.

import assert from "node:assert/strict";
import test from "node:test";

import type { ServerFrame } from "../../../src/generated/api.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device, ME } from "../../fakes/device.ts";
import type { Arrival } from "../../fakes/gateway.ts";
import { Invariants } from "./invariants.ts";

async function connected(
  rooms = [1],
): Promise<{ clock: FakeClock; device: Device; invariants: Invariants }> {
  const clock = new FakeClock();
  const device = new Device(clock, 1, rooms);
  device.startIn(1);
  await clock.advance(100);
  return { clock, device, invariants: new Invariants(device) };
}

const once = (frame: ServerFrame): Arrival[] => [{ frame, later_ms: 0 }];

function progress(device: Device): string[] {
  return device.engine.outbox.entries.map((entry) => entry.progress);
}

function own(device: Device, room = 1): string[] {
  return device.cluster
    .events(room)
    .flatMap((event) =>
      event.kind === "message" && event.author.id === ME.id ? [event.body] : [],
    );
}

test("C3: loads a lost event before it shows later ones", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ev" && frame.ev.seq === 2 ? [] : once(frame));
  device.http_down = true;
  device.otherWrites(1, 4);
  await clock.advance(50);
  assert.equal(device.shown(1).length, 1, "3 and 4 wait for 2");
  device.http_down = false;
  await clock.advance(2_000);
  assert.equal(device.shown(1).length, 4);
  invariants.check();
});

test("C3: shows repeated and reordered events once and in order", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) =>
    frame.t === "ev"
      ? [
          { frame, later_ms: 60 - frame.ev.seq * 10 },
          { frame, later_ms: 70 },
        ]
      : once(frame);
  device.otherWrites(1, 5);
  await clock.advance(500);
  assert.equal(device.engine.rooms.get(1)?.log.last, 5);
  assert.equal(device.shown(1).length, 5);
  invariants.check();
});

test("C3: shows a gap after a long absence, and loads it from both ends", async () => {
  const { clock, device, invariants } = await connected();
  device.otherWrites(1, 2);
  await clock.advance(50);
  device.gateway.cut();
  device.otherWrites(1, 700);
  await clock.advance(600);
  const room = device.engine.rooms.get(1);
  const shape = () => room?.log.pieces.map((piece) => [piece.kind, piece.from, piece.to]);
  // Earlier messages may have been edited or deleted in the gap, so they are unloaded, too.
  assert.deepEqual(shape(), [
    ["gap", 1, 652],
    ["loaded", 653, 702],
  ]);
  await room?.fillGap(652, "before");
  assert.deepEqual(shape(), [
    ["gap", 1, 552],
    ["loaded", 553, 702],
  ]);
  await room?.fillGap(1, "after");
  assert.deepEqual(shape(), [
    ["loaded", 1, 100],
    ["gap", 101, 552],
    ["loaded", 553, 702],
  ]);
  assert.equal(await room?.loadAround(300), true);
  assert.deepEqual(shape(), [
    ["loaded", 1, 100],
    ["gap", 101, 250],
    ["loaded", 251, 350],
    ["gap", 351, 552],
    ["loaded", 553, 702],
  ]);
  assert.equal(await room?.loadAround(703), false, "after the head");
  invariants.check();
  assert.deepEqual(device.caught_up, [700], "events in the gap count as missed");
});

test("keeps a gap that could not be loaded", async () => {
  const { device, clock } = await connected();
  device.otherWrites(1, 100);
  await clock.advance(50);
  device.reload();
  await clock.advance(100);
  device.http_down = true;
  await assert.rejects(device.engine.rooms.get(1)?.fillGap(1, "before") ?? Promise.resolve());
  assert.equal(device.shown(1)[0], null);
  assert.equal(device.engine.rooms.get(1)?.filling.size, 0);
});

test("counts missed messages after a reconnect, without those of this device", async () => {
  const { clock, device, invariants } = await connected([1, 2]);
  device.otherWrites(2, 1);
  await clock.advance(50);
  device.gateway.reachable = false;
  device.gateway.cut();
  await device.engine.send(1, "written offline");
  device.otherWrites(1, 40);
  device.otherWrites(2, 1);
  device.gateway.reachable = true;
  await clock.advance(5_000);
  assert.deepEqual(device.caught_up, [41]);
  assert.deepEqual(own(device), ["written offline"]);
  invariants.check();
});

test("after lag, loads the missing events, resumes and is live again", async () => {
  const { clock, device, invariants } = await connected([1, 2]);
  device.otherWrites(1, 2);
  device.gateway.lag();
  device.otherWrites(1, 1);
  await clock.advance(100);
  const resume = device.gateway.received.find((frame) => frame.t === "resume");
  assert.deepEqual(resume, { t: "resume", rooms: { 1: 3 } });
  device.otherWrites(2, 3);
  await clock.advance(100);
  assert.equal(device.shown(1).length, 3);
  assert.equal(device.shown(2).length, 3);
  assert.equal(device.gateway.connections, 1);
  invariants.check();
});

function removeFromRoom(device: Device, room: number): void {
  device.cluster.rooms.delete(room);
  device.gateway.push({ t: "uev", useq: ++device.cluster.user_seq, left: room });
}

test("finishes catching up when the user is removed from a room during its replay", async () => {
  const { clock, device } = await connected([1, 2]);
  device.gateway.mangle = (frame) => (frame.t === "live" && frame.room === 2 ? [] : once(frame));
  device.gateway.cut();
  device.otherWrites(1, 3);
  await clock.advance(5_000);
  assert.deepEqual(device.caught_up, []);
  removeFromRoom(device, 2);
  await clock.advance(100);
  assert.deepEqual(device.caught_up, [3]);
});

test("after lag, resumes without a room that the user was removed from, and stops loading it", async () => {
  const { clock, device } = await connected([1, 2]);
  device.http_down = true;
  device.otherWrites(2, 2);
  device.gateway.lag();
  await clock.advance(100);
  removeFromRoom(device, 2);
  device.otherWrites(1, 1);
  await clock.advance(100);
  assert.equal(device.shown(1).length, 1);
  const requests = device.historyRequests;
  assert.ok(requests > 0);
  await clock.advance(60_000);
  assert.equal(device.historyRequests, requests);
  assert.equal(device.gateway.connections, 1);
});

test("after lag, resumes once even if the user has no room left", async () => {
  const { clock, device } = await connected();
  removeFromRoom(device, 1);
  device.gateway.lag();
  await clock.advance(100);
  assert.deepEqual(device.gateway.received.filter(({ t }) => t === "resume"), [{ t: "resume", rooms: {} }]);
});

for (const when of ["online", "offline"]) {
  test(`drops an acknowledged message from the outbox when its room is removed ${when}`, async () => {
    const { clock, device } = await connected([1, 2]);
    device.gateway.mangle = (frame) => (frame.t === "ev" ? [] : once(frame));
    await device.engine.send(2, "mine");
    await clock.advance(50);
    assert.deepEqual(progress(device), ["chosen"]);
    if (when === "offline") device.gateway.cut();
    removeFromRoom(device, 2);
    await clock.advance(5_000);
    assert.deepEqual(progress(device), []);
  });
}

test("repeats a message whose ack was lost by lag", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ack" || frame.t === "ev" ? [] : once(frame));
  await device.engine.send(1, "hello");
  await clock.advance(30);
  device.gateway.mangle = once;
  device.gateway.lag();
  await clock.advance(200);
  assert.deepEqual(own(device), ["hello"]);
  assert.deepEqual(progress(device), []);
  invariants.check();
});

test("C6: does not show an acknowledged message as sent before its event arrives", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ev" ? [{ frame, later_ms: 100 }] : once(frame));
  device.otherWrites(1);
  await device.engine.send(1, "mine");
  await clock.advance(50);
  assert.deepEqual(progress(device), ["chosen"]);
  assert.deepEqual(device.storage.rows, [], "an acknowledged message is not stored any longer");
  assert.equal(device.engine.outbox.unsent, 0);
  await clock.advance(200);
  assert.deepEqual(device.shown(1), ["from the other", "mine"]);
  assert.deepEqual(progress(device), []);
  invariants.check();
});

test("removes a message from the outbox when its event arrives before the ack", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ack" ? [{ frame, later_ms: 100 }] : once(frame));
  await device.engine.send(1, "mine");
  await clock.advance(50);
  assert.deepEqual(device.shown(1), ["mine"]);
  assert.deepEqual(progress(device), []);
  await clock.advance(200);
  assert.deepEqual(device.shown(1), ["mine"]);
  invariants.check();
});

test("removes an acknowledged message from the outbox when its event is in a gap", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ev" ? [] : once(frame));
  await device.engine.send(1, "mine");
  await clock.advance(50);
  assert.deepEqual(progress(device), ["chosen"]);
  device.gateway.mangle = once;
  device.gateway.cut();
  device.otherWrites(1, 600);
  await clock.advance(600);
  assert.equal(device.shown(1)[0], null, "its event is in the gap");
  assert.deepEqual(progress(device), []);
  invariants.check();
});

test("C2: repeats a message without an ack with the same cid, and it takes effect once", async () => {
  const { clock, device, invariants } = await connected();
  device.gateway.mangle = (frame) => (frame.t === "ack" || frame.t === "ev" ? [] : once(frame));
  await device.engine.send(1, "mine");
  await clock.advance(9_000);
  assert.deepEqual(progress(device), ["proposed"], "still sending, not failed");
  device.gateway.mangle = once;
  await clock.advance(2_000);
  const sends = device.gateway.received.filter((frame) => frame.t === "send");
  assert.equal(sends.length, 2);
  assert.equal(new Set(sends.map((frame) => frame.cid)).size, 1);
  assert.deepEqual(own(device), ["mine"]);
  device.otherWrites(1);
  await clock.advance(1_000);
  assert.deepEqual(progress(device), []);
  invariants.check();
});

test("C2: repeats a message with the same cid after a lost connection and a reload", async () => {
  const { clock, device, invariants } = await connected();
  await device.engine.send(1, "mine");
  await clock.advance(6);
  device.gateway.cut();
  device.reload();
  await clock.advance(2_000);
  assert.deepEqual(own(device), ["mine"]);
  assert.deepEqual(device.shown(1), ["mine"]);
  assert.deepEqual(device.storage.rows, []);
  invariants.check();
});

test("sends one message per room at a time, in order", async () => {
  const { clock, device } = await connected([1, 2]);
  for (const body of ["a", "b", "c"]) await device.engine.send(1, body);
  await device.engine.send(2, "z");
  await clock.advance(6);
  const sends = () =>
    device.gateway.received.flatMap((frame) => (frame.t === "send" ? [frame.body] : []));
  assert.deepEqual(sends(), ["a", "z"]);
  await clock.advance(200);
  assert.deepEqual(own(device, 1), ["a", "b", "c"]);
  assert.deepEqual(own(device, 2), ["z"]);
});

test("sends later messages after a permanent error, and retries with a new cid", async () => {
  const { clock, device } = await connected();
  await device.engine.send(1, "refuse me");
  await device.engine.send(1, "take me");
  await clock.advance(200);
  assert.deepEqual(progress(device), ["failed"]);
  assert.deepEqual(own(device), ["take me"]);
  const cid = device.engine.outbox.entries[0]?.stored.cid ?? "";
  assert.deepEqual(
    device.storage.rows.map((row) => row.failure?.code),
    ["not_member"],
    "the error is stored",
  );
  device.reload();
  await clock.advance(200);
  assert.deepEqual(progress(device), ["failed"]);
  await device.engine.outbox.retry(cid);
  await clock.advance(200);
  const sent = device.gateway.received.flatMap((frame) =>
    frame.t === "send" && frame.body === "refuse me" ? [frame.cid] : [],
  );
  // The state machine repeats its answer to the first cid.
  assert.equal(sent.length, 2);
  assert.equal(sent[0], cid);
  assert.notEqual(sent[1], cid);
  assert.deepEqual(
    device.storage.rows.map((row) => row.cid),
    [sent[1]],
    "the refused message is deleted",
  );
  device.engine.outbox.dismiss(sent[1] ?? "");
  await clock.advance(10);
  assert.deepEqual(device.storage.rows, []);
});

test("C7: keeps messages without a quorum, and sends them in order when it is restored", async () => {
  const { clock, device, invariants } = await connected();
  device.cluster.quorum = false;
  device.gateway.announce();
  for (const body of ["a", "b", "c"]) await device.engine.send(1, body);
  await clock.advance(120_000);
  assert.deepEqual(progress(device), ["queued", "queued", "queued"]);
  assert.equal(device.engine.outbox.unsent, 3);
  assert.equal(device.engine.cluster?.quorum, false);
  assert.deepEqual(own(device), []);
  device.cluster.quorum = true;
  device.gateway.announce();
  await clock.advance(200);
  assert.deepEqual(own(device), ["a", "b", "c"]);
  assert.deepEqual(progress(device), []);
  invariants.check();
});

test("waits for retry_ms after rate_limited", async () => {
  const { clock, device } = await connected();
  let refusals = 1;
  device.gateway.mangle = (frame) => {
    if (frame.t !== "ack" || refusals === 0) return once(frame);
    refusals -= 1;
    return once({
      t: "err",
      ref: frame.cid,
      code: "rate_limited",
      reason: "rate_limited",
      message: "",
      temporary: true,
      retry_ms: 3_000,
    });
  };
  device.gateway.mangle = ((inner) => (frame: ServerFrame) =>
    frame.t === "ev" ? [] : inner(frame))(device.gateway.mangle);
  await device.engine.send(1, "mine");
  await clock.advance(2_900);
  assert.equal(device.gateway.received.filter((frame) => frame.t === "send").length, 1);
  // Jitter adds up to half of the delay.
  await clock.advance(200 + 1_500);
  assert.equal(device.gateway.received.filter((frame) => frame.t === "send").length, 2);
});

test("sends a message from memory if the device cannot store it, and says so", async () => {
  const { clock, device } = await connected();
  device.storage.is_full = true;
  device.gateway.cut();
  assert.equal(await device.engine.send(1, "mine"), false);
  assert.deepEqual(device.engine.outbox.entries.map((entry) => entry.is_stored), [false]);
  await clock.advance(2_000);
  assert.deepEqual(device.shown(1), ["mine"]);
  device.storage.is_full = false;
  assert.equal(await device.engine.send(1, "again"), true);
});

test("repeats a request with the same cid after a reconnect", async () => {
  const { clock, device } = await connected();
  const joined = device.engine.joinRoom(1);
  device.gateway.cut();
  await clock.advance(2_000);
  assert.equal(await joined, 1);
  const cids = device.gateway.received.flatMap((frame) => (frame.t === "join" ? [frame.cid] : []));
  assert.equal(new Set(cids).size, 1);
});

test("counts a new member once, also after a reconnect", async () => {
  const { clock, device } = await connected();
  const members = () => device.engine.rooms.get(1)?.members;
  const author = { id: 9, name: "Cai" };
  const ev = { seq: 1, slot: 1, ts: 0, author, kind: "joined" as const };
  device.cluster.events(1).push(ev);
  device.gateway.push({ t: "ev", room: 1, ev });
  device.gateway.push({ t: "ev", room: 1, ev });
  await clock.advance(50);
  assert.equal(members(), 3);
  device.gateway.cut();
  await clock.advance(600);
  assert.equal(members(), 2, "`ready` already includes the replayed events");
});

test("drops all rooms when the cluster was restored from a backup", async () => {
  const { clock, device } = await connected();
  device.otherWrites(1, 5);
  await clock.advance(50);
  device.cluster.events(1).splice(3);
  device.cluster.restore_generation = 2;
  device.gateway.cut();
  await clock.advance(1_000);
  assert.equal(device.shown(1).length, 3);
  assert.equal(device.engine.rooms.get(1)?.log.last, 3);
});
