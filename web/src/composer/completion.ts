// Completion of names in the composer: `@` people, `#` rooms, `:` emoji, `/` commands.
// Tests: test/composer/completion.test.ts

import { foldName } from "../text/fold.ts";
import { bestMatches, startsWord } from "./rank.ts";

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
}

export const SUGGESTIONS_MAX = 8;

/** The trigger must be at the start of a word. */
const PARTIAL_NAME = /(?<![\p{L}\p{N}_:/@#])([@#:])([^\s@#:`]{0,32})$/u;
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
  const found = PARTIAL_NAME.exec(text.slice(line_start, caret));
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
  if (trigger === "/") return all.filter(({ name }) => name.startsWith(typed.toLowerCase()));
  // A smiley may occur within the name of an emoji.
  const offered =
    trigger === ":"
      ? all.filter(({ name }) => name.startsWith(typed) || name.includes(`_${typed}`))
      : all;
  const ranked = bestMatches(typed, offered, (suggestion) => suggestion.name, offered.length);
  const writers = ranked
    .filter((one) => one.writers_since !== undefined && startsWord(one.name, typed))
    .sort((a, b) => (a.writers_since ?? 0) - (b.writers_since ?? 0));
  return [...new Set([...writers, ...ranked])]
    .sort((a, b) => Number(a.is_self ?? false) - Number(b.is_self ?? false))
    .slice(0, SUGGESTIONS_MAX);
}

/** Whether the typed text is already the whole name, in any letter case. */
export function isComplete({ typed }: PartialName, list: readonly Suggestion[]): boolean {
  return list.some((suggestion) => foldName(suggestion.name) === foldName(typed));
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
