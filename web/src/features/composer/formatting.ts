// Formats the selected text, or removes the formatting. Tests: test/features/composer/formatting.test.ts

import { endsInCodeBlock } from "../../core/markdown/open-code.ts";

const MARKS = { bold: "**", italic: "*", strike: "~~", code: "`" };
const LINE_STARTS = { quote: "> ", list: "- " };

export type Format = keyof typeof MARKS | keyof typeof LINE_STARTS | "block" | "link";

/** Replaces the text from `start` to `end`, and selects a part of the new text. */
export interface Replacement {
  start: number;
  end: number;
  text: string;
  selected: [from: number, to: number];
}

export function formatted(text: string, from: number, to: number, format: Format): Replacement {
  switch (format) {
    case "quote":
    case "list":
      return withLineStarts(text, from, to, LINE_STARTS[format]);
    case "block":
      return asBlock(text, from, to);
    case "link":
      return asLink(text, from, to);
    default:
      return withMarksByLine(text, from, to, MARKS[format]);
  }
}

/** After a new line in a list or a quote: what begins the next entry. An empty entry ends the list. */
export function continued(text: string, caret: number): Replacement | undefined {
  const previous = text.slice(text.lastIndexOf("\n", caret - 2) + 1, caret - 1);
  const [all = "", indent = "", marker = "", number] = /^(\s*)([-*+>]|(\d{1,9})\.) /.exec(previous) ?? [];
  if (all === "" || text[caret - 1] !== "\n" || endsInCodeBlock(text.slice(0, caret))) return undefined;
  if (previous.trim() === marker) {
    const start = caret - 1 - previous.length;
    return { start, end: caret, text: "", selected: [start, start] };
  }
  const next = indent + (number === undefined ? marker : `${Number(number) + 1}.`) + " ";
  const end = caret + next.length;
  return { start: caret, end: caret, text: next, selected: [end, end] };
}

/** What makes a line a quote, a list item, a task or a heading. */
const LINE_MARKERS = /^(?:[ \t]*(?:>(?: |$)|(?:[-*•]|\d{1,9}[.)])[ \t]+(?:\[[ xX]\] )?|#{1,6} ))*/;

/** Marks cannot span blocks, so each line gets its own, after its list or quote marker. */
function withMarksByLine(text: string, from: number, to: number, mark: string): Replacement {
  const changes = selectedLines(text, from, to).map(({ start, end }) => withMarks(text, start, end, mark));
  const adds = ({ start, end, text: changed }: Replacement) => changed.length > end - start;
  // If only some lines have the format, the others get it too.
  const [first, ...others] = changes.some(adds) ? changes.filter(adds) : changes;
  if (first === undefined) return withMarks(text, to, to, mark);
  return others.reduce((all, next) => {
    const before = all.text + text.slice(all.end, next.start);
    const end = all.start + before.length + next.selected[1] - next.start;
    return { start: all.start, end: next.end, text: before + next.text, selected: [all.selected[0], end] };
  }, first);
}

/** The selected text of each line, without line markers, blank lines and code blocks. */
function selectedLines(text: string, from: number, to: number): { start: number; end: number }[] {
  const lines = linesAt(text, from, to);
  const isOneLine = !text.slice(from, to).includes("\n");
  return [...text.slice(lines.start, lines.end).matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const at = lines.start + index;
    const start = Math.max(from, at + (LINE_MARKERS.exec(line)?.[0].length ?? 0));
    const end = Math.min(to, at + line.length);
    const isCode = !isOneLine && (line.includes("```") || endsInCodeBlock(text.slice(0, at)));
    return isCode || text.slice(start, end).trim() === "" ? [] : { start, end };
  });
}

function withMarks(text: string, from: number, to: number, mark: string): Replacement {
  let { start, end } = withoutSpaces(text, from, to);
  // The marks may be part of the selection, at both ends or at one.
  if (text[start] !== text[end - 1]) {
    while (start > 0 && text[start - 1] === mark[0] && text[end - 1] === mark[0]) start -= 1;
    while (text[end] === mark[0] && text[start] === mark[0]) end += 1;
  }
  while (end - start > 2 && text[start] === mark[0] && text[end - 1] === mark[0]) {
    start += 1;
    end -= 1;
  }
  const inner = text.slice(start, end);
  const around = marksAround(text, start, end, mark[0] ?? "");
  // `***` is bold and italic.
  const is_set = mark === "*" ? around % 2 === 1 : around >= mark.length;
  if (is_set) {
    start -= mark.length;
    end += mark.length;
    return { start, end, text: inner, selected: [start, start + inner.length] };
  }
  const inner_start = start + mark.length;
  return {
    start,
    end,
    text: mark + inner + mark,
    selected: [inner_start, inner_start + inner.length],
  };
}

/** Marks next to a space format nothing. */
function withoutSpaces(text: string, from: number, to: number): { start: number; end: number } {
  const selected = text.slice(from, to);
  const start = from + (selected.length - selected.trimStart().length);
  return { start, end: Math.max(start, to - (selected.length - selected.trimEnd().length)) };
}

function marksAround(text: string, start: number, end: number, delimiter: string): number {
  let count = 0;
  while (start - count > 0 && text[start - count - 1] === delimiter && text[end + count] === delimiter)
    count += 1;
  return count;
}

function withLineStarts(text: string, from: number, to: number, marker: string): Replacement {
  const { start, end } = linesAt(text, from, to);
  const lines = text.slice(start, end).split("\n");
  const is_set = lines.every((line) => line.startsWith(marker));
  const changed = lines
    .map((line) => (is_set ? line.slice(marker.length) : marker + line))
    .join("\n");
  const caret = start + changed.length;
  return { start, end, text: changed, selected: [from === to ? caret : start, caret] };
}

function asBlock(text: string, from: number, to: number): Replacement {
  const { start, end } = linesAt(text, from, to);
  const lines = text.slice(start, end);
  const inner_start = start + 4;
  return {
    start,
    end,
    text: `\`\`\`\n${lines}\n\`\`\``,
    selected: [inner_start, inner_start + lines.length],
  };
}

function asLink(text: string, from: number, to: number): Replacement {
  const { start, end } = withoutSpaces(text, from, to);
  const selected = text.slice(start, end);
  const is_address = /^https?:\/\/\S+$/.test(selected);
  const label = is_address ? "" : selected;
  const address = is_address ? selected : "https://";
  const at_label = start + 1;
  const at_address = start + label.length + 3;
  return {
    start,
    end,
    text: `[${label}](${address})`,
    // What is still missing.
    selected: label === "" ? [at_label, at_label] : [at_address, at_address + address.length],
  };
}

function linesAt(text: string, from: number, to: number): { start: number; end: number } {
  const start = text.lastIndexOf("\n", from - 1) + 1;
  const next = text.indexOf("\n", to);
  return { start: from === 0 ? 0 : start, end: next === -1 ? text.length : next };
}
