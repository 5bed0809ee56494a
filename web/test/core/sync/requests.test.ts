// A cancelled request is never sent, and the view knows the pending ones.

import assert from "node:assert/strict";
import test from "node:test";

import { RequestCancelled } from "../../../src/core/sync/requests.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";

async function connected(): Promise<{ clock: FakeClock; device: Device }> {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.engine.start();
  await clock.advance(100);
  device.otherWrites(1, 3);
  await clock.advance(100);
  return { clock, device };
}

function received(device: Device): string[] {
  return device.gateway.received.flatMap((frame) => ("cid" in frame ? [frame.t] : []));
}

test("never sends requests that were cancelled while offline", async () => {
  const { clock, device } = await connected();
  const { engine, gateway } = device;
  gateway.reachable = false;
  gateway.cut();
  const cancelled = [
    engine.edit(1, 1, "given up"),
    engine.deleteMessage(1, 2),
    engine.react(1, 2, "👍", true),
    engine.pin(1, 2, true),
    engine.renameRoom(1, "given-up"),
  ].map((request) => assert.rejects(request, RequestCancelled));
  const kept = engine.pin(1, 3, true);
  await clock.advance(1_500);
  assert.equal(engine.requests.pending.length, 6);
  engine.requests.cancel((frame) => !("seq" in frame && frame.seq === 3));
  await Promise.all(cancelled);
  assert.deepEqual(engine.requests.pending.map((frame) => frame.t), ["pin"]);
  gateway.reachable = true;
  await clock.advance(60_000);
  await kept;
  assert.deepEqual(received(device), ["pin"]);
  assert.deepEqual(engine.requests.pending, []);
});

test("does not show requests that are answered within a second as pending", async () => {
  const { clock, device } = await connected();
  const done = device.engine.pin(1, 1, true);
  assert.deepEqual(device.engine.requests.pending, []);
  await clock.advance(100);
  await done;
  await clock.advance(5_000);
  assert.deepEqual(device.engine.requests.pending, []);
});

test("leaves no request in the socket when the device goes offline", async () => {
  const { clock, device } = await connected();
  const { engine, gateway } = device;
  gateway.reachable = false;
  engine.interrupt();
  assert.equal(engine.status.kind, "waiting");
  const edit = assert.rejects(engine.edit(1, 1, "given up"), RequestCancelled);
  await clock.advance(3_000);
  engine.requests.cancel(() => true);
  await edit;
  gateway.reachable = true;
  engine.probe();
  await clock.advance(60_000);
  assert.equal(engine.status.kind, "ready");
  assert.deepEqual(received(device), []);
});

test("drops changes of messages when the cluster was restored from a backup", async () => {
  const { clock, device } = await connected();
  const { engine, gateway, cluster } = device;
  gateway.reachable = false;
  gateway.cut();
  const edit = assert.rejects(engine.edit(1, 3, "of a lost message"), { code: "not_found" });
  cluster.events(1).splice(2);
  cluster.restore_generation = 2;
  gateway.reachable = true;
  await clock.advance(60_000);
  await edit;
  assert.deepEqual(received(device), []);
});

/** The contents of the changes that the gateway received, without repetitions. */
function changes(device: Device): string[] {
  const frames = device.gateway.received.flatMap((frame) => {
    if (!("cid" in frame)) return [];
    const what = "body" in frame ? frame.body : "emoji" in frame ? frame.emoji : "";
    return [`${frame.cid} ${frame.t} ${what}`.trim()];
  });
  return [...new Set(frames)].map((frame) => frame.slice(frame.indexOf(" ") + 1));
}

test("sends changes that were made offline once and in order after a reload", async () => {
  const { clock, device } = await connected();
  const { gateway } = device;
  gateway.reachable = false;
  gateway.cut();
  for (const request of [
    device.engine.edit(1, 1, "corrected"),
    device.engine.react(1, 2, "👍", true),
    device.engine.deleteMessage(1, 3),
  ])
    request.catch(() => {});
  await clock.advance(1_500);
  assert.equal(device.engine.requests.has_unstored, false);
  device.reload();
  await clock.advance(2_000);
  assert.deepEqual(device.engine.requests.pending.map((frame) => frame.t), ["edit", "react", "delete"]);
  device.reload();
  gateway.reachable = true;
  await clock.advance(60_000);
  assert.deepEqual(changes(device), ["edit corrected", "react 👍", "delete"]);
  assert.deepEqual(device.restored, [["edit", undefined], ["react", undefined], ["delete", undefined]]);
  assert.deepEqual(device.request_storage.rows, []);
});

test("does not send a change that was cancelled before a reload", async () => {
  const { clock, device } = await connected();
  device.gateway.reachable = false;
  device.gateway.cut();
  const edit = assert.rejects(device.engine.edit(1, 1, "given up"), RequestCancelled);
  await clock.advance(1_500);
  device.engine.requests.cancel(() => true);
  await edit;
  device.reload();
  device.gateway.reachable = true;
  await clock.advance(60_000);
  assert.deepEqual(changes(device), []);
});

test("reports a restored change whose message was lost with a backup", async () => {
  const { clock, device } = await connected();
  const { gateway, cluster } = device;
  gateway.reachable = false;
  gateway.cut();
  device.engine.edit(1, 3, "of a lost message").catch(() => {});
  await clock.advance(1_500);
  device.reload();
  // The next message of the restored cluster has the number of the lost one.
  cluster.events(1).splice(2);
  cluster.restore_generation = 2;
  device.otherWrites(1);
  gateway.reachable = true;
  await clock.advance(60_000);
  assert.deepEqual(changes(device), []);
  assert.deepEqual(device.restored, [["edit", "not_found"]]);
});

test("reports that the device could not store a change", async () => {
  const { clock, device } = await connected();
  device.request_storage.is_full = true;
  device.gateway.reachable = false;
  device.gateway.cut();
  device.engine.pin(1, 1, true).catch(() => {});
  await clock.advance(1_500);
  assert.equal(device.engine.requests.has_unstored, true);
});

test("makes the changes of one room one after the other", async () => {
  const { clock, device } = await connected();
  const { engine, gateway } = device;
  // No answer arrives.
  gateway.mangle = (frame) => (frame.t === "done" ? [] : [{ frame, later_ms: 0 }]);
  for (const name of ["first", "second"]) engine.renameRoom(1, name).catch(() => {});
  engine.leaveRoom(2).catch(() => {});
  await clock.advance(100);
  const sent = gateway.received.flatMap((frame) => ("name" in frame ? [frame.name] : []));
  assert.deepEqual(sent, ["first"]);
});

test("sends after signing in again what was written before, without a reload", async () => {
  const { clock, device } = await connected();
  device.gateway.reachable = false;
  device.gateway.cut();
  await device.engine.send(1, "before");
  device.engine.edit(1, 1, "corrected").catch(() => {});
  await clock.advance(1_500);
  device.signInAgain();
  device.gateway.reachable = true;
  await clock.advance(60_000);
  assert.deepEqual(changes(device).sort(), ["edit corrected", "send before"]);
  assert.deepEqual(device.storage.rows, []);
});
