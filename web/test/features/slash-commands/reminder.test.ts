// The time of a reminder is found in the forms that people write, and never in the text itself.
// Wednesday 16 December 2026, 14:00 in Berlin, unless a test has another time.

import assert from "node:assert/strict";
import test from "node:test";

import { reminderIn } from "../../../src/features/slash-commands/reminder.ts";

process.env["TZ"] = "Europe/Berlin";

const NOW = "2026-12-16T14:00";

/** Such as `2026-12-16 14:10 tea`, the choices of a question, or why there is no reminder. */
function found(typed: string, now = NOW): string {
  const reminder = reminderIn(typed, new Date(now));
  const local = (atMs: number) => new Date(atMs).toLocaleString("sv").slice(0, 16);
  if (reminder.kind === "nothing") return reminder.reason;
  if (reminder.kind === "time") return `${local(reminder.atMs)} ${reminder.text}`;
  return reminder.choices.length === 0 ? "no_time" : `${reminder.choices.map(local).join(" or ")}?`;
}

function check(cases: Record<string, string>, now = NOW): void {
  const results = Object.keys(cases).map((typed) => [typed, found(typed, now)]);
  assert.deepEqual(Object.fromEntries(results), cases);
}

test("finds a delay", () => {
  check({
    "tea in 10 minutes": "2026-12-16 14:10 tea",
    "in 2 hours tea": "2026-12-16 16:00 tea",
    "me in 2 hours to make tea": "2026-12-16 16:00 make tea",
    "tea in an hour": "2026-12-16 15:00 tea",
    "tea in half an hour": "2026-12-16 14:30 tea",
    "tea in 1.5 hours": "2026-12-16 15:30 tea",
    "tea in 1h30m": "2026-12-16 15:30 tea",
    "tea in 1 hour and 15 minutes": "2026-12-16 15:15 tea",
    "tea in 5 min": "2026-12-16 14:05 tea",
    "tea in 90m": "2026-12-16 15:30 tea",
    "tea in 3 days": "2026-12-19 14:00 tea",
    "tea in 3 days at 9": "2026-12-19 09:00 tea",
    "tea in a week": "2026-12-23 14:00 tea",
    "tea in 2 months": "2027-02-16 14:00 tea",
    "Tee in 10 Minuten": "2026-12-16 14:10 Tee",
    "in 2 Stunden Tee": "2026-12-16 16:00 Tee",
    "mich in einer Stunde an den Tee": "2026-12-16 15:00 den Tee",
    "Tee in einer halben Stunde": "2026-12-16 14:30 Tee",
    "Tee in einer Viertelstunde": "2026-12-16 14:15 Tee",
    "Tee in 1,5 Std.": "2026-12-16 15:30 Tee",
    "Tee in drei Tagen": "2026-12-19 14:00 Tee",
    "Tee in 2 Wochen": "2026-12-30 14:00 Tee",
  });
  assert.equal(found("rent in 1 month", "2027-01-31T10:00"), "2027-02-28 10:00 rent");
});

test("finds a time, which means tomorrow once it has passed today", () => {
  check({
    "me at 15:30 tea": "2026-12-16 15:30 tea",
    "me at 13:30 tea": "2026-12-17 13:30 tea",
    "tea at 14:00": "2026-12-17 14:00 tea",
    "15:30 tea": "2026-12-16 15:30 tea",
    "tea 15:30": "2026-12-16 15:30 tea",
    "tea at 9pm": "2026-12-16 21:00 tea",
    "tea 9pm": "2026-12-16 21:00 tea",
    "tea at 9:15 p.m.": "2026-12-16 21:15 tea",
    "tea at 9 am": "2026-12-17 09:00 tea",
    "tea at 12am": "2026-12-17 00:00 tea",
    "tea at 12pm": "2026-12-17 12:00 tea",
    "tea at noon": "2026-12-17 12:00 tea",
    "tea at midnight": "2026-12-17 00:00 tea",
    "tea at 4": "2026-12-16 16:00 tea",
    "tea at 04:00": "2026-12-17 04:00 tea",
    "tea tomorrow at 4 in the morning": "2026-12-17 04:00 tea",
    "Tee um 15:30": "2026-12-16 15:30 Tee",
    "um 15.30 Uhr Tee": "2026-12-16 15:30 Tee",
    "Tee um 9 Uhr": "2026-12-17 09:00 Tee",
    "Tee um 8 Uhr abends": "2026-12-16 20:00 Tee",
    "Tee um halb 10": "2026-12-17 09:30 Tee",
    "Tee um 17 Uhr 15": "2026-12-16 17:15 Tee",
  });
});

