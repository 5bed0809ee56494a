// The gateway holds read markers back for seconds. No other request of the page waits for that.

import assert from "node:assert/strict";
import test from "node:test";

import { ThreadMarkers } from "../../../src/core/sync/thread-markers.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device, ME } from "../../fakes/device.ts";

const ROOM = 1;

/** The gateway answers a marker that moves forward only when it is repeated. */
async function connected() {
  const clock = new FakeClock();
  const device = new Device(clock);
  const { cluster, engine, gateway } = device;
  const markers = new ThreadMarkers({
    random: () => 0,
    clock,
    ownId: ME.id,
    engine,
    loadCounts: async () => cluster.joined(),
    changed: () => {},
  });
  engine.start();
  await clock.advance(100);
  device.otherWrites(ROOM, 5);
  await clock.advance(100);
  const requests = () => gateway.received.flatMap((frame) => ("cid" in frame ? [frame] : []));
  gateway.mangle = (frame) => {
    const [first, repeated] = requests().filter(({ cid }) => frame.t === "done" && cid === frame.cid);
    const isHeld = (first?.t === "read" || first?.t === "read_thread") && !first.unread && !repeated;
    return isHeld ? [] : [{ frame, later_ms: 0 }];
  };
  const sent = async () => {
    await clock.advance(100);
    const unique = new Map(requests().map((frame) => [frame.cid, frame]));
    return [...unique.values()].map((frame) => ("unread" in frame ? "unread" : frame.t));
  };
  return { engine, markers, sent, received: requests };
}

test("marks a room as unread behind a held marker", async () => {
  const { engine, sent } = await connected();
  engine.reads.markRead(ROOM, 5);
  assert.deepEqual(await sent(), ["read"]);
  engine.reads.markUnread(ROOM, 2);
  assert.deepEqual(await sent(), ["read", "unread"]);
});

test("sends the newest marker when the page closes, although the one before is held", async () => {
  const { engine, sent } = await connected();
  engine.reads.markRead(ROOM, 4);
  engine.reads.markRead(ROOM, 5);
  assert.deepEqual(await sent(), ["read"]);
  engine.reads.flush();
  assert.deepEqual(await sent(), ["read", "read"]);
});

test("delays no request of a room or a thread behind the held marker of that thread", async () => {
  const { engine, markers, sent } = await connected();
  markers.markRead(ROOM, 1, 5);
  void engine.pin(ROOM, 1, true);
  assert.deepEqual(await sent(), ["read_thread", "pin"]);
  void markers.markUnread(ROOM, 1, 2);
  assert.deepEqual(await sent(), ["read_thread", "pin", "unread"]);
});

test("sends the newest marker of a thread when the page closes, although the one before is held", async () => {
  const { markers, sent, received } = await connected();
  markers.markRead(ROOM, 1, 4);
  markers.markRead(ROOM, 1, 5);
  assert.deepEqual(await sent(), ["read_thread"]);
  markers.flush();
  await sent();
  // Not by repeating the first one: a closed page does not get its answer.
  assert.deepEqual(
    received().map((frame) => "seq" in frame && frame.seq),
    [4, 5],
  );
});
