// A text that is only a time, and the times of the buttons. Wednesday 16 December 2026 in Berlin.

import assert from "node:assert/strict";
import test from "node:test";

import { distinctPresets, PRESETS, tomorrowAt } from "../../../src/features/time/presets.ts";
import { timeIn } from "../../../src/features/time/time.ts";

process.env["TZ"] = "Europe/Berlin";

const local = (atMs: number) => new Date(atMs).toLocaleString("sv").slice(5, 16);

function read(typed: string): string {
  const reading = timeIn(typed, new Date("2026-12-16T14:00"));
  if (reading.kind === "nothing") return reading.reason;
  return reading.kind === "time" ? local(reading.atMs) : `${reading.choices.map(local).join(" or ")}?`;
}

test("answers with a time, with choices or with a reason", () => {
  const cases = {
    "Friday 3pm": "12-18 15:00",
    "until Monday": "12-21 09:00",
    "bis Montag": "12-21 09:00",
    "2 hours": "12-16 16:00",
    "for 3 days": "12-19 14:00",
    fri: "12-18 09:00",
    "17": "12-16 17:00",
    "2:30": "12-16 14:30 or 12-17 02:30?",
    "Friday after lunch": "no_time",
    "2026-12-24 12:15am": "12-24 00:15",
    "2026-12-24 12:00pm": "12-24 12:00",
    "31.2.": "no_time",
    "": "no_time",
    yesterday: "past",
    "every weekday": "repeats",
  };
  assert.deepEqual(Object.fromEntries(Object.keys(cases).map((typed) => [typed, read(typed)])), cases);
});

test("takes the coming morning for tomorrow while it is night", () => {
  assert.equal(local(tomorrowAt(8, new Date("2026-12-16T00:30"))), "12-16 08:00");
  assert.equal(local(tomorrowAt(8, new Date("2026-12-16T07:30"))), "12-17 08:00");
  assert.equal(local(tomorrowAt(8, new Date("2026-12-16T23:30"))), "12-17 08:00");
  assert.equal(local(PRESETS.tomorrow(new Date("2026-12-16T00:30"))), "12-16 09:00");
});

test("begins the next week on a Monday to come", () => {
  assert.equal(local(PRESETS.nextWeek(new Date("2026-12-20T14:00"))), "12-21 09:00");
  assert.equal(local(PRESETS.nextWeek(new Date("2026-12-21T08:00"))), "12-28 09:00");
});

test("offers each time once, although the next week begins tomorrow on a Sunday", () => {
  const offered = (now: string) => distinctPresets(["hour", "tomorrow", "nextWeek"], new Date(now));
  assert.deepEqual(offered("2026-12-20T14:00"), ["hour", "tomorrow"]);
  assert.deepEqual(offered("2026-12-19T14:00"), ["hour", "tomorrow", "nextWeek"]);
  assert.deepEqual(offered("2026-12-20T02:00"), ["hour", "tomorrow", "nextWeek"]);
});
