// The team's own emoji, and where a text names one. Tests: test/core/store/custom-emoji.test.ts

import { signal } from "@preact/signals";

import type { EmojiEntry } from "../../generated/api.ts";

/** By name, in the order of the names. `features/emoji/follow-emoji.ts` keeps it up to date. */
export const customEmoji = signal<ReadonlyMap<string, EmojiEntry>>(new Map());

/** Names in colons that are not part of a word, so that `12:30:45` stays a time. */
const NAMES = /(?<![\p{L}\p{N}_:/])((?::[a-z0-9_+-]+:)+)(?![\p{L}\p{N}_])/u;

/** The text in pieces, of which each known `:name:` is one. */
export function emojiPieces(text: string): (string | EmojiEntry)[] {
  return text.split(NAMES).flatMap((part, index) => {
    if (index % 2 === 0) return part || [];
    return part
      .slice(1, -1)
      .split("::")
      .map((name) => customEmoji.value.get(name) ?? `:${name}:`);
  });
}
