// Decides whether a text runs from left to right or from right to left.
//
// `dir="auto"` looks only at the first letter, so an Arabic sentence that starts with "API" would run backwards.
// Tests: test/core/markdown/direction.test.ts

import type { Inline } from "./inline.ts";
import { mentions, type Names } from "./mentions.ts";
import type { Block } from "./parse.ts";

export type Direction = "ltr" | "rtl";

/** Hebrew, Arabic, Syriac, Thaana, N'Ko, Adlam and their neighbours in Unicode. */
export const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** URLs, email addresses, mentions and emoji names say nothing about the language of a sentence. */
const NOT_PROSE = /(?:https?:\/\/|www\.)\S+|[\w.+-]{0,64}[@＠#][^\s،]+|:[\w+-]{1,64}:/giu;

/**
 * The direction of most letters, or undefined without letters. Callers remove code first. With `names`, a mention of
 * several words is ignored as a whole.
 */
export function directionOf(text: string, names?: Names): Direction | undefined {
  if (!RIGHT_TO_LEFT.test(text)) return /\p{L}/u.test(text) ? "ltr" : undefined;
  const parts =
    names === undefined
      ? [text]
      : mentions(text, names).map((part) => (part.kind === "text" ? part.text : " "));
  return majority(parts.join("").replace(NOT_PROSE, " ")) ?? majority(text);
}

function majority(text: string): Direction | undefined {
  const share = (pattern: RegExp) => {
    const all = text.match(pattern) ?? [];
    return all.filter((one) => RIGHT_TO_LEFT.test(one)).length / all.length;
  };
  const first = /\p{L}/u.exec(text)?.[0];
  if (first === undefined) return undefined;
  // Arabic and Hebrew words are short, so two English terms outweigh the sentence around them: "افتح Google Calendar".
  const isAroundTerms = RIGHT_TO_LEFT.test(first) && share(/\p{L}[\p{L}\p{M}]*/gu) >= 1 / 3;
  return isAroundTerms || share(/\p{L}/gu) > 1 / 2 ? "rtl" : "ltr";
}

export interface DirectedLines {
  direction: Direction | undefined;
  children: readonly Inline[];
}

/** Splits a paragraph where the direction of its lines changes. A line without letters follows the line above. */
export function splitByDirection(parts: readonly Inline[], names?: Names): DirectedLines[] {
  const result: { direction: Direction | undefined; children: Inline[] }[] = [];
  for (const line of linesOf(parts)) {
    const direction = directionOf(inlineProse(line), names);
    const last = result.at(-1);
    if (last === undefined || (direction && last.direction && direction !== last.direction))
      result.push({ direction, children: line });
    else {
      last.direction ??= direction;
      last.children.push(...line);
    }
  }
  return result;
}

/** Each line keeps its line break, and formatting that spans lines is repeated in each. */
function linesOf(parts: readonly Inline[]): Inline[][] {
  const lines: Inline[][] = [[]];
  for (const part of parts) {
    let pieces: Inline[] = [part];
    if ("children" in part) pieces = linesOf(part.children).map((children) => ({ ...part, children }));
    else if (part.kind === "text")
      pieces = part.text
        .split("\n")
        .map((text, at, all) => ({ ...part, text: at < all.length - 1 ? `${text}\n` : text }));
    for (const [index, piece] of pieces.entries()) {
      if (index > 0) lines.push([]);
      lines.at(-1)?.push(piece);
    }
  }
  return lines;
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
