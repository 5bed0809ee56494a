// The page asks for slot numbers only while it shows them.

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
  return { numbers: new SlotNumbers(device.engine), asked };
}

test("switches the numbers on when they are missing, and off at the end", async () => {
  const { numbers, asked } = await opened();
  numbers.received(stateWith({}));
  numbers.received(stateWith({ decided: 7 }));
  numbers.close();
  assert.deepEqual(await asked(), [true, false]);
});

test("does not ask for numbers that it has, or that an unreachable replica cannot report", async () => {
  const { numbers, asked } = await opened();
  for (const state of [undefined, stateWith({ decided: 7 }), stateWith({ role: "unreachable" })])
    numbers.received(state);
  assert.deepEqual(await asked(), []);
});
