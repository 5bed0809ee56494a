// Turns words into a time to come. Words that can mean several times yield all of them, so that the
// user is asked. Tests: test/features/time/time.test.ts, test/features/slash-commands/reminder.test.ts

import { type Day, type Phrase, phraseOf, type TimeOfDay } from "./phrase.ts";
import { daysToNextWeek, HOUR_MS, MORNING_HOUR, NIGHT_ENDS_HOUR } from "./presets.ts";
import { clockIn, deviceZone, instantOf } from "./zone.ts";

export type NoTime = "no_time" | "past" | "repeats";

export type Reading =
  | { kind: "time"; atMs: number }
  /** The earliest first. A single choice is a time that the user must confirm. */
  | { kind: "choices"; choices: readonly number[] }
  | { kind: "nothing"; reason: NoTime };

const DAY_MS = 24 * HOUR_MS;
/** `at 1` to `at 5` are in the afternoon. */
const AFTERNOON_HOUR_MAX = 5;
/** `tomorrow at 7` to `at 11` are in the morning. */
const MORNING_HOUR_MIN = 7;

const WEEKDAYS = "(?:mon|tues|wednes|thurs|fri|satur|sun|week|work)day";
const GERMAN_DAYS = "(?:(?:mon|diens|donners|frei|sams|sonn|werk|wochen|arbeits)tag|mittwoch)";
export const REPEATED = new RegExp(
  `(?<!\\S)(?:(?:every|each|jede[nrs]?|alle)\\s+(?:(?:other|second|two|three|zweiten?|zwei|drei|\\d+\\S{0,2})\\s+)?(?:(?:minute|hour|day|week|weekend|month|year|morning|evening|night)s?|${WEEKDAYS}|minuten?|stunden?|tage?|wochen?|wochenende|monate?|jahre?|morgen|abend|${GERMAN_DAYS})|${WEEKDAYS}s|${GERMAN_DAYS}s|(?:daily|weekly|monthly|täglich|wöchentlich|monatlich)(?=\\s+(?:at|on|um|am)\\s))(?![\\p{L}\\p{N}])`,
  "iu",
);

/** Reads a text that is nothing but a time, such as `Friday 3pm`, `until Monday` or `2 hours`. */
export function timeIn(typed: string, now: Date): Reading {
  if (REPEATED.test(typed)) return { kind: "nothing", reason: "repeats" };
  const text = typed.trim().replace(/^(?:until|till|bis(?: zum)?|for|für)\s+/i, "");
  const phrase = phraseOf(`in ${text}`, now);
  // `9h` is a delay here, which chrono-node also reads as a time.
  const isDelay = phrase?.delayMs !== undefined || phrase?.keepsTime === true;
  const found = isDelay
    ? phrase
    : (phraseOf(text, now) ?? phraseOf(`on ${text}`, now) ?? phraseOf(`at ${text}`, now));
  return found === undefined ? { kind: "nothing", reason: "no_time" } : readingOf(found, now);
}

/** `now` also has the time zone: times are those of the device's clock, unless they name a zone. */
export function readingOf(phrase: Phrase, now: Date): Reading {
  const { times, isSure } = candidatesOf(phrase, now);
  const valid = times.filter((atMs) => !Number.isNaN(new Date(atMs).getTime()));
  const choices = [...new Set(valid.filter((atMs) => atMs > now.getTime()))].sort((a, b) => a - b);
  const [first] = choices;
  if (first === undefined) return { kind: "nothing", reason: valid.length === 0 ? "no_time" : "past" };
  return isSure && choices.length === 1 ? { kind: "time", atMs: first } : { kind: "choices", choices };
}

