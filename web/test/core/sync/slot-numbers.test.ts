// The page asks for slot numbers only while it shows them, and only a gateway that knows the frame.

import assert from "node:assert/strict";
import test from "node:test";

import type { Cluster, Replica } from "../../../src/generated/api.ts";
import { SlotNumbers } from "../../../src/core/sync/slot-numbers.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";

function stateWith(replica: Partial<Replica>): Cluster {
  const replicas: Replica[] = [{ node: 1, name: "r1", role: "leader", suspected: false, ...replica }];
  const rest = { shard: 0, quorum: true, voters: 1, up: 1, epoch: 1, membership: true, demo: false };
  return { cluster: "test", gateway: "test", replicas, may_fail: 0, read_only: false, ...rest };
}

async function opened() {
  const clock = new FakeClock();
  const device = new Device(clock);
  device.engine.start();
  await clock.advance(100);
  const asked = async () => {
    await clock.advance(100);
    return device.gateway.received.flatMap((frame) => (frame.t === "slots" ? [frame.on] : []));
  };
  return { clock, device, numbers: new SlotNumbers(device.engine), asked };
}

test("switches the numbers on when they are missing, and off at the end", async () => {
  const { numbers, asked } = await opened();
  numbers.received(stateWith({}));
  numbers.received(stateWith({ decided: 7 }));
  numbers.close();
  assert.deepEqual(await asked(), [true, false]);
});

test("sends nothing to a gateway that always has the numbers", async () => {
  const { numbers, asked } = await opened();
  for (const state of [undefined, stateWith({ decided: 7 }), stateWith({ role: "unreachable" })])
    numbers.received(state);
  numbers.close();
  assert.deepEqual(await asked(), []);
});

test("does not switch off on a later connection, which may lead to an older gateway", async () => {
  const { clock, device, numbers, asked } = await opened();
  numbers.received(stateWith({}));
  assert.deepEqual(await asked(), [true]);
  device.gateway.cut();
  await clock.advance(10_000);
  assert.equal(device.engine.status.kind, "ready");
  numbers.close();
  assert.deepEqual(await asked(), [true]);
});
