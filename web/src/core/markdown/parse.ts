// Parses the text of a message into a tree of nodes. HTML in a message stays text.
//
// The notation is that of chats, a small part of Markdown: what people type or paste without a
// thought of formatting must look as typed. So a line is a list item, quote or heading only if it
// can hardly be anything else; dates (`24. December`), pros and cons (`+ fast`), footnotes
// (`* without VAT`) and prompts (`>>> x`) are text. A library for documents does the opposite by its
// standard, and is more than twice as large. The time is linear in the length of the text.
//
// Tests: test/core/markdown/markdown.test.ts, test/core/markdown/as-typed.test.ts, test/core/markdown/xss.test.ts

import { type Inline, inlines } from "./inline.ts";
import { LITERAL } from "./marks.ts";

export type Align = "right" | "center" | undefined;

export interface ListItem {
  /** Undefined without a checkbox. */
  checked: boolean | undefined;
  children: readonly Block[];
}

type Cells = readonly (readonly Inline[])[];

export type Block =
  /** A paragraph keeps its line breaks, blank lines and spaces. */
  | { kind: "paragraph"; children: readonly Inline[] }
  /** The message field shows headings, tables and rules as their `source`. */
  | { kind: "heading"; source: string; children: readonly Inline[] }
  /** A collapsed message shows only the first `shownLength` characters. `isProse`: a text that is too large to format. */
  | { kind: "code"; text: string; language: string | undefined; shownLength?: number; isProse?: true }
  | { kind: "quote"; children: readonly Block[] }
  | {
      kind: "list";
      /** The first number, as in `1.`, or in `1)` if `is_bracketed`. Undefined for bullets. */
      start: number | undefined;
      is_bracketed: boolean;
      items: readonly ListItem[];
    }
  /** Cells of a spreadsheet have no head. */
  | { kind: "table"; source: string; align: readonly Align[]; head: Cells | undefined; rows: readonly Cells[] }
  | { kind: "rule"; source: string }
  /** Blank lines beside another block than a paragraph. */
  | { kind: "gap" };

/** Deeper quotes and lists are shown as plain text. */
const DEPTH_MAX = 12;

export function parse(text: string): readonly Block[] {
  return blocks(text.replace(/\r\n?/g, "\n"), 0);
}

interface Found {
  block: Block;
  /** Where it begins, if not at the beginning of the line. */
  start?: number;
  end: number;
}

function blocks(text: string, depth: number): readonly Block[] {
  const found: Block[] = [];
  const has_minus = hasPlusLine(text);
  let start = 0;
  let at = depth > DEPTH_MAX ? text.length : 0;
  while (at < text.length) {
    const line = lineAt(text, at);
    const quoted = quote(text, at, depth);
    if (typeof quoted === "number") {
      at = quoted;
      continue;
    }
    const one =
      ruleOrHeading(text, at, line) ??
      quoted ??
      list(text, at, depth, has_minus) ??
      codeBlock(text, at, line) ??
      table(text, at, line) ??
      cells(text, at, line);
    if (one === undefined) {
      at += line.length + 1;
      continue;
    }
    found.push(...paragraph(text.slice(start, one.start ?? at), start === 0), one.block);
    start = at = one.end;
  }
  return [...found, ...paragraph(text.slice(start).trimEnd(), start === 0)];
}

/** Next to a line that starts with `+`, as in pros and cons or a patch, `-` is a minus. Code does not count. */
function hasPlusLine(text: string): boolean {
  let fence = 0;
  return text.split("\n").some((line) => {
    fence = fenceAfter(line, fence);
    return fence === 0 && /^[ \t]*\+ /.test(line);
  });
}

