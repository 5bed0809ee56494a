// "Yesterday" is the day before today in every time zone, also when the clocks change.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

const fake = (name: string, value: unknown) =>
  Object.defineProperty(globalThis, name, { value, configurable: true });
fake("localStorage", { getItem: () => null });
fake("navigator", { languages: ["en-GB"] });
const { loadLanguage } = await import("../../src/core/i18n/language.ts");
await loadLanguage();
const { dayAndTime, dayName, fullDate, timeOfDay } = await import("../../src/ui/dates.ts");

function seenAt(zone: string, now: string, written: string): string {
  // Each assignment makes Node.js load the zone again.
  if (process.env["TZ"] !== zone) process.env["TZ"] = zone;
  mock.timers.enable({ apis: ["Date"], now: Date.parse(now) });
  try {
    // Versions of the Unicode data differ in the comma.
    return dayName(Date.parse(written)).replace(",", "");
  } finally {
    mock.timers.reset();
  }
}

test("names yesterday when the clocks change", () => {
  for (const [zone, now, written, expected] of [
    ["Europe/Berlin", "2027-03-29T12:00:00+02:00", "2027-03-28T18:00:00+02:00", "Yesterday"],
    ["Europe/Berlin", "2027-03-29T00:20:00+02:00", "2027-03-27T18:00:00+01:00", "Saturday 27 March"],
    ["Europe/Berlin", "2027-03-29T00:20:00+02:00", "2027-03-28T18:00:00+02:00", "Yesterday"],
    ["Europe/Berlin", "2027-10-31T23:30:00+01:00", "2027-10-30T18:00:00+02:00", "Yesterday"],
    ["Europe/Berlin", "2027-01-01T00:10:00+01:00", "2026-12-31T23:50:00+01:00", "Yesterday"],
    ["Europe/Berlin", "2027-01-02T00:10:00+01:00", "2026-12-31T23:50:00+01:00", "Thursday 31 December 2026"],
    // The clocks change at midnight, and by half an hour.
    ["America/Santiago", "2027-09-06T00:10:00-03:00", "2027-09-05T02:00:00-03:00", "Yesterday"],
    ["Australia/Lord_Howe", "2027-10-04T00:10:00+11:00", "2027-10-03T12:00:00+11:00", "Yesterday"],
  ] as const)
    assert.equal(seenAt(zone, now, written), expected, `${zone}, ${written} at ${now}`);
});

test("names yesterday at every hour of a year, in zones with and without summer time", () => {
  const hour = 3_600_000;
  const year = Date.UTC(2027, 0, 1);
  for (const zone of ["Europe/Berlin", "America/New_York", "Asia/Kolkata", "Pacific/Kiritimati"]) {
    const day = new Intl.DateTimeFormat("en-CA", { timeZone: zone });
    for (let now = year; now < year + 366 * 24 * hour; now += 7 * hour) {
      const [y = 0, m = 0, d = 0] = day.format(now).split("-").map(Number);
      const before = new Date(Date.UTC(y, m - 1, d - 1)).toISOString().slice(0, 10);
      // Of the hours around it, exactly those of the day before are yesterday.
      for (const written of [now - 13 * hour, now - 24 * hour, now - 35 * hour]) {
        const is_yesterday = seenAt(zone, new Date(now).toISOString(), new Date(written).toISOString());
        assert.equal(is_yesterday === "Yesterday", day.format(written) === before, `${zone} ${now}`);
      }
    }
  }
});

test("writes a date in full, without seconds", () => {
  process.env["TZ"] = "UTC";
  assert.match(fullDate(Date.UTC(2026, 11, 18, 12)), /^Friday,? 18 December 2026 at \d\d:00$/);
});

test("follows the device into another time zone, but keeps a zone that is named", () => {
  const [winter, summer] = [Date.UTC(2027, 0, 15, 12), Date.UTC(2027, 6, 15, 12)];
  for (const [zone, expected] of [
    ["Europe/Berlin", ["13:00", "14:00"]],
    ["Pacific/Chatham", ["01:45", "00:45"]],
    ["America/New_York", ["07:00", "08:00"]],
  ] as const) {
    process.env["TZ"] = zone;
    assert.deepEqual([timeOfDay(winter), timeOfDay(summer)], expected, zone);
    assert.equal(timeOfDay(winter, "Asia/Kolkata"), "17:30");
  }
});

test("writes times as the browser's region does", async () => {
  for (const [languages, expected] of [
    [["en-US"], "6:41 AM, 6:41 PM"],
    [["is-IS", "en-US"], "06:41, 18:41"],
    [["fr-CA"], "06 h 41, 18 h 41"],
    [["zh-TW", "zh"], "06:41, 18:41"],
    [["en-US@posix"], "6:41 AM, 6:41 PM"],
    [["en-GB"], "06:41, 18:41"],
  ] as const) {
    fake("navigator", { languages });
    await loadLanguage();
    const times = [6, 18].map((hour) => timeOfDay(Date.UTC(2027, 0, 1, hour, 41), "UTC"));
    assert.equal(times.join(", ").replace(/\s/g, " "), expected, languages.join());
  }
});

test("joins a day and a time with the language's punctuation", async () => {
  for (const [language, expected] of [
    ["ja", /^今日 \d/],
    ["en-GB", /^Today, \d/],
  ] as const) {
    fake("navigator", { languages: [language] });
    await loadLanguage();
    assert.match(dayAndTime(Date.now()), expected);
  }
});

test("no time makes formatting throw", async () => {
  const { zoneOffset: _, ...formats } = await import("../../src/ui/dates.ts");
  const { dayValue } = await import("../../src/features/administration/end-date.ts");
  for (const ts of [9e15, -9e15, 8.64e15, -8.64e15, 2 ** 64, Number.NaN])
    for (const format of [...Object.values(formats), dayValue]) assert.doesNotThrow(() => format(ts));
  assert.equal(fullDate(9e15), "–");
  assert.deepEqual([0, 9e15].map(formats.isoDate), ["1970-01-01T00:00:00.000Z", undefined]);
});
