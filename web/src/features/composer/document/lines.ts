// Helpers for a line of the document: the text nodes of one paragraph.

import { Fragment, Mark, type Node } from "prosemirror-model";

import { autoLinks } from "../../../core/markdown/address.ts";
import { schema } from "./schema.ts";

const { link, code } = schema.marks;

/** Splits text nodes at their line breaks. */
export function splitLines(nodes: readonly Node[]): Node[][] {
  const lines: Node[][] = [[]];
  for (const node of nodes)
    for (const [index, text] of node.textContent.split(/\r\n?|\n/).entries()) {
      if (index > 0) lines.push([]);
      if (text !== "") lines.at(-1)?.push(schema.text(text, node.marks));
    }
  return lines;
}

/** Whether readers might get a heading, a rule or a table instead of this line. */
export function looksLikeSource(text: string): boolean {
  return /^#{1,6}[ \t]|\t/.test(text) || (/^[\s|:-]{2,}$/.test(text) && text.includes("-"));
}

/** Removes the link mark from a URL that becomes a link anyway, so that editing the URL also changes its target. */
export function withoutAutoLinks(line: readonly Node[]): readonly Node[] {
  const result: Node[] = [];
  const merged = Fragment.fromArray([...line]).content;
  for (const [index, node] of merged.entries()) {
    const href = link.isInSet(node.marks)?.attrs["href"];
    const others = link.removeFromSet(node.marks);
    const textOf = (other?: Node) => (other && Mark.sameSet(other.marks, others) ? other.textContent : "");
    let before = "";
    // The word before the link may consist of several nodes that have lost their links.
    for (let at = index - 1; href && textOf(result[at]) !== "" && !/\s/.test(before) && at > index - 9; at--)
      before = textOf(result[at]) + before;
    const isAuto =
      href !== undefined &&
      !code.isInSet(others) &&
      autoLinks(before + node.text + textOf(merged[index + 1])).some(
        (found) => found.index === before.length && found.typed === node.text && found.address === href,
      );
    result.push(isAuto ? node.mark(others) : node);
  }
  return Fragment.fromArray(result).content;
}
