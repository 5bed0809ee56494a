// Completion of names in the composer: `@` people, `#` rooms, `:` emoji, `/` commands.
// Tests: test/core/text/completion.test.ts

import { foldName } from "./fold.ts";
import { bestMatches, startsWord } from "./rank.ts";
import { UNSPACED } from "./separators.ts";

export type Trigger = "@" | "#" | ":" | "/";

/** A partly typed name: from its trigger to the caret. */
export interface PartialName {
  trigger: Trigger;
  /** The text after the trigger. */
  typed: string;
  /** The index of the trigger in the text. */
  start: number;
}

export interface Suggestion {
  /** Unique among the suggestions; what the user types is matched with it. */
  name: string;
  /** Replaces the typed text. */
  insert: string;
  /** Shown before the name. */
  symbol?: string;
  /** What to write after the name, such as the arguments of a command. */
  example?: string;
  /** Shown at the end of the line. */
  note?: string;
  /** How many other people wrote here since; undefined for people who did not write lately. */
  writers_since?: number;
  /** The user, who is offered last. */
  is_self?: boolean;
  /** A keyword or group, another word for `@room`, or a non-member or a room that the user has not joined. */
  kind?: "several" | "alias" | "outside";
  /** The note counts those of these users who are online. */
  onlineOf?: readonly number[];
  /** A bot's shortcut runs when it is chosen. Its name need not be unique, and its note names the bot. */
  shortcut?: { key: string; run(): void };
}

export const SUGGESTIONS_MAX = 8;
/** Places that keywords and groups keep, however many members match. */
const SEVERAL_MIN = 2;

/** The trigger must be at the start of a word, but `@` may follow a script without spaces. */
const PARTIAL_NAME = new RegExp(
  `((?<![\\p{L}\\p{N}_:/@#])[@#:]|(?<=${UNSPACED})@)([^\\s@#:\`]{0,32})$`,
  "u",
);
/** Neither a time nor a smiley, such as `:30`, `:-P` or `:DD`. */
const EMOJI_NAME = /^(?:[a-z][a-z0-9_+-]+|[+-]1)$/;

/** Only at the very start, and not in front of a word: a path is no command. */
const COMMAND_NAME = /^\/([a-z0-9_-]{0,32})$/i;
/** The first name after `/invite` or `/msg`, which needs no `@`. */
const INVITED_NAME = /^\/(?:invite|msg|dm)\s+([^\s@#:`/]{0,32})$/i;

/** Returns nothing if the text before the caret does not end with a partial name. */
export function partialNameAt(text: string, caret: number): PartialName | undefined {
  const before = text.slice(0, caret);
  const command = /^\S/.test(text.slice(caret)) ? undefined : COMMAND_NAME.exec(before)?.[1];
  if (command !== undefined) return { trigger: "/", typed: command, start: 0 };
  const invited = INVITED_NAME.exec(before)?.[1];
  if (invited !== undefined) return { trigger: "@", typed: invited, start: caret - invited.length };
  const line_start = text.lastIndexOf("\n", caret - 1) + 1;
  // Japanese input methods type the full-width signs.
  const found = PARTIAL_NAME.exec(text.slice(line_start, caret).replaceAll("＠", "@").replaceAll("＃", "#"));
  if (found === null) return undefined;
  const [, trigger, typed] = found as unknown as [string, Trigger, string];
  if (trigger === ":" && !EMOJI_NAME.test(typed)) return undefined;
  return { trigger, typed, start: line_start + found.index };
}

/** Best first. Among people, those who wrote lately come first, and the user last. */
export function suggestionsFor(
  { trigger, typed }: PartialName,
  all: readonly Suggestion[],
): Suggestion[] {
  // `/s` is no part of `/remind`.
  if (trigger === "/")
    return all.filter(({ name, note, shortcut }) =>
      shortcut ? typed === "" || startsWord(`${name} ${note}`, typed) : name.startsWith(typed.toLowerCase()),
    );
  // A smiley may occur within the name of an emoji.
  const offered =
    trigger === ":"
      ? all.filter(({ name }) => name.startsWith(typed) || name.includes(`_${typed}`))
      : all.filter(({ name, kind }) => kind === undefined || (typed === "" ? kind === "several" : startsWord(name, typed)));
  const ranked = bestMatches(typed, offered, (suggestion) => suggestion.name, offered.length);
  const writers = ranked
    .filter((one) => one.writers_since !== undefined && startsWord(one.name, typed))
    .sort((a, b) => (a.writers_since ?? 0) - (b.writers_since ?? 0));
  // `@al` and Enter must call Alice and not `@all`, so members come first unless a name is typed in full.
  const placeOf = ({ name, kind, is_self }: Suggestion) => {
    if (kind === undefined) return is_self ? 4 : typed === "" || startsWord(name, typed) ? 1 : 3;
    return foldName(name) === foldName(typed) ? 0 : kind === "outside" ? 5 : 2;
  };
  const sorted = [...new Set([...writers, ...ranked])]
    .map((suggestion) => ({ suggestion, place: placeOf(suggestion) }))
    .sort((a, b) => a.place - b.place);
  const kept = sorted.filter(({ place }) => place === 2).slice(0, SEVERAL_MIN);
  const others = sorted.filter((one) => !kept.includes(one)).slice(0, SUGGESTIONS_MAX - kept.length);
  return sorted.filter((one) => kept.includes(one) || others.includes(one)).map(({ suggestion }) => suggestion);
}

/** Whether the typed text is already the whole name, in any letter case. */
export function isComplete({ typed }: PartialName, list: readonly Suggestion[]): boolean {
  return list.some(({ name, shortcut }) => !shortcut && foldName(name) === foldName(typed));
}

/**
 * The text that replaces the partial name, and the caret behind it: after one space, which may
 * already be there.
 */
export function accept(
  text: string,
  caret: number,
  partial: PartialName,
  suggestion: Suggestion,
): { insert: string; caret: number } {
  const has_space = /^\s/.test(text.slice(caret));
  const insert = suggestion.insert + (has_space ? "" : " ");
  return { insert, caret: partial.start + insert.length + (has_space ? 1 : 0) };
}
