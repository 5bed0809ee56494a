// Finds a phrase such as `in 2 hours` or `am 24.12. um 15:30` at one end of a text, in English or German.
//
// chrono-node reads the words. It finds times anywhere, also in `watch the sun`, and fills gaps with
// guesses. So it gets a few words at a time, must account for all of them, and only what it reports as
// certain is kept. Tests: test/features/slash-commands/reminder.test.ts

import { casual as german } from "chrono-node/de";
import { casual as english, type ParsedResult } from "chrono-node/en";

import { clockIn, type Zone, zoneAtStart } from "./zone.ts";

export interface TimeOfDay {
  hour: number;
  minute: number;
  /** How a time that may be one of the afternoon was written: `at 3`, `3:30` or `3 Uhr`. */
  open?: "hour" | "minutes" | "uhr";
}

export type Day =
  /** As typed: there may be no such date. Without a month or a year, the next one that fits. */
  | { kind: "date"; year?: number; month?: number; date: number }
  /** From 0 for Sunday. */
  | { kind: "weekday"; weekday: number; isNext: boolean };

export interface Phrase {
  delayMs?: number;
  /** Several if the words can be read in several ways, as `2/3` can. */
  days?: readonly Day[];
  isNextWeek?: boolean;
  isTomorrow?: boolean;
  /** `in 3 days` means the same time of day. */
  keepsTime?: boolean;
  /** The words may be no date at all, as in `24/7`. */
  isDoubtful?: boolean;
  time?: TimeOfDay;
  /** A part of the day, by its usual hour: `tomorrow evening`. */
  partHour?: number;
  /** Without it, the day and the time are those of the device's clock. */
  zone?: Zone;
}

/** `start` and `end` are indexes into the text. */
export interface Found {
  phrase: Phrase;
  start: number;
  end: number;
}

/** No phrase is longer, so the work does not grow with the text. */
const PHRASE_CHARS_MAX = 80;
/** No zone changes its clocks in the days after this one, so a delay from it has its true length. */
const STEADY_DAY = new Date(2001, 0, 10, 12);

const words = (pattern: string) => new RegExp(`(?<!\\S)(?:${pattern})(?![^\\s,])`, "iu");

/** Spellings that chrono-node lacks, and what it understands instead. */
const SPELLINGS: readonly [RegExp, (...groups: string[]) => string][] = [
  [words("in einer halben stunde"), () => "in 30 minutes"],
  [words("in einer viertelstunde"), () => "in 15 minutes"],
  [words("anderthalb|eineinhalb"), () => "1.5"],
  [words("zweieinhalb"), () => "2.5"],
  [/(?<=^in \d+),(?=\d)/i, () => "."],
  [/(?<=^in [\d.]+) ?(?:std\.?|stunden)$/i, () => " hours"],
  [
    /(?<=^in [\d.]+) ?(?:std\.?|stunden?),? (?:und )?(\d+) ?min(?:uten?|\.)?$/i,
    (_, more) => ` hours ${more} minutes`,
  ],
  [words("around(?= \\d)"), () => "at"],
  [words("gegen(?= \\d)"), () => "um"],
  [words("(?:um )?halb (\\d\\d?)"), (_, hour) => `um ${Number(hour) - 1 || 12}:30 Uhr`],
  [words("(\\d\\d?) ?uhr (\\d\\d)"), (_, hour, minute) => `${hour}:${minute} Uhr`],
  [/(?<=\b(?:at|um) \d\d?)\.(?=\d\d\b)|(?<=\d)\.(?=\d\d ?uhr)/i, () => ":"],
  // In `um 12 am Freitag`, `am` belongs to the day.
  [/(?<=\bum [\d:]+) am(?= |$)/i, () => " Uhr am"],
];

/** What chrono-node does not read, or reads as another time than the manual states. */
const OWN_WORDS: readonly [RegExp, (groups: (string | undefined)[], clock: Date) => Phrase][] = [
  [words("next week|(?:nächste|kommende) woche"), () => ({ isNextWeek: true })],
  [
    words("(?:(?:at|um) )?(?:midnight|mitternacht|24:00(?: uhr)?|24 uhr)"),
    () => ({ time: { hour: 24, minute: 0 } }),
  ],
  [words("(?:(?:at|around|um|gegen) )?(?:noon|mittags?)"), () => ({ time: { hour: 12, minute: 0 } })],
  [words("tonight|heute nacht"), (_, clock) => ({ days: [dateOf(clock)], partHour: 20 })],
  [words("this(?= (?:morning|afternoon|evening))"), (_, clock) => ({ days: [dateOf(clock)] })],
  [
    words(
      "(?<= )(?:(?:in the )?morning|früh|morgens|(?:am )?vormittags?|(?<=(?:heute|tag|woch|uhr) )morgen(?=$| um))",
    ),
    () => ({ partHour: 9 }),
  ],
  [words("(?<= )(?:(?:in the )?afternoon|(?:am )?nachmittags?)"), () => ({ partHour: 15 })],
  [words("(?<= )(?:(?:in the )?evening|(?:am )?abends?)"), () => ({ partHour: 18 })],
  [words("(?<= )(?:(?:at )?night|nachts)"), () => ({ partHour: 20 })],
  [words("(?:(?:on|am) )?(?:den )?(\\d\\d?)\\. ?(\\d\\d?)\\.(?: ?(\\d{4}|\\d\\d(?! uhr)))?"), dottedDate],
  [words("(?:on|am) (\\d\\d?)\\.(\\d\\d?)"), dottedDate],
  [
    words("(?:on the|am) (\\d\\d?)(?:st|nd|rd|th|\\.)(?= *$| (?:at|um) )"),
    ([date]) => ({ days: [{ kind: "date", date: Number(date) }] }),
  ],
];