test("finds a day, with or without a time", () => {
  check({
    "me to make tea tomorrow at 9": "2026-12-17 09:00 make tea",
    "tea tomorrow": "2026-12-17 09:00 tea",
    "Tomorrow at 9:30: tea": "2026-12-17 09:30 tea",
    "tea at 9 tomorrow": "2026-12-17 09:00 tea",
    "tea tomorrow evening": "2026-12-17 18:00 tea",
    "tea tonight": "2026-12-16 20:00 tea",
    "tea tonight at 8": "2026-12-16 20:00 tea",
    "tea this afternoon": "2026-12-16 15:00 tea",
    "tea the day after tomorrow": "2026-12-18 09:00 tea",
    "tea on Friday": "2026-12-18 09:00 tea",
    "tea on Friday at 14:30": "2026-12-18 14:30 tea",
    "tea Wednesday at 15:00": "2026-12-16 15:00 tea",
    "tea Wednesday at 13:00": "2026-12-23 13:00 tea",
    "tea next Wednesday at 15:00": "2026-12-23 15:00 tea",
    "tea next week": "2026-12-21 09:00 tea",
    "tea on Fri": "2026-12-18 09:00 tea",
    "Tee morgen um 9 Uhr": "2026-12-17 09:00 Tee",
    "mich morgen um 9 an den Tee": "2026-12-17 09:00 den Tee",
    "morgen früh Tee": "2026-12-17 09:00 Tee",
    "Tee übermorgen": "2026-12-18 09:00 Tee",
    "Tee heute Abend": "2026-12-16 18:00 Tee",
    "Tee heute um 15 Uhr": "2026-12-16 15:00 Tee",
    "am Freitag um 14 Uhr Tee": "2026-12-18 14:00 Tee",
    "Tee um 12 am Freitag": "2026-12-18 12:00 Tee",
    "Tee nächsten Montag": "2026-12-21 09:00 Tee",
  });
});

test("finds a date", () => {
  check({
    "tea 2026-12-24": "2026-12-24 09:00 tea",
    "tea on 2026-12-24 at 18:00": "2026-12-24 18:00 tea",
    "Tee 24.12.": "2026-12-24 09:00 Tee",
    "24.12. Tee": "2026-12-24 09:00 Tee",
    "Tee am 24.12. um 18 Uhr": "2026-12-24 18:00 Tee",
    "Tee 24.12. 18:00": "2026-12-24 18:00 Tee",
    "Tee am 24.12": "2026-12-24 09:00 Tee",
    "Tee 3.1.27": "2027-01-03 09:00 Tee",
    "Tee 1.2.": "2027-02-01 09:00 Tee",
    "tea on 24 December": "2026-12-24 09:00 tea",
    "tea December 24th at 8pm": "2026-12-24 20:00 tea",
    "Tee am 24. Dezember um 8 Uhr": "2026-12-24 08:00 Tee",
    "tea on 5 January 2028": "2028-01-05 09:00 tea",
  });
});

test("reads a time in the zone that it names", () => {
  check({
    "at 15:00 UTC deploy": "2026-12-16 16:00 deploy",
    "deploy at 15:00 utc": "2026-12-16 16:00 deploy",
    "at 13:30 GMT: deploy": "2026-12-16 14:30 deploy",
    "at 15:00 (UTC) deploy": "2026-12-16 16:00 deploy",
    "at 15:00 UTC+2 deploy": "2026-12-17 14:00 deploy",
    "at 20:00 UTC+05:30 deploy": "2026-12-16 15:30 deploy",
    "at 9am GMT-8 deploy": "2026-12-16 18:00 deploy",
    "deploy at 9am PST.": "2026-12-16 18:00 deploy",
    "deploy at 9am ET tomorrow": "2026-12-17 15:00 deploy",
    "tomorrow deploy at 9:00 America/New_York": "2026-12-17 15:00 deploy",
    "um 15 Uhr MEZ Tee": "2026-12-16 15:00 Tee",
    // It is already Thursday in Auckland.
    "tomorrow at 9:00 Pacific/Auckland call": "2026-12-17 21:00 call",
    "on Thursday at 9:00 Pacific/Auckland call": "2026-12-16 21:00 call",
    // New York changes its clocks on 14 March, two weeks before Berlin.
    "on 2027-03-14 at 3:30am EST call": "2027-03-14 08:30 call",
    "on 2027-03-13 at 3:30am EST call": "2027-03-13 09:30 call",
    "at 15:00 UTC+15 deploy": "no_time",
    "at 15:00 UTC": "no_text",
    [`in ${"9".repeat(20)} days at 9:00 CET tea`]: "no_time",
  });
});

