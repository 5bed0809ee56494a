// Finds the time in the text of a reminder, in English and German: `call Ann tomorrow at 9`,
// `in 10 Minuten Tee holen`. Both languages always work, whatever the page is shown in.
//
// A time counts only at the start or at the end, because the text itself may contain numbers and
// days: `buy 3 tickets for Monday in 2 hours`. If there is one at both ends, they are combined, or
// the more exact one counts. Words of time that are left over lead to a question.
// Tests: test/features/slash-commands/reminder.test.ts

import { type Found, joined, lastPhrase, type Phrase, phraseAt } from "../time/phrase.ts";
import { type NoTime, type Reading, readingOf, REPEATED } from "../time/time.ts";

export type Reminder =
  | { kind: "time"; atMs: number; text: string }
  /** Without choices if the text names no time that is understood. */
  | { kind: "choices"; choices: readonly number[]; text: string }
  | { kind: "nothing"; reason: NoReminder };

export type NoReminder = NoTime | "no_text" | "for_others";

/** `me to`, `mich an`. */
const WHOM = /^(?:me|mich)(?![^\s,:])\s*/i;
const OTHERS = /^(?:[@＠#＃][^\s\d]|(?:us|everyone|everybody|uns)\s)/i;
const TO = /^[,:]?\s*to\s+/i;
const ABOUT = /^[,:]?\s*(?:to|that|about|an|daran,?|dass)\s+/i;
/** The day belongs to the text as well: `finish the slides for Monday`. */
const LINKED = /(?<!\S)(?:about|after|before|by|for|from|of|since|until|till|ab|bis|für|nach|über|von|vor|zum)\s+$/iu;

const anyOf = (...patterns: string[]) => new RegExp(`(?<!\\S)(?:${patterns.join("|")})(?![\\p{L}\\p{N}'’])`, "giu");
const MONTHS =
  "jan(?:uary?)?|feb(?:ruary?)?|march|märz|april|may|mai|ju(?:ne|ni|ly|li)|aug(?:ust)?|sept?(?:ember)?|o[ck]t(?:ober)?|nov(?:ember)?|de[cz](?:ember)?";
/** They also move a weekday: `in two weeks on Tuesday`. */
const WEEKS = [
  "(?:next|this|end of(?: the)?|nächste[ns]?|diese[ns]?|ende de[rs]) (?:month|year|monats?|jahr(?:es)?)",
  `in \\S+ (?:weeks?|months?|years?|wochen?|monat(?:en)?|jahr(?:en)?)|i[nm] (?:${MONTHS})`,
  "übernächste[ns]? (?:woche|monat)|after next",
];
const WORDS_OF_WEEKS = anyOf(...WEEKS);
const WORDS_OF_DAYS = anyOf(
  ...WEEKS,
  "(?:first|last) (?:\\S+ )?day|(?:ersten|letzten) (?:werk|arbeits)?tag|monats(?:ende|anfang|ersten|letzten)",
  "(?:on|at|an|zu) (?:christmas|easter|new year['’]?s|weihnachten|heiligabend|ostern|silvester|neujahr)",
  "today|tomorrow|tonight|heute|(?:über)?morgen|weekend|wochenende",
  "(?:(?:on|am|next|nächsten) )?(?:(?:mon|tues|wednes|thurs|fri|satur|sun)day|(?:mon|diens|donners|frei|sams|sonn)tag|mittwoch)",
  "(?:next|this|end of(?: the)?|nächste[ns]?|diese[ns]?|ende de[rs]) (?:week|woche)",
  "in \\S+ (?:days?|tagen)",
  `\\d\\d?(?:st|nd|rd|th|\\.)? (?:of )?(?:${MONTHS})|(?:${MONTHS}) \\d\\d?(?:st|nd|rd|th)?`,
  "(?:on )?the \\d\\d?(?:st|nd|rd|th)|(?:on|am) \\d\\d?[./]\\d*|\\d{4}-\\d\\d-\\d\\d",
  "(?:mon|tues?|wed|thu(?:rs?)?|fri|sat|sun)$",
);
const WORDS_OF_TIMES = anyOf(
  "(?:at|um|gegen) \\d\\d?(?:[:.]\\d\\d)?(?: ?[ap]m)?|\\d\\d?:\\d\\d|\\d\\d? ?(?:[ap]m|uhr)",
  "(?:at|um) (?:noon|midnight|half|quarter|halb|viertel|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|eins|zwei|drei|vier|fünf|sechs|sieben|acht|neun|zehn|elf|zwölf)",
  "in the (?:morning|afternoon|evening)|(?:after|before) (?:lunch|work)|mittags|nachmittags|abends",
);
/** Beside a phrase they change its meaning: `last Friday`, `2 days before Friday`, `at 3 or 4`. */
const BEFORE_PHRASE =
  /(?<!\S)(?:last|letzten?|past|quarter to|viertel(?: vor| nach)?|or|oder|\d+ ?(?:-|to|bis|vor|nach)|(?:minutes?|hours?|days?|weeks?|minuten|stunden?|tage?|wochen?) (?:before|after|from|vor|nach))\s+$/iu;
const AFTER_PHRASE = /^\s*(?:(?:or|oder|-|bis)\s|(?:and|und|to) (?:\d|a half)|after next|week(?!\S))/iu;
/** How much of the text before a phrase the patterns above can need. */
const CONTEXT_CHARS = 24;

/** `now` also has the time zone: times are those of the user's clock, unless they name a zone. */
export function reminderIn(typed: string, now: Date): Reminder {
  const trimmed = typed.trim();
  if (OTHERS.test(trimmed)) return { kind: "nothing", reason: "for_others" };
  const whole = trimmed.replace(WHOM, "");
  const lead = whole === trimmed ? TO : ABOUT;
  const body = whole.replace(lead, "");
  const first = phraseAt(body, 0, now);
  if (REPEATED.test(body.slice(0, first === undefined ? undefined : first.end + 1)))
    return { kind: "nothing", reason: "repeats" };
  const last = lastPhrase(body, first?.end ?? 0, now);
  const isLinked = last !== undefined && hasOnlyDay(last.phrase) && LINKED.test(before(body, last.start));

  const both = first && last && !isLinked ? joined(first.phrase, last.phrase) : undefined;
  const usesFirst = first !== undefined && (both !== undefined || isLinked || precision(body, first) >= precision(body, last));
  const usesLast = last !== undefined && (both !== undefined || !usesFirst);
  const phrase = both ?? (usesFirst ? first : last)?.phrase;
  const rest = body.slice(usesFirst ? first.end : 0, usesLast && !isLinked ? last.start : undefined);
  const text = rest.replace(/^[\s,:]+/, "").trimEnd().replace(/,$/, "").replace(lead, "");
  if (text === "") return { kind: "nothing", reason: phrase === undefined ? "no_time" : "no_text" };
  if (phrase?.delayMs === undefined && REPEATED.test(rest.slice(0, CONTEXT_CHARS)))
    return { kind: "nothing", reason: "repeats" };

  const reading = phrase && readingOf(phrase, now);
  const others = leftOver(text, phrase ?? {}, now);
  const isChanged =
    (usesLast && BEFORE_PHRASE.test(before(body, last.start))) || (usesFirst && AFTER_PHRASE.test(rest));
  if (reading === undefined || others !== undefined || isChanged) {
    const choices = new Set([...(others ?? []), reading].flatMap(choicesOf));
    return { kind: "choices", choices: [...choices].sort((a, b) => a - b), text };
  }
  return reading.kind === "nothing" ? reading : { ...reading, text };
}

/** What the time would be with the words in `text` that the phrase lacks; undefined if there are none. */
function leftOver(text: string, phrase: Phrase, now: Date): Reading[] | undefined {
  if (phrase.delayMs !== undefined) return undefined;
  const patterns = [
    ...(phrase.days === undefined ? [WORDS_OF_DAYS] : []),
    ...(phrase.days?.[0]?.kind === "weekday" ? [WORDS_OF_WEEKS] : []),
    ...(phrase.time === undefined ? [WORDS_OF_TIMES] : []),
  ];
  const starts = patterns.flatMap((pattern) => {
    const found = [...text.matchAll(pattern)].find(({ index }) => !LINKED.test(before(text, index)));
    return found?.index ?? [];
  });
  if (starts.length === 0) return undefined;
  const whole = joined(phrase, phraseAt(text, Math.min(...starts), now)?.phrase);
  return whole === undefined ? [] : [readingOf(whole, now)];
}

function choicesOf(reading: Reading | undefined): readonly number[] {
  if (reading === undefined || reading.kind === "nothing") return [];
  return reading.kind === "time" ? [reading.atMs] : reading.choices;
}

function before(text: string, index: number): string {
  return text.slice(Math.max(0, index - CONTEXT_CHARS), index);
}

function hasOnlyDay({ time, delayMs }: Phrase): boolean {
  return time === undefined && delayMs === undefined;
}

/** The higher, the less the words can be a part of the text: a bare `Monday` often is. */
function precision(text: string, found: Found | undefined): number {
  if (found === undefined) return -1;
  const { delayMs, keepsTime, time, days } = found.phrase;
  if (delayMs !== undefined) return 5;
  if (keepsTime) return 4;
  if (time !== undefined) return time.open === "hour" && days === undefined ? 2 : 3;
  const typed = text.slice(found.start, found.end);
  if (/\d/.test(typed)) return 3;
  return days?.[0]?.kind === "weekday" && !/\s/.test(typed) ? 0 : 1;
}
