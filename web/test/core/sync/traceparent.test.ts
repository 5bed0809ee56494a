// The trace context of a message is valid, the same for each attempt, and sampled at the right
// rate.

import assert from "node:assert/strict";
import { test } from "node:test";

import { browserRandomBytes, makeCid } from "../../../src/core/outbox/cid.ts";
import { traceparent } from "../../../src/core/sync/traceparent.ts";

const cid = "018f3a2e-7c51-7abc-9def-0123456789ab";

test("derives the trace id from the cid", () => {
  const expected = "00-018f3a2e7c517abc9def0123456789ab-9def0123456789ab-01";
  assert.equal(traceparent(cid, 1_000_000), expected);
  assert.equal(traceparent(cid, 0), expected.replace(/1$/, "0"));
});

test("samples the requested share of messages", () => {
  const sampled = (ppm: number) =>
    Array.from({ length: 4000 }, () =>
      traceparent(makeCid(Date.now(), browserRandomBytes), ppm),
    ).filter((context) => context.endsWith("-01")).length;
  assert.equal(sampled(0), 0);
  assert.equal(sampled(1_000_000), 4000);
  // 1000 are expected, and 200 are more than seven standard deviations.
  assert.ok(Math.abs(sampled(250_000) - 1000) < 200);
});
