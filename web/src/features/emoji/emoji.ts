// Emoji with their GitHub names. A separate chunk, loaded when the user types the first `:`.

import { gemoji } from "gemoji";

import type { Suggestion } from "../../core/text/completion.ts";
import { bestMatches } from "../../core/text/rank.ts";
import { SLACK_NAMES } from "./slack-emoji.ts";

const inSlack = new Map(SLACK_NAMES);

export const emoji: readonly Suggestion[] = gemoji.flatMap(({ emoji: inGemoji, names }) =>
  names.map((name) => {
    const symbol = inSlack.get(name) ?? inGemoji;
    return { name, insert: symbol, symbol };
  }),
);

/** Each emoji with all words that people may look for. */
const described = gemoji.map(({ emoji: symbol, names, tags, description }) => ({
  symbol,
  words: [...names, ...tags, description].join(" ").replaceAll("_", " "),
}));
const FOUND_MAX = 40;

/** Best first. */
export function findEmoji(typed: string): string[] {
  const wanted = typed.replaceAll(":", "").replaceAll("_", " ").trim();
  if (wanted === "") return [];
  return bestMatches(wanted, described, ({ words }) => words, FOUND_MAX).map(({ symbol }) => symbol);
}

const by_name = new Map([...SLACK_NAMES, ...emoji.map(({ name, insert }) => [name, insert] as const)]);

/** Code and addresses, which stay as typed, or names in colons that are not part of a word. */
const CODE_OR_NAMES =
  /```.*?(?:```|$)|`[^`\n]*`|\bhttps?:\/\/\S+|(?<![\p{L}\p{N}_:/])(?::[a-z0-9_+-]+:)+(?![\p{L}\p{N}_])/gsu;

/** Replaces `:tada:` by 🎉. Names that no emoji has stay as typed. */
export function replaceEmojiNames(text: string): string {
  return text.replace(CODE_OR_NAMES, (match) =>
    match.startsWith(":")
      ? match.replace(/:([^:]+):/g, (typed, name: string) => by_name.get(name) ?? typed)
      : match,
  );
}
