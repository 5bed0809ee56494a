import assert from "node:assert/strict";
import { test } from "node:test";

import { Throttle } from "../../../src/core/clock/throttle.ts";
import { FakeClock } from "../../fakes/clock.ts";

function throttled(intervalMs: number) {
  const clock = new FakeClock();
  const start = clock.now();
  const runs: number[] = [];
  const update = () => runs.push(clock.now() - start);
  return { clock, runs, throttle: new Throttle(clock, () => intervalMs, update) };
}

test("runs the first request at once, and a burst once at the end of the interval", async () => {
  const { clock, runs, throttle } = throttled(1_000);
  for (let n = 0; n < 100; n += 1) throttle.request();
  await clock.advance(5_000);
  throttle.request(16);
  await clock.advance(5_000);
  assert.deepEqual(runs, [0, 1_000, 5_016]);
});

test("without an interval, runs every request at once", () => {
  const { runs, throttle } = throttled(0);
  throttle.request();
  throttle.request();
  assert.deepEqual(runs, [0, 0]);
});

test("flushes or cancels only an update that is waiting", async () => {
  const { clock, runs, throttle } = throttled(1_000);
  throttle.flush();
  throttle.request(16);
  throttle.flush();
  throttle.request();
  throttle.cancel();
  await clock.advance(5_000);
  assert.deepEqual(runs, [0]);
});

test("waits no longer than the interval after the clock was set back", async () => {
  const { clock, runs, throttle } = throttled(1_000);
  throttle.request();
  clock.sleep(-60_000);
  throttle.request();
  await clock.advance(1_000);
  assert.equal(runs.length, 2);
});
