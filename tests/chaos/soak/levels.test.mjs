// The level-off rule tells a leak from a cache that fills.

import assert from "node:assert/strict";
import { test } from "node:test";

import { judgeLevel } from "./levels.mjs";

/** Judges 100 minutes of a process with 100 MiB and regular bursts. @param {(minute: number) => number} extra */
function problemOf(extra) {
  const values = Array.from({ length: 100 }, (_, minute) => 100 + (minute % 3 ? 0 : 80) + extra(minute));
  return judgeLevel(values, 2).problem;
}

for (const [name, extra, problem] of [
  ["a steady leak fails", (minute) => minute / 3, "keeps growing"],
  ["a leak under a sawtooth fails", (minute) => minute / 2 + 10 * (minute % 5), "keeps growing"],
  ["a leak that begins late fails", (minute) => 2 * Math.max(0, minute - 65), "grows late"],
  ["a process that disappears fails", (minute) => (minute < 90 ? 0 : NaN), "lacks samples"],
  ["a cache that fills passes", (minute) => 3 * Math.min(minute, 45), undefined],
  ["a sawtooth passes", (minute) => 10 * (minute % 5), undefined],
])
  test(name, () => assert.equal(problemOf(extra), problem));
