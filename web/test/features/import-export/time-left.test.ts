// The time left is estimated only from enough evidence, and is never shown as shorter than it is.

import assert from "node:assert/strict";
import test from "node:test";

import { durationText, secondsLeft } from "../../../src/features/import-export/time-left.ts";

test("continues the speed so far", () => {
  assert.equal(secondsLeft(25, 100, 10_000), 30);
  assert.equal(secondsLeft(101, 100, 10_000), 0);
});

test("gives no estimate without progress, or in the first moments", () => {
  assert.equal(secondsLeft(0, 100, 10_000), undefined);
  assert.equal(secondsLeft(50, 100, 100), undefined);
});

test("rounds up to a unit that fits", () => {
  assert.deepEqual(
    [0, 11, 60, 61, 7_199, 7_201].map((seconds) => durationText(seconds, "en")),
    ["5 seconds", "15 seconds", "1 minute", "2 minutes", "120 minutes", "3 hours"],
  );
  assert.equal(durationText(61, "de"), "2 Minuten");
});