test("leaves words alone that only look like a zone", () => {
  check({
    "at 15:00 CI/CD review": "2026-12-16 15:00 CI/CD review",
    "at 15:00 Japan call": "2026-12-16 15:00 Japan call",
    "at 15:00 est. costs": "2026-12-16 15:00 est. costs",
    "at 15:00 UTC-based logs": "2026-12-16 15:00 UTC-based logs",
    "tomorrow UTC migration": "2026-12-17 09:00 UTC migration",
  });
});

test("leaves numbers and days of the text alone", () => {
  check({
    "buy 3 apples in 10 minutes": "2026-12-16 14:10 buy 3 apples",
    "in 10 minutes call 5 people": "2026-12-16 14:10 call 5 people",
    "pay 24.12 euros tomorrow": "2026-12-17 09:00 pay 24.12 euros",
    "the meeting at 15:30 in 10 minutes": "2026-12-16 14:10 the meeting at 15:30",
    "in 10 minutes leave for the train at 15:30": "2026-12-16 14:10 leave for the train at 15:30",
    "at 9 Elm Street: meet Bob in 1 hour": "2026-12-16 15:00 at 9 Elm Street: meet Bob",
    "Monday report tomorrow at 9": "2026-12-17 09:00 Monday report",
    "at 16:00 finish the slides for Monday": "2026-12-16 16:00 finish the slides for Monday",
    "finish the slides by Friday": "2026-12-18 09:00 finish the slides by Friday",
    "tomorrow call Bob at 9": "2026-12-17 09:00 call Bob",
    "at 9 call Bob tomorrow": "2026-12-17 09:00 call Bob",
    "on Friday 2 people come at 10": "2026-12-18 10:00 2 people come",
    "version 2.10.1 tomorrow at 9": "2026-12-17 09:00 version 2.10.1",
    "me tomorrow that the backup runs every day": "2026-12-17 09:00 the backup runs every day",
    "watch the sun tomorrow": "2026-12-17 09:00 watch the sun",
    "an apple in 5 minutes": "2026-12-16 14:05 an apple",
    "Today's list in 5 minutes": "2026-12-16 14:05 Today's list",
    "me in 5 minutes to buy\n- milk\n- 2 eggs": "2026-12-16 14:05 buy\n- milk\n- 2 eggs",
  });
});

test("says why there is no reminder", () => {
  check({
    "": "no_time",
    tea: "no_time",
    "buy 3 apples": "no_time",
    "pay 24.12": "no_time",
    "tea today": "no_time",
    "tea at 25:00": "no_time",
    "tea at 9:75": "no_time",
    "tea at 13pm": "no_time",
    "tea on 2026-02-30": "no_time",
    "Tee am 31.2.": "no_time",
    "Tee am 31.2. um 9 Uhr": "no_time",
    "Tee 24.13.": "no_time",
    "tomorrow at 9": "no_text",
    "me in 10 minutes": "no_text",
    "tea on 2025-12-24": "past",
    "tea today at 9am": "past",
    "tea yesterday": "past",
    "tea in 0 minutes": "past",
    "tea every day at 9": "repeats",
    "every Monday at 9 standup": "repeats",
    "standup on Mondays at 9": "repeats",
    "Tee jeden Tag um 9": "repeats",
    "Tee täglich um 9": "repeats",
    [`tea in ${"9".repeat(400)} hours`]: "no_time",
  });
});

test("follows the clock when it changes", () => {
  // The night of 28 March 2027 has no 2:30, and that day has 23 hours.
  check(
    {
      "tea tomorrow at 9": "2027-03-28 09:00 tea",
      "tea in 24 hours": "2027-03-28 13:00 tea",
      "tea in 1 day": "2027-03-28 12:00 tea",
      "tea tomorrow at 2:30am": "2027-03-28 03:30?",
    },
    "2027-03-27T12:00",
  );
  check(
    {
      "tea tomorrow at 9": "2026-10-25 09:00 tea",
      "tea in 24 hours": "2026-10-25 11:00 tea",
      "tea tomorrow at 2:30am": "2026-10-25 02:30 or 2026-10-25 02:30?",
    },
    "2026-10-24T12:00",
  );
});

