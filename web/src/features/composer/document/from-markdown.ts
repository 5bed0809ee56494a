// Builds the field's document from a message, with the parser that also renders it for readers.
// Tests: test/features/composer/document/

import { Fragment, type Mark, type Node } from "prosemirror-model";

import type { Inline } from "../../../core/markdown/inline.ts";
import { inlines } from "../../../core/markdown/inline.ts";
import { LITERAL } from "../../../core/markdown/marks.ts";
import { type Block, type ListItem, parse } from "../../../core/markdown/parse.ts";
import { looksLikeSource, splitLines, withoutAutoLinks } from "./lines.ts";
import { schema } from "./schema.ts";

const { nodes, marks } = schema;
const MARKS = { emphasis: marks.em, strong: marks.strong, strike: marks.strike };

export function fromMarkdown(text: string): Node {
  const blocks = blockNodes(parse(text), text.includes(LITERAL));
  // The parser drops trailing white space, but a draft continues there: after "@Ann ", or below a quote.
  const [first = "", ...below] = text.slice(text.trimEnd().length).split(/\r\n?|\n/);
  const last = blocks.at(-1);
  if (last === undefined) return nodes.doc.create(null, paragraph([]));
  if (first !== "" && last.type === nodes.paragraph && !/\s$/.test(last.textContent))
    blocks[blocks.length - 1] = last.copy(last.content.addToEnd(schema.text(first)));
  return nodes.doc.create(null, [...blocks, ...below.map(() => paragraph([]))]);
}

function blockNodes(blocks: readonly Block[], hasEscapes: boolean): Node[] {
  return blocks.flatMap((block): Node | Node[] => {
    switch (block.kind) {
      case "paragraph":
        return splitLines(textNodes(block.children, [])).map((line) =>
          paragraph(line, hasEscapes && looksLikeSource(line.map((node) => node.text).join(""))),
        );
      case "heading":
      case "rule":
        return paragraph(textNodes(inlines(block.source.trimStart()), []));
      case "table":
        return block.source.split("\n").map((row) => tableRow(row, block.head !== undefined));
      case "gap":
        return paragraph([]);
      case "code":
        return nodes.code_block.create({ language: block.language ?? "" }, plain(block.text));
      case "quote":
        return nodes.blockquote.create(null, blockNodes(block.children, hasEscapes));
      default: {
        const items = block.items.map((item) => listItem(item, hasEscapes));
        return block.start === undefined
          ? nodes.bullet_list.create(null, items)
          : nodes.ordered_list.create({ order: block.start, bracketed: block.is_bracketed }, items);
      }
    }
  });
}

function listItem({ checked, children }: ListItem, hasEscapes: boolean): Node {
  const blocks = blockNodes(children, hasEscapes);
  const first = (blocks[0]?.type === nodes.paragraph ? blocks.shift() : undefined) ?? paragraph([]);
  const box = checked === undefined ? "" : checked ? "[x] " : "[ ] ";
  // A box without text is no checkbox, but would become one with the space after it.
  const content = /^\[[ xX]\]\s+$/.test(first.textContent) ? first.content.cut(0, 3) : first.content;
  return nodes.list_item.create(null, [first.copy(Fragment.from(plain(box)).append(content)), ...blocks]);
}

/** Formatting never spans two cells. */
function tableRow(row: string, hasPipes: boolean): Node {
  const cells = row.split(hasPipes ? /((?<!\\)\|)/ : /(\t)/);
  return paragraph(cells.flatMap((cell) => textNodes(inlines(cell), [])));
}

function paragraph(line: readonly Node[], literal = false): Node {
  return nodes.paragraph.create({ literal }, withoutAutoLinks(line));
}

function textNodes(parts: readonly Inline[], outer: readonly Mark[]): Node[] {
  return parts.flatMap((part) => {
    if (part.kind === "text") return plain(part.text, outer);
    if (part.kind === "code") return plain(part.text, marks.code.create().addToSet(outer));
    const mark = part.kind === "link" ? marks.link.create({ href: part.address }) : MARKS[part.kind].create();
    return textNodes(part.children, mark.addToSet(outer));
  });
}

function plain(text: string, set: readonly Mark[] = []): Node[] {
  return text === "" ? [] : [schema.text(text, set)];
}
