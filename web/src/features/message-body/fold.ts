// Decides how much of a message is rendered, and what is too large to be formatted.
// Tests: test/features/message-body/large-input.test.ts

import { RIGHT_TO_LEFT } from "../../core/markdown/direction.ts";
import type { Inline } from "../../core/markdown/inline.ts";
import { type Block, parse } from "../../core/markdown/parse.ts";
import { textOf } from "../../core/markdown/plain-text.ts";

interface Size {
  lines: number;
  chars: number;
  elements: number;
}

/** More than a collapsed message has room for: about 24 lines of 80 characters. */
const FOLDED: Size = { lines: 24, chars: 2_000, elements: 300 };
/** A slow phone renders these in a third of a second. */
const ELEMENTS_MAX = 1_500;
/** The layout of a table takes much longer with each further column. */
const COLUMNS_MAX = 50;
/** With its frame and its button. */
const CODE_ELEMENTS = 10;
/** A line break, or what may become a mention or the image of an emoji. */
const SIGN = /\n|[@＠#＃](?!\s)|:(?!\d\d:)[\w+-]+:/g;

/** The blocks of a text, with oversized tables as code. Undefined if the whole text has to stay as it was typed. */
export function formatted(text: string): readonly Block[] | undefined {
  const blocks = parse(text).map(withPlainTables);
  return elementsIn(blocks) > ELEMENTS_MAX ? undefined : blocks;
}

/** About how many elements a text has when it is not collapsed. */
export function elementsOfText(text: string): number {
  const blocks = formatted(text);
  return blocks === undefined ? CODE_ELEMENTS : 1 + elementsIn(blocks);
}

function withPlainTables(block: Block): Block {
  switch (block.kind) {
    case "table": {
      const isWide = [block.head ?? [], ...block.rows].some((row) => row.length > COLUMNS_MAX);
      const isOversized = isWide || elementsIn([block]) > ELEMENTS_MAX;
      return isOversized ? { kind: "code", text: block.source, language: undefined } : block;
    }
    case "quote":
      return { ...block, children: block.children.map(withPlainTables) };
    case "list":
      return {
        ...block,
        items: block.items.map((item) => ({ ...item, children: item.children.map(withPlainTables) })),
      };
    default:
      return block;
  }
}

/** Stops counting soon after the limit. */
function elementsIn(blocks: readonly Block[]): number {
  const left = { lines: Infinity, chars: Infinity, elements: ELEMENTS_MAX };
  cut(blocks, left);
  return ELEMENTS_MAX - left.elements;
}

/** Counts what is shown: the address of a link may be long. */
export function isLong(blocks: readonly Block[]): boolean {
  const text = textOf(blocks);
  return (
    text.length > FOLDED.chars ||
    text.split("\n").length > FOLDED.lines ||
    elementsIn(blocks) > FOLDED.elements
  );
}

/** What a collapsed message renders, and the text that follows, which a copy of the message needs. */
export function fold(blocks: readonly Block[]): { beginning: readonly Block[]; rest: string } {
  const beginning = cut(blocks, { ...FOLDED });
  const [shown, whole] = [textOf(beginning, true), textOf(blocks, true)];
  let end = 0;
  while (end < shown.length && shown[end] === whole[end]) end += 1;
  return { beginning, rest: whole.slice(end).replace(/^\n/, "") };
}

/** The beginning of the blocks that fits into `left`, from which its size is subtracted. */
function cut(all: readonly Block[], left: Size): Block[] {
  const isSpent = () => left.lines < 0 || left.chars < 0 || left.elements < 0;

  /** Each part is one element, unless it is a text. */
  function take<Part>(parts: readonly Part[], shorten: (part: Part) => Part): Part[] {
    const taken: Part[] = [];
    for (const part of parts) {
      if (isSpent()) break;
      if ((part as Inline).kind !== "text") left.elements -= 1;
      taken.push(shorten(part));
    }
    return taken;
  }

  function lengthOf(text: string, isCode: boolean): number {
    // Lines that change direction are elements.
    const perLine = !isCode && RIGHT_TO_LEFT.test(text) ? 1 : 0;
    let shown = text.slice(0, left.chars);
    for (const { 0: sign, index } of shown.matchAll(isCode ? /\n/g : SIGN)) {
      if (sign === "\n") left.lines -= 1;
      left.elements -= sign === "\n" ? perLine : 1;
      if (!isSpent()) continue;
      shown = shown.slice(0, index);
      break;
    }
    left.chars -= text.length;
    // Not within a word, and never between the two halves of a character.
    if (left.chars < 0 && text[shown.length] !== "\n") return shown.search(/(?:\s\S{0,80}|[\ud800-\udbff])?$/);
    return shown.length;
  }

  function inline(part: Inline): Inline {
    if ("children" in part) return { ...part, children: take(part.children, inline) };
    return { ...part, text: part.text.slice(0, lengthOf(part.text, part.kind === "code")) };
  }

  function row(cells: readonly (readonly Inline[])[]) {
    const taken = take(cells, (cell) => take(cell, inline));
    left.lines -= 1;
    return taken;
  }

  function block(one: Block): Block {
    switch (one.kind) {
      case "paragraph":
      case "heading": {
        const children = take(one.children, inline);
        left.lines -= 1;
        return { ...one, children };
      }
      case "code": {
        const shownLength = lengthOf(one.text, true);
        left.lines -= 1;
        left.elements -= CODE_ELEMENTS;
        return { ...one, shownLength };
      }
      case "quote":
        return { ...one, children: take(one.children, block) };
      case "list":
        return { ...one, items: take(one.items, (item) => ({ ...item, children: take(item.children, block) })) };
      case "table":
        return { ...one, head: one.head && row(one.head), rows: take(one.rows, row) };
      default:
        return one;
    }
  }

  return take(all, block);
}
