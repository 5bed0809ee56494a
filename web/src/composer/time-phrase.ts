// Reads a phrase such as `in 2 hours`, `tomorrow at 9` or `am 24.12. um 15:30`.
// Tests: test/composer/reminder.test.ts

import { type Zone, zoneAtStart } from "./time-zone.ts";

export interface TimeOfDay {
  hour: number;
  minute: number;
  /** Only an hour, which may be one of the afternoon: `at 3`. */
  is_rough?: boolean;
}

export type Day =
  /** `keeps_time`: `in 3 days` means the same time of day. */
  | { kind: "in_days"; days: number; keeps_time?: boolean }
  | { kind: "in_months"; months: number }
  /** From 0 for Sunday. `is_next`: not today. */
  | { kind: "weekday"; weekday: number; is_next: boolean }
  /** As typed: there may be no such date. */
  | { kind: "date"; year?: number; month: number; date: number };

export interface Phrase {
  /** Where it ends in the text. */
  end: number;
  /** The higher, the less it can be a part of the text: a bare `Monday` often is. */
  precision: number;
  delay_ms?: number;
  day?: Day;
  /** As typed: there may be no such time. */
  time?: TimeOfDay;
  /** A part of the day, by its usual time: `tomorrow evening`. */
  part?: TimeOfDay;
  /** Only behind a time. Without it, the day and the time are those of the user's clock. */
  zone?: Zone;
}

type Found = Partial<Phrase> & { precision: number };
type Element = [pattern: RegExp, read: (groups: (string | undefined)[]) => Found];

/** Not within a word or a number, and not `Friday's`. */
const element = (pattern: string, read: Element[1]): Element => [
  new RegExp(`(?:${pattern})(?![\\p{L}\\p{N}'’%€$-]|[:.,]\\d)`, "iuy"),
  read,
];

const AMOUNTS: Readonly<Record<string, number>> = {
  "half an": 0.5, "half a": 0.5, "einer halben": 0.5,
  anderthalb: 1.5, eineinhalb: 1.5, zweieinhalb: 2.5,
  an: 1, a: 1, one: 1, einer: 1, einem: 1,
  two: 2, three: 3, four: 4, five: 5, six: 6, ten: 10,
  zwei: 2, drei: 3, vier: 4, fünf: 5, sechs: 6, zehn: 10,
};
const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const UNITS: readonly [RegExp, number][] = [
  [/^viertelstunde$/i, 15 * MINUTE_MS],
  [/^se|^s$/i, SECOND_MS],
  [/^m/i, MINUTE_MS],
  [/^h|^st/i, HOUR_MS],
];
const AMOUNT = `\\d+(?:[.,]\\d+)?|(?:${Object.keys(AMOUNTS).join("|")})(?=\\s)`;
const STEP = `(${AMOUNT})\\s*(seconds?|secs?|sekunden?|minutes?|minuten?|mins?|m|hours?|hrs?|h|stunden?|std|viertelstunde)(?!\\p{L})\\.?`;

const WEEKDAYS = [
  "sunday|sonntag", "monday|montag", "tuesday|dienstag", "wednesday|mittwoch",
  "thursday|donnerstag", "friday|freitag", "saturday|samstag|sonnabend",
];
/** Only behind `on`: people also write about the sun. */
const SHORT_WEEKDAYS = ["sun|so", "mon|mo", "tues?|di", "wed|mi", "thu(?:rs?)?|do", "fri?", "sat?"];
const MONTHS = [
  "jan(?:uary|uar)?", "feb(?:ruary|ruar)?", "mar(?:ch)?|märz", "apr(?:il)?", "may|mai", "june?|juni",
  "july?|juli", "aug(?:ust)?", "sep(?:t|tember)?", "o[ck]t(?:ober)?", "nov(?:ember)?", "de[cz](?:ember)?",
];
const NEXT = "next|nächste[nr]?|kommende[nr]?";
const AT = "(?:at|around|um|gegen)\\s+";

