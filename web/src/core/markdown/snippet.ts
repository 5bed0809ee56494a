// The snippet of a search hit without its notation. Tests: test/core/markdown/snippet.test.ts

import type { SnippetPiece } from "../../generated/api.ts";
import { UNSPACED } from "../text/separators.ts";
import { BOUNDARY, FORCED_SIGN, withoutMarks } from "./marks.ts";
import { plainText } from "./plain-text.ts";

/** Signs whose counterpart is outside of the snippet. */
const CUT_BEGIN = /^(…[^*~`]*?\S)(?:\*\*|~~|`)(?=\s|\p{P}|$)/u;
const CUT_END = /(^|\s)(?:\*\*|~~|`)(?=\S[^*~`]*…$)/u;
/** Without spaces, an opening sign looks like a closing one, so these are removed after parsing. */
const CUT_UNSPACED = new RegExp(`(?<=${UNSPACED})\\*\\*|\\*\\*(?=${UNSPACED})`, "gu");

export function plainSnippet(pieces: readonly SnippetPiece[]): SnippetPiece[] {
  const source = pieces.map((piece) => piece.text).join("");
  const unforced = source.replace(FORCED_SIGN, BOUNDARY);
  const plain = plainText(unforced.replace(CUT_BEGIN, "$1").replace(CUT_END, "$1"), Infinity);
  const text = /^…|…$/.test(source) ? plain.replace(CUT_UNSPACED, "") : plain;
  const result: SnippetPiece[] = [];
  let end = 0;
  let from = 0;
  for (const { text: piece, hit } of pieces) {
    const word = withoutMarks(piece);
    const at = hit === true ? sameWord(source, from, text, word) : -1;
    from += piece.length;
    // Not found in the text: it is a part of an address.
    if (at < end) continue;
    if (at > end) result.push({ text: text.slice(end, at) });
    result.push({ text: word, hit: true });
    end = at + word.length;
  }
  if (end < text.length) result.push({ text: text.slice(end) });
  return result;
}

/** Where the word is in the text: as often as in the source, it occurs before. */
function sameWord(source: string, from: number, text: string, word: string): number {
  let at = text.indexOf(word);
  for (let one = source.indexOf(word); one >= 0 && one < from; one = source.indexOf(word, one + 1))
    at = text.indexOf(word, at + 1);
  return at;
}