function candidatesOf(phrase: Phrase, now: Date): { times: number[]; isSure: boolean } {
  if (phrase.delayMs !== undefined) return { times: [now.getTime() + phrase.delayMs], isSure: true };
  const zone = phrase.zone ?? deviceZone;
  const clock = clockIn(phrase.zone, now);
  // Days and times of the zone's clock are counted as in UTC, where every day has 24 hours.
  const today = Date.UTC(clock.getFullYear(), clock.getMonth(), clock.getDate());
  let isSure = phrase.isDoubtful !== true;

  const on = (day: number, { hour, minute }: TimeOfDay) => day + hour * HOUR_MS + minute * 60_000;
  const timesAt = (time: TimeOfDay) => {
    const isAhead = (day: number) => instantOf(on(day, time), zone) > now.getTime();
    return daysOf(phrase, clock, today, isAhead).flatMap((day) => {
      const shown = on(day, time);
      // When the clocks change, they show a time twice or never.
      const around = [shown - zone(shown - DAY_MS), shown - zone(shown + DAY_MS)];
      const exact = around.filter((atMs) => atMs + zone(atMs) === shown);
      isSure &&= exact.length > 0;
      return exact.length > 0 ? exact : around.slice(0, 1);
    });
  };

  const { time, partHour } = phrase;
  if (time === undefined) {
    if (partHour !== undefined) return { times: timesAt({ hour: partHour, minute: 0 }), isSure };
    if (phrase.keepsTime)
      return { times: timesAt({ hour: clock.getHours(), minute: clock.getMinutes() }), isSure };
    // Today needs a time.
    const isToday = phrase.days?.every((day) => day.kind === "date" && utcOf(day) === today) === true;
    return { times: isToday ? [] : timesAt({ hour: MORNING_HOUR, minute: 0 }), isSure };
  }
  const { hour, open } = time;
  if (open !== undefined && partHour !== undefined)
    return { times: timesAt({ ...time, hour: hourInPart(hour, partHour) }), isSure };
  if (open === undefined || hour === 12) return { times: timesAt(time), isSure };

  const late = { ...time, hour: hour + 12 };
  if (open === "hour" && hour <= AFTERNOON_HOUR_MAX) return { times: timesAt(late), isSure };
  const morning = timesAt(time);
  // `at 11:30`, written at 22:00, hardly means the next morning. `Uhr` goes with a clock of 24 hours.
  const evening = instantOf(on(today, late), zone);
  const isTonight =
    open !== "uhr" &&
    clock.getHours() * 60 + clock.getMinutes() >= hour * 60 + time.minute &&
    evening > now.getTime();
  if (hour >= MORNING_HOUR_MIN && !(isTonight && timesAt(late).includes(evening)))
    return { times: morning, isSure };
  return { times: [...morning, ...timesAt(late)], isSure: false };
}

/** `8 in the evening` is 20:00, and `tonight at 1` is after the end of the day. */
function hourInPart(hour: number, partHour: number): number {
  if (partHour < 12) return hour;
  if (partHour >= 18 && hour % 12 < NIGHT_ENDS_HOUR) return 24 + (hour % 12);
  return 12 + (hour % 12);
}

/** The days that a phrase can mean, each as its midnight in UTC. NaN stands for one that does not exist. */
function daysOf(phrase: Phrase, clock: Date, today: number, isAhead: (day: number) => boolean): number[] {
  const inDays = (days: number) => today + days * DAY_MS;
  const nextMonday = daysToNextWeek(clock);
  if (phrase.days === undefined) return [inDays(phrase.isNextWeek ? nextMonday : isAhead(today) ? 0 : 1)];
  if (phrase.isTomorrow && phrase.zone === undefined && clock.getHours() < NIGHT_ENDS_HOUR)
    return [today, inDays(1)];
  return phrase.days.flatMap((day) => {
    if (day.kind === "date") return nextDate(day, clock, isAhead);
    const ofNextWeek = inDays(nextMonday + ((day.weekday + 6) % 7));
    if (phrase.isNextWeek) return ofNextWeek;
    const days = (day.weekday - clock.getDay() + 7) % 7;
    // People disagree about `next Friday` while this week still has a Friday.
    if (day.isNext) return [inDays(days || 7), ofNextWeek];
    const hasTime = phrase.time !== undefined || phrase.partHour !== undefined;
    return inDays(days === 0 && !(hasTime && isAhead(today)) ? 7 : days);
  });
}

type CalendarDay = Extract<Day, { kind: "date" }>;

function nextDate(day: CalendarDay, clock: Date, isAhead: (day: number) => boolean): number {
  if (day.year !== undefined) return utcOf(day);
  const candidates = [0, 1, 2].map((step) => {
    if (day.month !== undefined) return utcOf({ ...day, year: clock.getFullYear() + step });
    const first = new Date(clock.getFullYear(), clock.getMonth() + step);
    return utcOf({ ...day, year: first.getFullYear(), month: first.getMonth() + 1 });
  });
  return candidates.find((one) => !Number.isNaN(one) && isAhead(one)) ?? Number.NaN;
}

function utcOf({ year = Number.NaN, month = Number.NaN, date }: CalendarDay): number {
  const day = new Date(Date.UTC(year, month - 1, date));
  return day.getUTCMonth() === month - 1 ? day.getTime() : Number.NaN;
}
