import assert from "node:assert/strict";
import { test } from "node:test";

import { type Preset, startOfDate, startOfPreset } from "../../../src/features/jump-to-date/days.ts";

process.env["TZ"] = "Europe/Berlin";

const startOf = (preset: Preset, now: string) => new Date(startOfPreset(preset, new Date(now))).toISOString();

test("days begin at local midnight, also across a change of the clocks", () => {
  // Half past midnight on the day after summer time has begun.
  const now = "2026-03-29T22:30Z";
  assert.equal(startOf("today", now), "2026-03-29T22:00:00.000Z");
  assert.equal(startOf("yesterday", now), "2026-03-28T23:00:00.000Z");
  assert.equal(startOf("lastWeek", now), "2026-03-22T23:00:00.000Z");
});

test("last month stays within a shorter month, and crosses the new year", () => {
  assert.equal(startOf("lastMonth", "2026-03-31T10:00Z"), "2026-02-27T23:00:00.000Z");
  assert.equal(startOf("lastMonth", "2026-01-15T10:00Z"), "2025-12-14T23:00:00.000Z");
});

test("a chosen date is local, and never before the earliest time that the server accepts", () => {
  assert.equal(startOfDate("2026-07-01"), Date.parse("2026-06-30T22:00Z"));
  assert.equal(startOfDate("0026-07-01"), 0);
  assert.equal(startOfDate(""), undefined);
});