test("reads the whole of a time that has several parts", () => {
  check({
    "me to pay the rent on 1/28 at 3pm": "2027-01-28 15:00 pay the rent",
    "pay on 28/1": "2027-01-28 09:00 pay",
    "me to call Thursday next week": "2026-12-24 09:00 call",
    "call next week on Thursday at 10": "2026-12-24 10:00 call",
    "Tee nächste Woche Donnerstag": "2026-12-24 09:00 Tee",
    "me to pay on the 15th at 9am": "2027-01-15 09:00 pay",
    "Miete am 20. um 10 Uhr": "2026-12-20 10:00 Miete",
    "tea tonight at 1": "2026-12-17 01:00 tea",
    "tea at 9 in the evening": "2026-12-16 21:00 tea",
    "tea on Friday 18 December": "2026-12-18 09:00 tea",
    "tea on December 24": "2026-12-24 09:00 tea",
    "tea this Friday": "2026-12-18 09:00 tea",
    "Tee diesen Freitag": "2026-12-18 09:00 Tee",
    "Tee in anderthalb Stunden": "2026-12-16 15:30 Tee",
    "Tee in 1 Stunde und 15 Minuten": "2026-12-16 15:15 Tee",
    "tea in 30 seconds": "2026-12-16 14:00 tea",
    "turn the oven on in 5 minutes": "2026-12-16 14:05 turn the oven on",
    "um 3 am Bahnhof sein": "2026-12-16 15:00 am Bahnhof sein",
    "tomorrow run for 2 hours": "2026-12-17 09:00 run for 2 hours",
  });
});

test("asks when the words can mean several times", () => {
  check({
    "call at 2:30": "2026-12-16 14:30 or 2026-12-17 02:30?",
    "Tee morgen um 3 Uhr": "2026-12-17 03:00 or 2026-12-17 15:00?",
    "bed at 11:30": "2026-12-16 23:30 or 2026-12-17 11:30?",
    "tea today at 9": "2026-12-16 21:00?",
    "pay on 2/3": "2027-02-03 09:00 or 2027-03-02 09:00?",
    "offer support 24/7": "2027-07-24 09:00?",
    "tea next Friday": "2026-12-18 09:00 or 2026-12-25 09:00?",
    "tea on Friday 19 December": "2026-12-18 09:00 or 2026-12-19 09:00?",
  });
  assert.equal(found("tea tomorrow at 9", "2026-12-16T00:30"), "2026-12-16 09:00 or 2026-12-17 09:00?");
});

test("asks when words of time are left over", () => {
  check({
    "call on Friday the bank at 3pm": "2026-12-16 15:00 or 2026-12-18 15:00?",
    "call at 3pm the bank tomorrow": "2026-12-17 09:00 or 2026-12-17 15:00?",
    "call Ann tomorrow about the rent": "2026-12-17 09:00?",
    "pay next month at 3pm": "2026-12-16 15:00?",
    "pay on 2026-02-30 at 3pm": "2026-12-16 15:00?",
    "tea Fri 3pm": "2026-12-16 15:00?",
    "tea last Friday": "2026-12-18 09:00?",
    "pack 2 days before Friday": "2026-12-18 09:00?",
    "tomorrow at 25:00 tea": "2026-12-17 09:00?",
    "morgen um drei Tee": "2026-12-17 09:00?",
  });
});

test("refuses reminders that repeat or are for others", () => {
  check({
    "me to water the plants every weekday at 9": "repeats",
    "at 9 every day stretch": "repeats",
    "stretch every 2 hours": "repeats",
    "Tee werktags um 9": "repeats",
    "@Ben to bring the cake tomorrow at 9": "for_others",
    "#general lunch at noon": "for_others",
    "me to ask @Ben tomorrow": "2026-12-17 09:00 ask @Ben",
    "#123 review tomorrow": "2026-12-17 09:00 #123 review",
  });
});

test("asks when other words move the day that it has understood", () => {
  for (const typed of [
    "call in two weeks on Tuesday",
    "on Tuesday in 3 weeks call",
    "pay next month on Friday at 9am",
    "übernächste Woche anrufen am Dienstag",
    "pay on the last day of the month at 9am",
    "Miete am Monatsende zahlen um 15 Uhr",
    "call on Christmas at 9am",
    "an Silvester anrufen um 15 Uhr",
  ])
    assert.equal(reminderIn(typed, new Date(NOW)).kind, "choices", typed);
  check({ "on Friday plan for next month": "2026-12-18 09:00 plan for next month" });
});
