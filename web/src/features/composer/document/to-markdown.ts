// Writes the field's document as Markdown. schema.ts has the rules. Tests: test/features/composer/document/

import { Fragment, type Node } from "prosemirror-model";

import { LITERAL } from "../../../core/markdown/marks.ts";
import { LIST_START_MAX } from "../../../core/markdown/parse.ts";
import { isList, schema } from "./schema.ts";
import { writeParagraphs } from "./write-paragraphs.ts";

const { paragraph, blockquote, bullet_list, ordered_list, list_item, code_block } = schema.nodes;

export function toMarkdown(doc: Node): string {
  let hasBullets = false;
  doc.descendants((node) => {
    hasBullets ||= node.type === bullet_list;
    return !node.isTextblock;
  });
  // Empty quotes, lists and code blocks are nothing to send.
  return isBlank(doc) ? "" : writeBlocks(doc, hasBullets).join("\n");
}

function writeBlocks(parent: Node, hasBullets: boolean): string[] {
  const chunks: string[][] = [];
  let paragraphs: Node[] = [];
  let above: Node | undefined;
  const flush = (below?: Node) => {
    chunks.push(
      writeParagraphs(paragraphs, { above, below, isInItem: parent.type === list_item, hasBullets }),
    );
    paragraphs = [];
  };
  for (const block of parent.content.content.flatMap(storableBlocks)) {
    if (block.type === paragraph) {
      paragraphs.push(block);
      continue;
    }
    flush(block);
    const lastLine = chunks.at(-1)?.at(-1);
    const written = writeBlock(block, hasBullets);
    // Without a blank line, two quotes would merge, and a table would take the next line for a row.
    const wouldJoin =
      lastLine !== undefined
        ? ["|", "\t"].some((border) => lastLine.includes(border) && written[0]?.includes(border))
        : block.type === blockquote && above?.type === blockquote;
    chunks.push(wouldJoin ? [""] : [], written);
    above = block;
  }
  flush();
  return chunks.flat();
}

function writeBlock(block: Node, hasBullets: boolean): string[] {
  if (block.type === code_block) return fenced(block);
  if (block.type === blockquote)
    return writeBlocks(block, hasBullets).map((line) => (line === "" ? ">" : `> ${line}`));
  return block.content.content.flatMap((item, index) => {
    const marker = itemMarker(block, index);
    // The parser reads an item's text after its checkbox.
    const box = block.type === bullet_list ? checkboxOf(item) : "";
    const lines = writeBlocks(box === "" ? item : item.cut(box.length + 1), hasBullets);
    const start = lines.findIndex((line) => line.trim() !== "");
    const content = start < 0 ? [] : lines.slice(start);
    // A marker needs text after it, and the parser takes an item's indentation from its second line.
    if (content.length === 0 || /^[ \t]/.test(content.slice(1).find((line) => line !== "") ?? ""))
      content.unshift(LITERAL);
    const [first = "", ...rest] = content;
    // "- --" would be a rule.
    const space = /^[\s-]+$/.test(box + first) ? " " : "";
    return [
      marker + space + box + first,
      ...rest.map((line) => (line === "" ? "" : " ".repeat(marker.length) + line)),
    ];
  });
}

/** The `[ ] ` or `[x] ` at the start of an item, unless it is part of code or a link. */
function checkboxOf(item: Node): string {
  const box = /^\[[ xX]\] (?=[ \t]*(?:\S|$))/.exec(item.firstChild?.textContent ?? "")?.[0] ?? "";
  const isText = [schema.marks.code, schema.marks.link].every(
    (mark) => !item.rangeHasMark(1, box.length + 1, mark),
  );
  return isText ? box : "";
}

function fenced({ textContent: code, attrs }: Node): string[] {
  const longest = (code.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length), 2);
  const fence = "`".repeat(longest + 1);
  const language = /^[\w+#.-]{1,32}$/.test(attrs["language"]) ? attrs["language"] : "";
  return [fence + language, ...code.split(/\r\n?|\n/), fence];
}

function itemMarker({ type, attrs }: Node, index: number): string {
  if (type === bullet_list) return attrs["starred"] ? "* " : "- ";
  return `${attrs["order"] + index}${attrs["bracketed"] ? ")" : "."} `;
}

/** Drops empty quotes and the empty items at the end of a list. A list that readers would get as text becomes text. */
function storableBlocks(block: Node): Node[] {
  if (!isList(block)) return block.type === blockquote && isBlank(block) ? [] : [block];
  const all = block.content.content;
  const items = all.slice(0, all.findLastIndex((item) => !isBlank(item)) + 1);
  if (items.length === 0) return [];
  if (!readsAsText(block, items)) return [block.copy(Fragment.from(items))];
  return items.flatMap((item, index) => {
    const [first = paragraph.create(), ...rest] = item.content.content;
    const line = Fragment.from(schema.text(itemMarker(block, index))).append(first.content);
    return [paragraph.create(null, line), ...rest.flatMap(storableBlocks)];
  });
}

function readsAsText({ type, attrs }: Node, items: readonly Node[]): boolean {
  if (type === ordered_list && !(attrs["order"] >= 0 && attrs["order"] <= LIST_START_MAX)) return true;
  const [only] = items;
  if (items.length > 1 || only === undefined) return false;
  if (lineCount(only) > 1) return false;
  const start = only.firstChild?.firstChild;
  return (
    type === ordered_list || attrs["starred"] || (start?.marks.length === 0 && /^\d/.test(start.textContent))
  );
}

/** Not counting blank lines. A code block has at least its fences. */
function lineCount(node: Node): number {
  if (node.type === code_block) return 2;
  if (node.type === paragraph) return isBlank(node) ? 0 : 1;
  return node.content.content.reduce((count, child) => count + lineCount(child), 0);
}

function isBlank(node: Node): boolean {
  return node.textContent.trim() === "";
}