const DAYS: readonly Element[] = [
  element("today|heute|this(?=\\s+(?:morning|afternoon|evening))", () => inDays(0)),
  element("tonight", () => ({ ...inDays(0), part: { hour: 20, minute: 0 } })),
  element("(?:the\\s+)?day after tomorrow|übermorgen", () => inDays(2)),
  element("tomorrow|tmrw|morgen", () => inDays(1)),
  element("next week|nächste woche", () => weekday(1, true, 1)),
  element(`in\\s+(${AMOUNT})\\s*(days?|tag(?:en?)?|weeks?|wochen?|months?|monat(?:en?)?)`, ([amount, unit]) => {
    const count = amountOf(amount);
    if (/^m/i.test(unit ?? "")) return { precision: 4, day: { kind: "in_months", months: count } };
    const days = Math.round(/^w/i.test(unit ?? "") ? 7 * count : count);
    return { precision: 4, day: { kind: "in_days", days, keeps_time: true } };
  }),
  ...WEEKDAYS.map((names, index) =>
    element(`(?:(on|this|am|diesen)\\s+)?(?:(${NEXT})\\s+)?(?:${names})`, ([on, next]) =>
      weekday(index, next !== undefined, (on ?? next) === undefined ? 0 : 1),
    ),
  ),
  ...SHORT_WEEKDAYS.map((names, index) =>
    element(`(?:on|am|(${NEXT}))\\s+(?:${names})`, ([next]) => weekday(index, next !== undefined, 1)),
  ),
  element("(?:(?:on|am)\\s+)?(\\d{4})-(\\d\\d?)-(\\d\\d?)", ([year, month, day]) => date(day, month, year)),
  element("(?:(?:on|am)\\s+)?(?:den\\s+)?(\\d\\d?)\\.\\s?(\\d\\d?)\\.(?:\\s?(\\d{4}|\\d\\d(?![:.\\d]|\\s*uhr)))?", ([day, month, year]) =>
    date(day, month, year),
  ),
  element("(?:on|am)\\s+(\\d\\d?)\\.(\\d\\d?)", ([day, month]) => date(day, month)),
  ...MONTHS.flatMap((names, index) => [
    element(
      `(?:(?:on|am)\\s+)?(?:the\\s+)?(\\d\\d?)(?:st|nd|rd|th|\\.)?\\s+(?:of\\s+)?(?:${names})\\.?(?:,?\\s+(\\d{4}))?`,
      ([day, year]) => date(day, String(index + 1), year),
    ),
    element(`(?:on\\s+)?(?:${names})\\.?\\s+(\\d\\d?)(?:st|nd|rd|th)?(?:,?\\s+(\\d{4}))?`, ([day, year]) =>
      date(day, String(index + 1), year),
    ),
  ]),
];

const TIMES: readonly Element[] = [
  element(`(?:${AT})?(?:noon|mittag)s?`, () => time("12")),
  element(`(?:${AT})?(?:midnight|mitternacht)`, () => time("24")),
  element(`(?:um\\s+)?halb\\s+(\\d\\d?)`, ([hour]) => time(String(Number(hour) - 1), "30")),
  // In `um 12 am Freitag`, `am` belongs to the day.
  element(`(?:(?:at|around)\\s+)?(\\d\\d?)(?:[:.](\\d\\d))?\\s*([ap])\\.?m\\.?(?!\\s+(?:\\d|\\p{L}+tag|mittwoch))`, ([hour, minute, half]) => {
    const is_valid = Number(hour) >= 1 && Number(hour) <= 12;
    const after_noon = half?.toLowerCase() === "p" ? 12 : 0;
    return time(is_valid ? String((Number(hour) % 12) + after_noon) : "99", minute);
  }),
  element(`(?:${AT})?(\\d\\d?)(?:[:.](\\d\\d))?\\s*uhr(?:\\s+(\\d\\d))?`, ([hour, minute, more]) => time(hour, minute ?? more)),
  element(`(?:${AT})?(\\d\\d?):(\\d\\d)`, ([hour, minute]) => time(hour, minute)),
  element(`${AT}(\\d\\d?)\\.(\\d\\d)`, ([hour, minute]) => time(hour, minute)),
  element(`${AT}(\\d\\d?)`, ([hour]) => ({
    precision: 2,
    time: { hour: Number(hour), minute: 0, is_rough: true },
  })),
];

