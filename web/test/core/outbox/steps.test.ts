// The recorded way of a message through the real engine, and the end of a message that is withdrawn.

import assert from "node:assert/strict";
import test from "node:test";

import { RECORDED_MESSAGES_MAX, StepLog } from "../../../src/core/outbox/steps.ts";
import { wayOf } from "../../../src/features/message-details/way.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";
import { fakeLocalStorage } from "../../fakes/local-storage.ts";

const FILE = { cid: "film", name: "film.mov", size: 9 };

async function setUp() {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.startIn(1);
  await clock.advance(100);
  const send = async (body: string, files = [] as (typeof FILE)[]) => {
    await device.engine.send(1, body, undefined, files);
    return device.engine.outbox.entries.at(-1)?.stored.cid ?? "";
  };
  const way = (cid: string) => wayOf(device.steps.of(cid) ?? assert.fail("nothing is recorded"));
  const names = (cid: string) =>
    way(cid)
      .map(({ step, attempt }) => `${step}${attempt ?? ""}`)
      .join(" ");
  return { clock, device, send, way, names };
}

test("records the wait for a connection across a reload", async () => {
  const { clock, device, send, way, names } = await setUp();
  device.gateway.reachable = false;
  device.gateway.cut();
  await clock.advance(100);
  const writtenMs = clock.now();
  const cid = await send("during the outage");
  await clock.advance(60_000);
  device.gateway.reachable = true;
  device.reload();
  await clock.advance(1_000);
  assert.equal(names(cid), "written offline sent proposed chosen applied shown");
  const [written, offline, sent] = way(cid).map(({ atMs }) => atMs ?? Number.NaN);
  assert.deepEqual([written, offline], [writtenMs, writtenMs]);
  assert.ok(Number(sent) >= writtenMs + 60_000);
});

test("records the wait for a majority and the number of attempts", async () => {
  const { clock, device, send, names } = await setUp();
  device.gateway.silent = true;
  const cid = await send("without a majority");
  await clock.advance(50);
  device.gateway.silent = false;
  device.gateway.push({
    t: "err",
    ref: cid,
    code: "no_quorum",
    reason: "no_quorum",
    message: "",
    temporary: true,
    retry_ms: 500,
  });
  await clock.advance(1_000);
  assert.equal(names(cid), "written sent no_quorum sent2 proposed chosen applied shown");
});

test("gives no time to a step whose report was lost or late", () => {
  const way = wayOf({ written: [1, 1, 1], sent: [2, 2, 1], chosen: [9, 9, 1], applied: [5, 5, 1] });
  const times = Object.fromEntries(way.map(({ step, atMs }) => [step, atMs]));
  assert.deepEqual(Object.keys(times), ["written", "sent", "proposed", "chosen", "applied", "shown"]);
  assert.deepEqual(Object.values(times), [1, 2, undefined, undefined, 5, undefined]);
});

test("keeps only the latest messages, and nothing of other requests", () => {
  const storage = fakeLocalStorage();
  storage.setItem("draft", "stays");
  const log = new StepLog(storage, "steps.");
  for (let n = 1_000; n < 1_500; n += 1) log.record(`${n}`, "written", n);
  log.record("reaction", "chosen", 1);
  assert.equal(Object.keys(storage).length, RECORDED_MESSAGES_MAX + 1);
  assert.deepEqual([log.of("1299"), log.of("1300")], [undefined, { written: [1_300, 1_300, 1] }]);
});

test("never sends a withdrawn message, and then sends the later ones", async () => {
  const { clock, device, send } = await setUp();
  device.hasUploaded = false;
  const cid = await send("the film", [FILE]);
  await send("later");
  await clock.advance(100);
  assert.deepEqual(device.shown(1), []);
  assert.ok(device.engine.outbox.withdraw(cid));
  await clock.advance(100);
  device.hasUploaded = true;
  device.reload();
  await clock.advance(1_000);
  assert.deepEqual(device.shown(1), ["later"]);
});

test("refuses to withdraw a message that may be committed, also after a reload", async () => {
  const { clock, device, send } = await setUp();
  device.gateway.silent = true;
  const cid = await send("the film", [FILE]);
  await clock.advance(100);
  // A new page checks its uploads again, so they look unfinished.
  device.hasUploaded = false;
  device.reload();
  await clock.advance(100);
  assert.ok(device.engine.outbox.has(cid));
  assert.equal(device.engine.outbox.withdraw(cid), false);
});
