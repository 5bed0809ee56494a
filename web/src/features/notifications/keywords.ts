// Whether a message contains a keyword. A keyword matches as a phrase does in the search, and each
// emoji in it counts as a word. The state machine has the same rules (search/keywords.rs), and the
// cases in tests/support/cases/keywords.json hold for both.

import { UNSPACED } from "../../core/text/separators.ts";
import { foldForSearch } from "../../core/text/fold.ts";

const LETTER = "[\\p{Alpha}\\p{N}\\p{M}]";

/** A letter of a script without spaces, any other word, or the signs at the end of `c++`. */
const WORD = `(?=${LETTER})${UNSPACED}\\p{M}*|(?:(?!${UNSPACED})${LETTER}|\\p{M})+|(?<=${LETTER})[+#]+(?![+#]|${LETTER})`;

/** Unicode's blocks of symbols and pictographs, without skin tones. */
const EMOJI = "[\\u2190-\\u2bff\\u{1f000}-\\u{1f3fa}\\u{1f400}-\\u{1faff}]";

const WORDS = new RegExp(WORD, "gu");
const WORDS_AND_EMOJI = new RegExp(`${WORD}|${EMOJI}`, "gu");

export function hasKeyword(body: string, keywords: readonly string[]): boolean {
  if (keywords.length === 0) return false;
  const [words, all] = termsOf(body);
  return keywords.some((keyword) => {
    const [wantedWords, wanted] = termsOf(keyword);
    // An emoji between two words does not hide a keyword that has none.
    return wanted.trim() !== "" && (wanted === wantedWords ? words : all).includes(wanted);
  });
}

/** The words of a text, and its words and emoji, each with a space on both sides. */
function termsOf(text: string): [string, string] {
  const folded = foldForSearch(text);
  const spaced = (pattern: RegExp) => ` ${folded.match(pattern)?.join(" ") ?? ""} `;
  return [spaced(WORDS), spaced(WORDS_AND_EMOJI)];
}
