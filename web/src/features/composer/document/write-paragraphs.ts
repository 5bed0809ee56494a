// Writes consecutive paragraphs as Markdown, with as few escapes as possible.
//
// Bots, search and the server's mention parser read the stored text, and whether a delimiter formats depends on
// everything around it. So this file does not repeat the parser's rules: it starts with every escape, and removes
// each one that the parser turns out not to need.

import type { Node } from "prosemirror-model";

import { autoLinks } from "../../../core/markdown/address.ts";
import { LITERAL, withoutMarks } from "../../../core/markdown/marks.ts";
import { columns, RULE } from "../../../core/markdown/parse.ts";
import { fromMarkdown } from "./from-markdown.ts";
import { splitLines, withoutAutoLinks } from "./lines.ts";
import { isList, linkTarget, schema } from "./schema.ts";
import { type Escapable, type Piece, writeLine } from "./write-line.ts";

const { code, link } = schema.marks;

/** How many characters one search may parse. After that, the remaining escapes stay, which readers cannot see. */
const PARSED_CHARS_MAX = 200_000;

const ITEM = /^[ \t]*(?:[-*•·▪o]|\d+[.)])[ \t]/;
const QUOTE = /^ {0,3}>/;
const TABLE_RULE = /^(?=.*\|)(?=.*-)[ \t|:-]+$/;

/** The blocks around the paragraphs, which change how a line is read. */
export interface Surroundings {
  above: Node | undefined;
  below: Node | undefined;
  isInItem: boolean;
  /** A line that starts with "+" would turn the message's bullets into minus signs. */
  hasBullets: boolean;
}

interface Line {
  nodes: readonly Node[];
  text: string;
  /** Needs an escape at its start for a reason that parsing these paragraphs alone would not show. */
  isLiteral: boolean;
}

export function writeParagraphs(paragraphs: readonly Node[], around: Surroundings): string[] {
  const lines = paragraphs.flatMap(({ content, attrs }) =>
    splitLines(content.content).map((line): Line => {
      const nodes = withoutAutoLinks(line.flatMap(storable));
      return { nodes, text: nodes.map((node) => node.text).join(""), isLiteral: attrs["literal"] };
    }),
  );
  const filled = lines.filter(({ text }) => text.trim() !== "");
  for (const line of filled) {
    const isIndented = /^\s/.test(line.text);
    const joins = (block: Node | undefined) =>
      isList(block) ? ITEM.test(line.text) : block?.type === schema.nodes.blockquote && QUOTE.test(line.text);
    line.isLiteral ||=
      (line === filled[0] && (joins(around.above) || (isIndented && isList(around.above)))) ||
      (line === filled.at(-1) && joins(around.below) && !RULE.test(line.text)) ||
      (around.isInItem && isIndented) ||
      (around.hasBullets && /^[ \t]*\+ /.test(line.text));
  }
  for (const line of lines) line.isLiteral ||= around.isInItem && line.text.trim() === "";
  separateCells(lines);
  return sections(lines).flatMap((section) => writeSection(section).split("\n"));
}

/** Removes what Markdown cannot store: stray escapes, code without text, and unsafe links. */
function storable(node: Node): Node[] {
  const isCode = code.isInSet(node.marks) && node.textContent.trim() !== "";
  const text = isCode ? node.textContent : withoutMarks(node.textContent);
  const marks = node.marks.flatMap((mark) => {
    if (mark.type !== link) return mark.type === code && !isCode ? [] : mark;
    const href = linkTarget(mark.attrs["href"]);
    return href === undefined ? [] : link.create({ href });
  });
  return text === "" ? [] : [schema.text(text, marks)];
}

/** Ends formatting at the borders of table cells. A tab within code or a link is no such border. */
function separateCells(lines: Line[]): void {
  let isTable = false;
  for (const [index, line] of lines.entries()) {
    const next = lines[index + 1];
    const isHead =
      next?.isLiteral === false &&
      TABLE_RULE.test(next.text) &&
      columns(next.text).length === columns(line.text).length;
    isTable = line.text.includes("|") && (isTable || isHead);
    line.nodes = line.nodes.flatMap((node) => {
      const keepsTabs = code.isInSet(node.marks) || link.isInSet(node.marks);
      if (node.marks.length === 0 || (keepsTabs && !isTable)) return node;
      return node.textContent
        .split(isTable ? /((?<!\\)\|)/ : /(\t)/)
        .flatMap((part, at) =>
          part === "" ? [] : storable(schema.text(part, at % 2 === 0 ? node.marks : [])),
        );
    });
    const hasInnerTab = line.nodes.some((node) => node.marks.length > 0 && node.text?.includes("\t"));
    const isNextToTabs = [lines[index - 1], lines[index + 1]].some((other) => other?.text.includes("\t"));
    line.isLiteral ||= hasInnerTab && isNextToTabs && !isTable && !/^#+ /.test(line.text);
  }
}

/** Only a list continues after a blank line, so the parts between blank lines can be searched separately. */
function sections(lines: readonly Line[]): Line[][] {
  const result: Line[][] = [];
  for (const [index, line] of lines.entries()) {
    const isStart = lines[index - 1]?.text.trim() === "" && /^\S/.test(line.text) && !ITEM.test(line.text);
    if (index === 0 || isStart) result.push([]);
    result.at(-1)?.push(line);
  }
  return result;
}

function writeSection(lines: readonly Line[]): string {
  const pieces = lines.flatMap((line, index) => [index === 0 ? "" : "\n", ...linePieces(line)]);
  const escapes = new Set(pieces.filter((piece) => typeof piece !== "string"));
  const written = () =>
    pieces
      .map((piece) => (typeof piece === "string" ? piece : escapes.has(piece) ? piece.escaped : piece.plain))
      .join("");
  if (escapes.size === 0) return written();
  const expected = appearance(lines.map((line) => line.nodes));
  let budget = PARSED_CHARS_MAX;
  const remove = (some: readonly Escapable[]): void => {
    if (budget <= 0) return;
    for (const one of some) escapes.delete(one);
    const text = written();
    budget -= text.length;
    const blocks = fromMarkdown(text).content.content;
    const isText = blocks.every((block) => block.type === schema.nodes.paragraph);
    if (isText && appearance(blocks.map((block) => block.content.content)) === expected) return;
    for (const one of some) escapes.add(one);
    if (some.length === 1) return;
    // The later half goes first, because a closing delimiter may be the end of a name: "_hi @ann_".
    remove(some.slice(some.length >> 1));
    remove(some.slice(0, some.length >> 1));
  };
  remove([...escapes]);
  return written();
}

function linePieces({ nodes, text, isLiteral }: Line): Piece[] {
  if (text.trim() === "") return isLiteral ? [] : [text];
  const pieces = writeLine(nodes);
  if (isLiteral) return [LITERAL, ...pieces];
  return ITEM.test(text) || QUOTE.test(text) ? [{ plain: "", escaped: LITERAL }, ...pieces] : pieces;
}

/** The text and formatting that readers can see, for comparison. */
function appearance(lines: readonly (readonly Node[])[]): string {
  return lines
    .map((nodes) =>
      nodes
        .map(({ textContent: text, marks }) => {
          const href = link.isInSet(marks)?.attrs["href"];
          const label = href === undefined || autoLinks(text)[0]?.address === href ? "" : href;
          const style = link.removeFromSet(marks).map((mark) => mark.type.name) + label;
          return style === "" ? text : text.replace(/\S/g, (char) => `${char}\0${style}\0`);
        })
        .join("")
        .trimEnd(),
    )
    .filter((line) => line !== "")
    .join("\n");
}