/** People also write about the sun. Days that are past or vague are left for a question. */
const NO_DAY = words(
  "(?<!(?:on|am|next|nächste[nr]?|kommende[nr]?) )(?:sun|mon|tues?|wed|thu(?:rs?)?|fri?|sat?|so|mo|di|mi|do)\\.?|week(?:day|end)|last|past|letzte[nr]?|end|ago|before|after(?! tomorrow)",
);
/** Before a date, which chrono-node reads without it. */
const ON = /^(?:on|am) (?:the |den )?(?=\d|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))/i;
const BETWEEN = /^(?:[ ,]|\b(?:at|on|um|am|the|den)\b)*$/i;
const CLOCK = /(?:\b(?:at|um) (\d\d?)(?![\d/.])|(\d\d?)(?=:\d\d| ?uhr| ?o'?clock| ?[ap]\.?m\b))(:\d\d)?/i;
const RELATIVE = /\bin (?:\d|\p{L}+ )|from now/iu;

/** The longest phrase that begins at `start`. */
export function phraseAt(text: string, start: number, now: Date): Found | undefined {
  const head = text.slice(start, start + PHRASE_CHARS_MAX + 1);
  const ends = [...head.matchAll(/(?<=\S)(?=[.,:;!?]*(?:\s|$))/g)].map(({ index }) => index);
  for (const length of ends.filter((end) => end <= PHRASE_CHARS_MAX).reverse()) {
    const phrase = phraseOf(head.slice(0, length), now);
    if (phrase !== undefined) return { phrase, start, end: start + length };
  }
  return undefined;
}

/** The longest phrase that ends with the text, and begins at `from` or later. */
export function lastPhrase(text: string, from: number, now: Date): Found | undefined {
  const offset = Math.max(from, text.length - PHRASE_CHARS_MAX);
  for (const { index } of text.slice(offset).matchAll(/(?<=\s)\S/g)) {
    const tail = text.slice(offset + index);
    const phrase = phraseOf(tail, now) ?? phraseOf(tail.replace(/[.!?\s]+$/, ""), now);
    if (phrase !== undefined) return { phrase, start: offset + index, end: text.length };
  }
  return undefined;
}

/** Undefined unless every word is understood. */
export function phraseOf(typed: string, now: Date): Phrase | undefined {
  if (typed.length > PHRASE_CHARS_MAX) return undefined;
  const all = typed.trim().split(/\s+/);
  const zones = all.map((word, index) => (index === 0 ? undefined : zoneAtStart(word)));
  const named = zones.findIndex((found, index) => found !== undefined && found.length === all[index]?.length);
  const zone = zones[named]?.zone;
  const clock = clockIn(zone, now);
  let text = all.filter((_, index) => index !== named).join(" ");
  for (const [pattern, spelling] of SPELLINGS) text = text.replace(pattern, spelling);

  const parts: (Phrase | undefined)[] = [];
  for (const [pattern, read] of OWN_WORDS) {
    const match = pattern.exec(text);
    if (match === null) continue;
    parts.push(read(match.slice(1), clock));
    text = text.replace(pattern, "");
  }
  text = text.replace(/^[ ,]+|[ ,]+$/g, "").replace(/ +/g, " ");
  if (text !== "") parts.push(...readByLibrary(text, clock));
  const phrase = parts.reduce(joined, {});
  if (phrase === undefined || parts.length === 0) return undefined;
  if (zone === undefined) return phrase;
  return phrase.time === undefined ? undefined : { ...phrase, zone };
}

/** Undefined if both state the same thing, or if one is a delay, which stands alone. */
export function joined(one: Phrase | undefined, other: Phrase | undefined): Phrase | undefined {
  if (one === undefined || other === undefined) return undefined;
  const both = { ...one, ...other };
  const count = Object.keys(both).length;
  if (count < Object.keys(one).length + Object.keys(other).length) return undefined;
  if (both.isNextWeek && both.days?.some(({ kind }) => kind === "date")) return undefined;
  return both.delayMs !== undefined && count > 1 ? undefined : both;
}

/** Contains `undefined` if no language accounts for the whole text. */
function readByLibrary(typed: string, clock: Date): (Phrase | undefined)[] {
  if (NO_DAY.test(typed)) return [undefined];
  const text = typed.replace(ON, "");
  for (const language of [english, german]) {
    const results = language.parse(text, clock);
    let end = 0;
    const isWhole = results.every(({ index, text: read }) => {
      const isNext = end === 0 ? index === 0 : BETWEEN.test(text.slice(end, index));
      end = index + read.length;
      return isNext;
    });
    if (!isWhole || end < text.length) continue;
    const parts = results.map((result) => {
      if (!isDelay(result)) return certainIn(result, clock, text === typed);
      const at = language.parseDate(result.text, STEADY_DAY);
      return { delayMs: (at?.getTime() ?? Number.NaN) - STEADY_DAY.getTime() };
    });
    if (!parts.includes(undefined)) return parts;
  }
  return [undefined];
}

function isDelay({ start, text }: ParsedResult): boolean {
  return start.isCertain("hour") && /^in |from now$/i.test(text) && !CLOCK.test(text);
}

/** `isBare`: no `on` stands before it. */
function certainIn(result: ParsedResult, clock: Date, isBare: boolean): Phrase | undefined {
  const { start, end, text } = result;
  // A range is not one time, and chrono-node takes the `est` of `est. costs` for a zone.
  if (end || start.isCertain("timezoneOffset")) return undefined;
  const time = start.isCertain("hour") ? timeIn(result) : undefined;
  if (start.isCertain("hour") && time === undefined) return undefined;
  const day = dayIn(result, clock, isBare && !/\b(?:on|am) \d/i.test(text));
  // A month alone, as in `March at 9`, is no day.
  if (day === undefined && (time === undefined || start.isCertain("month"))) return undefined;
  return { ...day, ...(time && { time }) };
}

function timeIn({ start, text }: ParsedResult): TimeOfDay | undefined {
  const [match, afterAt, alone, minutes] = CLOCK.exec(text) ?? [];
  if (match === undefined) return undefined;
  const time = { hour: start.get("hour") ?? 0, minute: start.get("minute") ?? 0 };
  const hasHalf = /\d ?[ap]\.?m?\b/i.test(text);
  const typedHour = afterAt ?? alone ?? "";
  if (hasHalf && Number(typedHour) > 12) return undefined;
  if (hasHalf || typedHour.startsWith("0") || time.hour > 12) return time;
  return { ...time, open: /uhr/i.test(text) ? "uhr" : minutes === undefined ? "hour" : "minutes" };
}

function dayIn({ start, text }: ParsedResult, clock: Date, isBare: boolean): Phrase | undefined {
  const [year, month, date] = [start.get("year") ?? 0, start.get("month") ?? 0, start.get("day") ?? 0];
  if (RELATIVE.test(text) && start.isCertain("month")) {
    // A month after 31 January ends in February.
    const overflows = /mon(?:th|at)/i.test(text) && !start.isCertain("day") && date < clock.getDate();
    return { days: [dateOf(new Date(year, month - 1, overflows ? 0 : date))], keepsTime: true };
  }
  const weekday: Day | undefined = start.isCertain("weekday")
    ? { kind: "weekday", weekday: start.get("weekday") ?? 0, isNext: /next|nächste|kommende/i.test(text) }
    : undefined;
  if (!start.isCertain("day")) return weekday && { days: [weekday] };
  const day = { kind: "date", month, date, ...(start.isCertain("year") && { year }) } as const;
  // `Friday 19 December` contradicts itself if the 19th is a Saturday.
  if (weekday !== undefined && new Date(year, month - 1, date).getDay() !== weekday.weekday)
    return { days: [day, weekday] };
  if (/(?<!\d{4})\b\d\d?\/\d/.test(text) && !/\d{4}\//.test(text)) {
    const days = date <= 12 && date !== month ? [day, { ...day, month: date, date: month }] : [day];
    return { days, ...(isBare && { isDoubtful: true }) };
  }
  const isTomorrow = /(?<!after |über)(?:tomorrow|tmrw?|morgen)/i.test(text);
  return { days: [day], ...(isTomorrow && { isTomorrow }) };
}

function dottedDate([date, month, year]: (string | undefined)[]): Phrase {
  const inYear = year === undefined ? {} : { year: Number(year) + (year.length === 2 ? 2000 : 0) };
  return { days: [{ kind: "date", month: Number(month), date: Number(date), ...inYear }] };
}

function dateOf(day: Date): Day {
  return { kind: "date", year: day.getFullYear(), month: day.getMonth() + 1, date: day.getDate() };
}