/** The length of the code fence that is open after the line, or 0. */
function fenceAfter(line: string, before: number): number {
  if (line.includes(LITERAL)) return before;
  let fence = before;
  for (const { length } of line.match(/`{3,}/g) ?? []) {
    if (fence === 0) fence = length;
    else if (length >= fence) fence = 0;
  }
  return fence;
}

function lineAt(text: string, at: number): string {
  const end = text.indexOf("\n", at);
  return text.slice(at, end < 0 ? text.length : end);
}

/** The text between two blocks. */
function paragraph(text: string, is_first: boolean): Block[] {
  const gap = { kind: "gap" } as const;
  const begin = /^(?:[^\S\n]*\n)*/.exec(text)?.[0].length ?? 0;
  const above = begin > 0 && !is_first ? [gap] : [];
  const shown = text.slice(begin).trimEnd();
  if (shown === "") return above;
  // The first line break only ends the line.
  const below = text.slice(begin + shown.length).split("\n").length > 2 ? [gap] : [];
  return [...above, { kind: "paragraph", children: inlines(shown) }, ...below];
}

/**
 * Three backticks begin code at any place of a line, as people type it: "Error: ```". Code without a
 * line break is left to `inlines`.
 */
function codeBlock(text: string, at: number, line: string): Found | undefined {
  if (line.includes(LITERAL)) return undefined;
  let after = at;
  for (const { 0: ticks, index } of line.matchAll(/`{3,}/g)) {
    const start = at + index;
    if (start < after) continue;
    const begin = start + ticks.length;
    const first = lineAt(text, begin);
    // Another word than a language would be lost: "```Hello".
    const [info, language] = /^([\w+#.-]{0,32})[ \t]*$/.exec(first) ?? [];
    const is_fence = info !== undefined && line.slice(0, index).trim() === "";
    const end = fenceEnd(text, begin, ticks.length, is_fence);
    if (end === undefined && !(is_fence && text.slice(begin + first.length).trim() !== "")) return;
    const [until, next] = end ?? [text.length, text.length];
    after = next;
    if (until <= begin + first.length) continue;
    const code = text.slice(info === undefined ? begin : begin + first.length + 1, until);
    return {
      block: {
        kind: "code",
        text: code.replace(/\n[ \t]*$/, ""),
        language: language === "" ? undefined : language,
      },
      start,
      end: next + (/^[ \t]*\n?/.exec(text.slice(next, next + 80))?.[0].length ?? 0),
    };
  }
  return undefined;
}

/** Where the code ends, and where the text continues. */
function fenceEnd(
  text: string,
  begin: number,
  length: number,
  is_fence: boolean,
): readonly [number, number] | undefined {
  const runs = /`{3,}/g;
  runs.lastIndex = begin;
  for (let run = runs.exec(text); run !== null; run = runs.exec(text)) {
    const next = run.index + run[0].length;
    // Code in Markdown may contain the beginning of other code.
    const is_nested = is_fence && /^[\w+#.-]{1,32}\n/.test(text.slice(next, next + 33));
    if (run[0].length >= length && !is_nested) return [run.index, next];
  }
  return undefined;
}

export const RULE = /^ {0,3}-(?: ?-){2,}\s*$/;

function ruleOrHeading(text: string, at: number, line: string): Found | undefined {
  const end = at + line.length + 1;
  if (RULE.test(line)) return { block: { kind: "rule", source: line }, end };
  const [, signs, title] = /^(#{1,6})[ \t]+(\S.*)$/.exec(line) ?? [];
  if (signs === undefined || title === undefined) return undefined;
  if (signs === "#") {
    // A comment in a script: around it are commands, which rarely begin like a sentence.
    const is_below_text = text.slice(text.lastIndexOf("\n", at - 2) + 1, at).trim() !== "";
    if (is_below_text || /^\s*(?:\p{Ll}|\p{Lu}{2}|#(?:\s|$))/u.test(lineAt(text, end))) return undefined;
  }
  return { block: { kind: "heading", source: line, children: inlines(title.trimEnd()) }, end };
}

/** Not `>_<`, `>5` and the prompt `>>> `. */
const QUOTE = /^ {0,3}>(?!>> )(?=>*(?:\s|[\p{L}"„“«「『（【@＠`]|$)) ?/u;

/**
 * Only the lines with the sign: the next one is the answer. If nothing but signs is there, returns
 * where they end, so that these lines of text are not read again for each of them.
 */
function quote(text: string, at: number, depth: number): Found | number | undefined {
  const lines: string[] = [];
  let end = at;
  while (end < text.length) {
    const line = lineAt(text, end);
    const sign = QUOTE.exec(line)?.[0];
    if (sign === undefined) break;
    lines.push(line.slice(sign.length));
    end += line.length + 1;
  }
  if (end === at) return undefined;
  const quoted = lines.join("\n");
  if (quoted.trim() === "") return end;
  return { block: { kind: "quote", children: blocks(quoted, depth + 1) }, end };
}

/** `o` with a tab is an inner item of a list copied from Word. */
const ITEM = /^([ \t]*)(?:[-*•·▪]|o(?=\t)|(0|[1-9]\d{0,3})([.)]))[ \t]+(?=\S)/;
/** A line that starts with a higher number is more likely a year or an amount. */
export const LIST_START_MAX = 99;

/**
 * Numbers count only if they follow each other, because a list shows its own numbers. An item
 * continues with lines that are indented.
 */
function list(text: string, at: number, depth: number, has_minus: boolean): Found | undefined {
  const first = lineAt(text, at);
  const [sign, indent = "", number, dot] = ITEM.exec(first) ?? [];
  if (sign === undefined || (number === undefined ? has_minus : Number(number) > LIST_START_MAX)) return undefined;
  const items: string[][] = [];
  let end = at;
  let blank = 0;
  let fence = 0;
  for (let next = at; next < text.length; ) {
    const line = lineAt(text, next);
    next += line.length + 1;
    const is_code = fence > 0;
    if (line.trim() === "" && !is_code) {
      blank += 1;
      continue;
    }
    const item = ITEM.exec(line);
    const is_deeper = widthOf(line) > widthOf(indent) + 1;
    const is_next =
      item !== null &&
      item[3] === dot &&
      (number === undefined || Number(item[2]) === Number(number) + items.length);
    if (!is_code && is_next && !(is_deeper && items.length > 0)) items.push([line.slice(item[0].length)]);
    else if (is_code || is_deeper) items.at(-1)?.push(...Array<string>(blank).fill(""), line);
    else break;
    // Code that begins in an item is often not indented.
    fence = fenceAfter(line, fence);
    if (!is_code && fence > 0 && !text.includes("```", next)) fence = 0;
    blank = 0;
    end = next;
  }
  const [[only = "", ...more] = []] = items;
  // An item of several lines is always one: they are not read again, which keeps the time linear.
  const is_list =
    items.length > 1 ||
    more.length > 0 ||
    (number === undefined && (TASK.test(only) || (/[-•]/.test(sign) && !/^\d/.test(only))));
  if (!is_list) return undefined;
  return {
    block: {
      kind: "list",
      start: number === undefined ? undefined : Number(number),
      is_bracketed: dot === ")",
      items: items.map((lines) => listItem(lines, number === undefined, depth)),
    },
    end,
  };
}

const TASK = /^\[([ xX])\][ \t]+(?=\S)/;

function listItem([first = "", ...lines]: string[], has_box: boolean, depth: number): ListItem {
  const task = has_box ? TASK.exec(first) : null;
  const indent = /^[ \t]*/.exec(lines.find((line) => line !== "") ?? "")?.[0].length ?? 0;
  const inner = new RegExp(`^[ \\t]{0,${indent}}`);
  const content = [
    first.slice(task?.[0].length ?? 0),
    ...lines.map((line) => line.replace(inner, "")),
  ];
  return {
    checked: task === null ? undefined : task[1] !== " ",
    children: blocks(content.join("\n"), depth + 1),
  };
}

function widthOf(line: string): number {
  return /^[ \t]*/.exec(line)?.[0].replaceAll("\t", "    ").length ?? 0;
}

/** `| a | b |`, with a line of hyphens below the head. */
function table(text: string, at: number, line: string): Found | undefined {
  const rule = line.includes("|") ? lineAt(text, at + line.length + 1) : "";
  if (!rule.includes("|") || /[^ \t|:-]/.test(rule)) return undefined;
  const head = columns(line);
  const marks = columns(rule);
  if (marks.length !== head.length || !marks.every((mark) => /^:?-+:?$/.test(mark))) return undefined;
  const rows: Cells[] = [];
  let end = at + line.length + rule.length + 2;
  for (let row = lineAt(text, end); row.includes("|"); row = lineAt(text, end)) {
    rows.push(columns(row).map(inlines));
    end += row.length + 1;
  }
  const align = marks.map((mark) =>
    mark.endsWith(":") ? (mark.startsWith(":") ? "center" : "right") : undefined,
  );
  const source = text.slice(at, end - 1);
  return { block: { kind: "table", source, align, head: head.map(inlines), rows }, end };
}

/** The cells of a table row. */
export function columns(line: string): string[] {
  return line
    .trim()
    .replace(/^\|/, "")
    .replace(/(?<!\\)\|$/, "")
    .split(/(?<!\\)\|/)
    .map((cell) => cell.replaceAll("\\|", "|").trim());
}

/** A cell with line breaks is in quotation marks. */
const CELL = /"([^"]*(?:""[^"]*)*)"(?=[\t\n]|$)|[^\t\n]*/y;

/** Cells of a spreadsheet, as they are pasted: with tabs between them. */
function cells(text: string, at: number, line: string): Found | undefined {
  if (!line.includes("\t") || line.includes(LITERAL)) return undefined;
  const rows: string[][] = [];
  let end = at;
  while (end < text.length) {
    const row: string[] = [];
    let next = end;
    do {
      CELL.lastIndex = next;
      const [typed = "", quoted] = CELL.exec(text) ?? [];
      const is_quoted = quoted !== undefined && /[\t\n]|""/.test(quoted);
      row.push(is_quoted ? quoted.replaceAll('""', '"') : typed);
      next += typed.length + 1;
    } while (text[next - 1] === "\t");
    const width = rows[0]?.length ?? row.length;
    // The composer removes empty cells at the end of a message.
    const is_last = next > text.length && row.length < width;
    if (row.length < 2 || (row.length !== width && !is_last)) break;
    while (row.length < width) row.push("");
    rows.push(row);
    end = next;
    // Lines of code that begin with a tab.
    if (rows.length === 2 && rows.every(([label]) => label === "")) return undefined;
  }
  const [first = [], ...others] = rows;
  if (others.length === 0) return undefined;
  const align = first.map((_, column) =>
    others.every((row) => isFigure(row[column] ?? "")) ? "right" : undefined,
  );
  const source = text.slice(at, end - 1);
  return {
    block: { kind: "table", source, align, head: undefined, rows: rows.map((row) => row.map(inlines)) },
    end,
  };
}

function isFigure(cell: string): boolean {
  return cell === "" || (/\d/.test(cell) && !/\p{L}/u.test(cell));
}
