// Decides whether a text runs from left to right or from right to left.
//
// `dir="auto"` looks only at the first letter, so an Arabic sentence that starts with "API" would run backwards.
// Tests: test/core/markdown/direction.test.ts

import type { Inline } from "./inline.ts";
import type { Block } from "./parse.ts";

export type Direction = "ltr" | "rtl";

/** Hebrew, Arabic, Syriac, Thaana, N'Ko, Adlam and their neighbours in Unicode. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** URLs, email addresses, mentions and emoji names say nothing about the language of a sentence. */
const NOT_PROSE = /(?:https?:\/\/|www\.)\S+|[\w.+-]{0,64}[@＠#][^\s،]+|:[\w+-]{1,64}:/giu;

/**
 * The direction of most letters. The first letter decides a tie, and a text without letters has no direction.
 * Callers remove code first, and the mentions that they know, because a name may have several words.
 */
export function directionOf(text: string): Direction | undefined {
  return majority(text.replace(NOT_PROSE, " ")) ?? majority(text);
}

function majority(text: string): Direction | undefined {
  if (!RIGHT_TO_LEFT.test(text)) return /\p{L}/u.test(text) ? "ltr" : undefined;
  const letters = text.match(/\p{L}/gu) ?? [];
  const [first] = letters;
  if (first === undefined) return undefined;
  const lead = 2 * letters.filter((letter) => RIGHT_TO_LEFT.test(letter)).length - letters.length;
  return lead > 0 || (lead === 0 && RIGHT_TO_LEFT.test(first)) ? "rtl" : "ltr";
}

/** The text of a block without its code. */
export function proseOf(block: Block): string {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return inlineProse(block.children);
    case "quote":
      return block.children.map(proseOf).join("\n");
    case "list":
      return block.items.flatMap((item) => item.children.map(proseOf)).join("\n");
    case "table":
      return [...(block.head ?? []), ...block.rows.flat()].map(inlineProse).join("\n");
    default:
      return "";
  }
}

function inlineProse(parts: readonly Inline[]): string {
  return parts
    .map((part) => ("children" in part ? inlineProse(part.children) : part.kind === "text" ? part.text : " "))
    .join("");
}
