import assert from "node:assert/strict";
import { test } from "node:test";

import { lastPause } from "../../../src/features/cluster/last-pause.ts";
import { stateOf } from "../../../src/features/cluster/summary.ts";
import type { Cluster } from "../../../src/generated/api.ts";

function stateWith(changes: Partial<Cluster>) {
  return stateOf({ quorum: true, voters: 3, up: 3, may_fail: 1, ...changes } as Cluster);
}

test("messages count as safe only while the cluster can lose as many servers as it should", () => {
  assert.equal(stateWith({}), "good");
  assert.equal(stateWith({ voters: 1, up: 1, may_fail: 0 }), "good");
  assert.equal(stateWith({ may_fail: 0 }), "degraded");
  assert.equal(stateWith({ voters: 5, up: 5, may_fail: 1 }), "degraded");
  assert.equal(stateWith({ read_only: true, may_fail: 0 }), "paused");
});

test("a quick election hides an outage only after a day", () => {
  const outage = (ts: number, duration_ms: number) => ({
    ts,
    notice: { what: "outage", duration_ms } as const,
  });
  const election = (ts: number) => ({
    ts,
    notice: { what: "elected", node: 2, ballot: "3.2", epoch: 1, gap_ms: 211 } as const,
  });
  assert.equal(lastPause([]), undefined);
  assert.equal(lastPause([election(1)])?.pause_ms, 211);
  assert.equal(lastPause([election(1), outage(2, 20_000), election(60_000)])?.pause_ms, 20_000);
  assert.equal(lastPause([outage(2, 20_000), outage(60_000, 12_000)])?.pause_ms, 12_000);
  assert.equal(lastPause([outage(2, 20_000), election(100_000_000)])?.pause_ms, 211);
});
