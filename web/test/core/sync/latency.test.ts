// Only messages that were sent exactly once have a latency.

import assert from "node:assert/strict";
import test from "node:test";

import { Latency, percentile } from "../../../src/core/sync/latency.ts";

test("measures the time from sending to the ack", () => {
  const latency = new Latency();
  latency.sent("a", 100);
  latency.acknowledged("a", false, 105);
  assert.deepEqual(latency.commits_ms, [5]);
});

test("ignores messages that were repeated, deduplicated or refused", () => {
  const latency = new Latency();
  latency.sent("twice", 0);
  latency.sent("twice", 1_000);
  latency.acknowledged("twice", false, 1_001);
  latency.sent("dup", 0);
  latency.acknowledged("dup", true, 1);
  latency.sent("refused", 0);
  latency.forget("refused");
  latency.acknowledged("unknown", false, 1);
  assert.deepEqual(latency.commits_ms, []);
});

test("ignores a message after its third attempt", () => {
  const latency = new Latency();
  for (const now of [0, 1_000, 2_000]) latency.sent("a", now);
  latency.acknowledged("a", false, 2_001);
  assert.deepEqual(latency.commits_ms, []);
});

test("keeps only the latest messages", () => {
  const latency = new Latency();
  for (let n = 0; n < 500; n += 1) {
    latency.sent(`c${n}`, n);
    latency.acknowledged(`c${n}`, false, 2 * n);
  }
  assert.equal(latency.commits_ms.length, 200);
  assert.equal(latency.commits_ms[0], 300);
});

test("computes percentiles by the nearest rank", () => {
  const values = Array.from({ length: 100 }, (_, n) => 100 - n);
  assert.equal(percentile(values, 0.5), 50);
  assert.equal(percentile(values, 0.99), 99);
  assert.equal(percentile([3], 0.99), 3);
  assert.equal(percentile([], 0.5), undefined);
});
