// Finds the time in the text of a reminder, in English and German: `call Ann tomorrow at 9`,
// `in 10 Minuten Tee holen`. Both languages always work, whatever the page is shown in.
//
// A time counts only at the start or at the end, because the text itself may contain numbers and
// days: `buy 3 tickets for Monday in 2 hours`. If there is one at both ends, they are combined, or
// the more exact one counts. Tests: test/composer/reminder.test.ts

import { type Phrase, type TimeOfDay, phraseAt } from "./time-phrase.ts";
import { instantOf } from "./time-zone.ts";

export interface Reminder {
  at_ms: number;
  text: string;
}

export type NoReminder = "no_time" | "no_text" | "past" | "repeats";

/** When a day has no time. */
const MORNING: TimeOfDay = { hour: 9, minute: 0 };

/** `me to`, `mich an`. */
const WHOM = /^(?:me|mich)(?!\S)\s*/i;
const TO = /^[,:]?\s*to\s+/i;
const ABOUT = /^[,:]?\s*(?:to|that|about|an|daran,?|dass)\s+/i;
/** The day belongs to the text as well: `finish the slides for Monday`. */
const LINKED = /(?<!\S)(?:about|after|before|by|for|from|of|since|until|till|ab|bis|für|nach|über|von|vor|zum)\s+$/iu;

const REPEATED =
  /(?<!\S)(?:(?:every|each|jede[nrs]?)\s+(?:other\s+|second\s+|zweiten?\s+)?(?:hour|day|week|month|year|morning|evening|(?:mon|tues|wednes|thurs|fri|satur|sun)day|stunde|tag|woche|monat|jahr|morgen|abend|(?:mon|diens|donners|frei|sams|sonn)tag|mittwoch)|(?:mon|tues|wednes|thurs|fri|satur|sun)days|(?:mon|diens|donners|frei|sams|sonn)tags|mittwochs|(?:daily|weekly|täglich|wöchentlich)(?=\s+(?:at|on|um|am)\s))(?![\p{L}\p{N}])/iu;

/** `now` also has the time zone: times are those of the user's clock, unless they name a zone. */
export function reminderIn(typed: string, now: Date): Reminder | NoReminder {
  const trimmed = typed.trim();
  const text = trimmed.replace(WHOM, "");
  const lead = text === trimmed ? TO : ABOUT;
  const body = text.replace(lead, "");
  const first = phraseAt(body, 0);
  if (REPEATED.test(body.slice(0, first === undefined ? undefined : first.end + 1))) return "repeats";
  const last = lastPhrase(body, first?.end ?? 0);
  if (first === undefined && last === undefined) return "no_time";

  const both = first && last?.is_linked === false ? combined(first, last.phrase) : undefined;
  const uses_first = both !== undefined || (first?.precision ?? -1) >= (last?.phrase.precision ?? -1);
  const uses_last = both !== undefined || !uses_first;
  const at = timeOf(both ?? (uses_first ? first : last?.phrase) ?? {}, now);
  if (at === undefined || Number.isNaN(at.getTime())) return "no_time";

  const start = uses_first && first !== undefined ? first.end : 0;
  const end = uses_last && last?.is_linked === false ? last.start : body.length;
  const rest = body.slice(start, end).replace(/^[\s,:]+|[\s,]+$/g, "").replace(lead, "");
  if (rest === "") return "no_text";
  return at.getTime() <= now.getTime() ? "past" : { at_ms: at.getTime(), text: rest };
}

interface LastPhrase {
  phrase: Phrase;
  start: number;
  is_linked: boolean;
}

/** The longest one that ends with the text. */
function lastPhrase(text: string, from: number): LastPhrase | undefined {
  for (const { index } of text.matchAll(/(?<=\s)\S/g)) {
    if (index < from) continue;
    const phrase = phraseAt(text, index);
    if (phrase === undefined || !/^[.!?\s]*$/.test(text.slice(phrase.end))) continue;
    const is_linked = phrase.time === undefined && phrase.delay_ms === undefined && LINKED.test(text.slice(0, index));
    return { phrase: is_linked ? { ...phrase, precision: 0 } : phrase, start: index, is_linked };
  }
  return undefined;
}

