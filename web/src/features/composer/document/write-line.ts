// Writes one line as Markdown, with an escape at every place that might need one. to-markdown.ts removes the others.

import type { Mark, Node } from "prosemirror-model";

import { autoLinks } from "../../../core/markdown/address.ts";
import { inlines } from "../../../core/markdown/inline.ts";
import { BOUNDARY, LITERAL } from "../../../core/markdown/marks.ts";
import { schema } from "./schema.ts";

const { code, link } = schema.marks;
const DELIMITERS: Readonly<Record<string, string>> = { strong: "**", em: "*", strike: "~~" };

/** Notation that has a safe form with invisible marks. An opening and a closing delimiter share one object. */
export interface Escapable {
  plain: string;
  escaped: string;
}

export type Piece = string | Escapable;

export function writeLine(line: readonly Node[]): Piece[] {
  const pieces: Piece[] = [];
  write(line.flatMap(splitEdges), [], pieces);
  return pieces;
}

/** Delimiters must touch the text that they format, so the white space at both ends becomes separate nodes. */
function splitEdges(node: Node): Node[] {
  if (code.isInSet(node.marks)) return [node];
  const text = node.textContent;
  const start = text.length - text.trimStart().length;
  const end = Math.max(start, text.trimEnd().length);
  return [text.slice(0, start), text.slice(start, end), text.slice(end)]
    .filter((part) => part !== "")
    .map((part) => schema.text(part, node.marks));
}

/** `open`: the marks that already enclose the nodes. Of the others, the longest goes outermost. */
function write(nodes: readonly Node[], open: readonly Mark[], pieces: Piece[]): void {
  let next = 0;
  for (const [at, node] of nodes.entries()) {
    if (at < next) continue;
    const [longest] = node.marks
      .filter((mark) => mark.type !== code && !mark.isInSet(open) && (mark.type === link || !isSpace(node)))
      .map((mark) => ({ mark, end: endOf(mark, nodes, at) }))
      .sort((a, b) => b.end - a.end);
    if (longest === undefined) {
      if (code.isInSet(node.marks)) writeCode(node.textContent, pieces);
      else writeText(node.textContent, link.isInSet(open) !== undefined, pieces);
      continue;
    }
    const { mark, end } = longest;
    const plain = DELIMITERS[mark.type.name];
    const delimiter = plain === undefined ? undefined : { plain, escaped: BOUNDARY + plain + BOUNDARY };
    pieces.push(...(delimiter ? [delimiter] : [boundary(), "["]));
    write(nodes.slice(at, end), [...open, mark], pieces);
    pieces.push(delimiter ?? `](${target(mark.attrs["href"])})`);
    next = end;
  }
}

function endOf(mark: Mark, nodes: readonly Node[], start: number): number {
  let end = start;
  for (let at = start, node = nodes[at]; node && mark.isInSet(node.marks); node = nodes[++at])
    if (mark.type === link || !isSpace(node)) end = at + 1;
  return end;
}

function isSpace(node: Node): boolean {
  return node.textContent.trim() === "";
}

/** Keeps notation apart from a letter, a URL or a "!" before it. */
function boundary(): Escapable {
  return { plain: "", escaped: BOUNDARY };
}

/** Delimiters that may format. Underscores within a word and delimiters between spaces never do. */
const DELIMITER = /(?<=[\p{L}\p{N}])_+(?=[\p{L}\p{N}])|(?<= )[*_~]+(?= )|(\*+|_+|~+|`+|[[\]])/gu;

function writeText(text: string, isLabel: boolean, pieces: Piece[]): void {
  // An escape would cut a URL in two.
  const urls = isLabel ? [] : autoLinks(text);
  let end = 0;
  for (const { 1: delimiter, index } of text.matchAll(DELIMITER)) {
    if (
      delimiter === undefined ||
      urls.some((url) => index >= url.index && index < url.index + url.typed.length)
    )
      continue;
    const escaped = delimiter.replace(/./g, `${LITERAL}$&`);
    // Three backticks could pair with a code block anywhere in the message.
    pieces.push(
      text.slice(end, index),
      delimiter.startsWith("```") ? escaped : { plain: delimiter, escaped },
    );
    end = index + delimiter.length;
  }
  pieces.push(text.slice(end));
}

function writeCode(text: string, pieces: Piece[]): void {
  const runs = new Set(text.match(/`+/g));
  let ticks = /^`|`$/.test(text) ? "``" : "`";
  while (runs.has(ticks)) ticks += "`";
  const space = ticks.length > 1 ? " " : "";
  const span = ticks + space + text + space + ticks;
  // A line with an escape starts no code block.
  pieces.push(span.includes("```") ? LITERAL + BOUNDARY : boundary(), span);
}

/** Percent-encodes a URL only if the notation of a link cannot contain it. */
function target(href: string): string {
  const parsed = inlines(`[a](${href})`);
  const fits =
    parsed.length === 1 && parsed[0]?.kind === "link" && parsed[0].address === href && !href.includes("`");
  return fits
    ? href
    : href.replace(/[ ()<>`]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}