/** Only behind a day or a time. */
const PARTS: readonly Element[] = [
  element("(?:in the\\s+)?morning|früh|morgens?|vormittags?", () => ({ precision: 0, part: { hour: 9, minute: 0 } })),
  element("(?:in the\\s+)?afternoon|nachmittags?", () => ({ precision: 0, part: { hour: 15, minute: 0 } })),
  element("(?:in the\\s+)?evening|abends?", () => ({ precision: 0, part: { hour: 18, minute: 0 } })),
];

const DELAY = new RegExp(`in\\s+${STEP}(?:\\s*(?:,|and|und)?\\s*${STEP})?(?![\\p{L}\\p{N}])`, "iuy");

/** The longest phrase that begins at `start`. */
export function phraseAt(text: string, start: number): Phrase | undefined {
  const delay = matchAt(DELAY, text, start);
  if (delay !== null) {
    const [{ length }, amount, unit, more, more_unit] = delay;
    return {
      end: start + length,
      precision: 5,
      delay_ms: delayOf(amount, unit) + (more === undefined ? 0 : delayOf(more, more_unit)),
    };
  }
  let phrase: Phrase | undefined;
  for (;;) {
    const from = phrase === undefined ? start : phrase.end + spaceAt(text, phrase.end);
    const found = next(text, from, phrase);
    if (found === undefined) return phrase;
    phrase = {
      ...phrase,
      ...found,
      precision: Math.max(found.precision, phrase?.precision ?? 0),
    };
  }
}

function next(text: string, from: number, phrase: Phrase | undefined): Phrase | undefined {
  const elements = [
    ...(phrase?.day === undefined ? DAYS : []),
    ...(phrase?.time === undefined ? TIMES : []),
    ...(phrase !== undefined && phrase.part === undefined ? PARTS : []),
  ];
  for (const [pattern, read] of elements) {
    const match = matchAt(pattern, text, from);
    if (match !== null) return { ...read(match.slice(1)), end: from + match[0].length };
  }
  if (phrase?.time === undefined || phrase.zone !== undefined) return undefined;
  const named = zoneAtStart(text.slice(from));
  return named && { precision: 0, zone: named.zone, end: from + named.length };
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function spaceAt(text: string, at: number): number {
  return /^,?\s*/.exec(text.slice(at, at + 8))?.[0].length ?? 0;
}

function amountOf(typed = ""): number {
  return AMOUNTS[typed.toLowerCase()] ?? Number(typed.replace(",", "."));
}

function delayOf(amount: string | undefined, unit = ""): number {
  return Math.round(amountOf(amount) * (UNITS.find(([name]) => name.test(unit))?.[1] ?? NaN));
}

function inDays(days: number): Found {
  return { precision: 1, day: { kind: "in_days", days } };
}

function weekday(weekday: number, is_next: boolean, precision: number): Found {
  return { precision, day: { kind: "weekday", weekday, is_next } };
}

function date(day: string | undefined, month: string | undefined, year?: string): Found {
  const in_year = year === undefined ? {} : { year: Number(year) + (year.length === 2 ? 2000 : 0) };
  return { precision: 3, day: { kind: "date", month: Number(month), date: Number(day), ...in_year } };
}

function time(hour: string | undefined, minute = "0"): Found {
  return { precision: 3, time: { hour: Number(hour), minute: Number(minute) } };
}
