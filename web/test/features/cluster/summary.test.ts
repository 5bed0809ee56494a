import assert from "node:assert/strict";
import { test } from "node:test";

import { pauseOf } from "../../../src/features/cluster/event-text.ts";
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

test("an outage counts as a pause, like an election", () => {
  assert.equal(pauseOf({ what: "outage", duration_ms: 20_000 }), 20_000);
  assert.equal(pauseOf({ what: "elected", node: 2, ballot: "3.2", epoch: 1, gap_ms: 211 }), 211);
  assert.equal(pauseOf({ what: "silent", node: 1, for_ms: 2_000 }), undefined);
});
