// Collects pasted text and blocks in reading order, and turns them into nodes of the document.

import { Fragment, type Mark, type Node } from "prosemirror-model";

import { looksLikeSource, withoutAutoLinks } from "./lines.ts";
import { schema } from "./schema.ts";

const { paragraph, bullet_list, ordered_list, list_item } = schema.nodes;

export interface ItemPlace {
  /** Word, Google Docs and Slack write a nested list as a flat one whose items have levels. */
  level: number;
  /** Undefined for a bullet. */
  number: number | undefined;
  bracketed: boolean;
}

interface List extends ItemPlace {
  items: Entry[][];
}

type Entry = Node | List;

export class BlockBuilder {
  private readonly entries: Entry[] = [];
  private line: Node[] = [];
  /** Collapsed white space, which counts only if text follows on the same line. */
  private space: Node | undefined;
  private wantsGap = false;

  /** `keepsSource`: lines that look like a heading, table or rule are meant as one. */
  constructor(private readonly keepsSource: boolean) {}

  /** Adds text whose white space collapses, as in HTML. */
  addText(text: string, marks: readonly Mark[]): void {
    const collapsed = text.replace(/[ \t\n\f]+/g, " ");
    const words = collapsed.replace(/^ | $/g, "");
    if (collapsed.startsWith(" ")) this.space ??= schema.text(" ", marks);
    if (words === "") return;
    this.addVerbatim(words, marks);
    if (collapsed.endsWith(" ")) this.space = schema.text(" ", marks);
  }

  addVerbatim(text: string, marks: readonly Mark[]): void {
    for (const [index, part] of text.split("\n").entries()) {
      if (index > 0) this.breakLine();
      if (part === "") continue;
      if (this.space !== undefined && this.line.length > 0) this.line.push(this.space);
      this.space = undefined;
      // Editors write non-breaking spaces only to keep spaces from collapsing, except between two words.
      this.line.push(schema.text(part.replace(/(?<!\S)\u00a0|\u00a0(?!\S)/g, " "), marks));
    }
  }

  /** Ends the line even if it is empty. */
  breakLine(): void {
    const text = this.line.map((node) => node.text).join("");
    const literal = !this.keepsSource && looksLikeSource(text);
    this.push(paragraph.create({ literal }, text.trim() === "" ? null : withoutAutoLinks(this.line)));
    this.line = [];
    this.space = undefined;
  }

  endLine(): void {
    if (this.line.length > 0) this.breakLine();
  }

  /** Asks for a blank line before the next paragraph. */
  addGap(): void {
    this.endLine();
    this.wantsGap = true;
  }

  addBlocks(blocks: readonly Node[]): void {
    this.endLine();
    for (const block of blocks) this.push(block);
  }

  addItem(place: ItemPlace, blocks: readonly Node[]): void {
    this.endLine();
    let siblings = this.entries;
    let last = siblings.at(-1);
    while (isList(last) && last.level < place.level) {
      siblings = last.items.at(-1) ?? [];
      last = siblings.at(-1);
    }
    const next = isList(last) && last.number !== undefined ? last.number + last.items.length : undefined;
    if (isList(last) && next === place.number) last.items.push([...blocks]);
    else siblings.push({ ...place, items: [[...blocks]] });
  }

  /** The blocks, without blank lines at either end. */
  finish(): Node[] {
    this.endLine();
    const blocks = this.entries.map(toNode);
    const isFilled = (block: Node) => block.type !== paragraph || block.childCount > 0;
    return blocks.slice(blocks.findIndex(isFilled), blocks.findLastIndex(isFilled) + 1);
  }

  private push(block: Node): void {
    const isText = (entry?: Entry) => !isList(entry) && entry?.type === paragraph && entry.childCount > 0;
    if (this.wantsGap && isText(block) && isText(this.entries.at(-1))) this.entries.push(paragraph.create());
    this.wantsGap = false;
    this.entries.push(block);
  }
}

function isList(entry: Entry | undefined): entry is List {
  return entry !== undefined && "items" in entry;
}

function toNode(entry: Entry): Node {
  if (!isList(entry)) return entry;
  const items = entry.items.map((item) => {
    const blocks = Fragment.from(item.map(toNode));
    return list_item.create(
      null,
      blocks.firstChild?.type === paragraph ? blocks : blocks.addToStart(paragraph.create()),
    );
  });
  return entry.number === undefined
    ? bullet_list.create(null, items)
    : ordered_list.create({ order: entry.number, bracketed: entry.bracketed }, items);
}