/** `tomorrow call Ann at 9`: a day at one end and a time at the other. */
function combined(first: Phrase, last: Phrase): Phrase | undefined {
  const parts = [first, last];
  const day = parts.find((one) => one.day !== undefined && one.time === undefined);
  const time = parts.find((one) => one.time !== undefined && one.day === undefined);
  return day === undefined || time === undefined ? undefined : { ...time, ...day };
}

/** Undefined if there is no such time. */
function timeOf({ delay_ms, day, time, part, zone }: Partial<Phrase>, now: Date): Date | undefined {
  if (delay_ms !== undefined) return new Date(now.getTime() + delay_ms);
  const exact = time === undefined ? part : inPart(time, part);
  if (exact !== undefined && !isTime(exact)) return undefined;
  const offsetMs = zone === undefined ? -now.getTimezoneOffset() * 60_000 : zone(now.getTime());
  /** Its fields in UTC are what the clock of the zone shows now. */
  const clock = new Date(now.getTime() + offsetMs);
  const [year, month, date] = [clock.getUTCFullYear(), clock.getUTCMonth(), clock.getUTCDate()];
  const at = (...fields: [year: number, month: number, date: number, hour: number, minute: number]) =>
    zone === undefined ? new Date(...fields) : new Date(instantOf(Date.UTC(...fields), zone));
  const { hour, minute } = exact ?? MORNING;
  // `at` knows when the clocks change: a day may have 23 or 25 hours.
  const inDays = (days: number) => at(year, month, date + days, hour, minute);
  const has_passed = inDays(0).getTime() <= now.getTime();
  switch (day?.kind) {
    case undefined:
      return inDays(has_passed ? 1 : 0);
    case "in_days":
      if (day.keeps_time && exact === undefined)
        return new Date(year, month, date + day.days, now.getHours(), now.getMinutes());
      // Today needs a time.
      return day.days === 0 && exact === undefined ? undefined : inDays(day.days);
    case "in_months": {
      const last = new Date(year, month + day.months + 1, 0).getDate();
      const { hour, minute } = exact ?? { hour: now.getHours(), minute: now.getMinutes() };
      return at(year, month + day.months, Math.min(date, last), hour, minute);
    }
    case "weekday": {
      const days = (day.weekday - clock.getUTCDay() + 7) % 7;
      const is_today = days === 0 && exact !== undefined && !day.is_next && !has_passed;
      return inDays(days === 0 && !is_today ? 7 : days);
    }
    case "date": {
      if (day.month < 1 || day.month > 12 || day.date < 1 || day.date > 31) return undefined;
      const on = (in_year: number) => at(in_year, day.month - 1, day.date, hour, minute);
      const in_year = day.year ?? (on(year).getTime() <= now.getTime() ? year + 1 : year);
      const has_date = new Date(in_year, day.month - 1, day.date).getMonth() === day.month - 1;
      return has_date ? on(in_year) : undefined;
    }
  }
}

/** `8 in the evening`. Few people want to be reminded at 3 in the night: `at 3` is in the afternoon. */
function inPart({ hour, minute, is_rough }: TimeOfDay, part: TimeOfDay | undefined): TimeOfDay {
  const is_late =
    part === undefined ? is_rough === true && hour >= 1 && hour <= 5 : part.hour >= 12 && hour < 12;
  return { hour: is_late ? hour + 12 : hour, minute };
}

/** 24:00 is the end of the day. */
function isTime({ hour, minute }: TimeOfDay): boolean {
  return (hour < 24 || (hour === 24 && minute === 0)) && minute < 60;
}
