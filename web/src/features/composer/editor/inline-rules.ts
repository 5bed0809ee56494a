// Turns typed Markdown, such as `**bold**`, into formatting. Tests: test/features/composer/editor.test.ts
//
// The readers' parser decides what formats. Whether a delimiter closes also depends on what follows it: `_private_`
// is italic, but `_private_name` is not. So a conversion is taken back if the rest of the word contradicts it.

import { type Mark, type Node, type ResolvedPos, Slice } from "prosemirror-model";
import {
  type Command,
  type EditorState,
  Plugin,
  PluginKey,
  TextSelection,
  type Transaction,
} from "prosemirror-state";

import { type Inline, inlines } from "../../../core/markdown/inline.ts";
import { BOUNDARY, LITERAL } from "../../../core/markdown/marks.ts";
import { schema } from "../document/schema.ts";
import { isCommand } from "./source.ts";

const { marks } = schema;
const MARKS = { emphasis: marks.em, strong: marks.strong, strike: marks.strike, code: marks.code };

type Range = readonly [from: number, to: number];

/** Formatted text with its delimiters. `kept` has the marks of each character that is not a delimiter, by offset. */
interface Span {
  from: number;
  to: number;
  kept: Map<number, readonly Mark[]>;
}

/** The last conversion, while the user is still typing the same word. */
interface Conversion {
  transaction: Transaction;
  /** The caret before the conversion. */
  caret: number;
  typedSince: string;
}

const key = new PluginKey<Conversion | undefined>("inline-rules");
/** Transaction meta: the range to convert instead of the changed one, or `false` for none. */
export const CONVERT = "convert";

export const inlineRules = new Plugin<Conversion | undefined>({
  key,
  state: {
    init: () => undefined,
    apply(tr, last) {
      if (last !== undefined && tr.getMeta("composition") !== undefined) return withComposed(last, tr);
      return tr.getMeta(key) ?? (tr.docChanged || tr.selectionSet ? undefined : last);
    },
  },
  props: {
    handleTextInput(view, from, to, text, insert) {
      const { state } = view;
      const last = key.getState(state);
      if (last === undefined || view.composing || from !== to || from !== state.selection.head) return false;
      const typedSince = last.typedSince + text;
      const reverted = revertIfContradicted(state, last, typedSince);
      if (reverted !== undefined) view.dispatch(reverted);
      else if (/\s/.test(text)) return false;
      else view.dispatch(insert().setMeta(key, { ...last, typedSince }));
      return true;
    },
  },
  appendTransaction(transactions, _, state) {
    const last = transactions.at(-1);
    if (last === undefined || last.getMeta("composition") !== undefined || last.getMeta("history$"))
      return null;
    const range: Range | false | null = last.getMeta(CONVERT) ?? replacedRange(last);
    return range ? convert(state, range) : null;
  },
});

/** Applies the rules to the `length` characters that an input method has written before the caret. */
export function afterComposition(state: EditorState, length: number): Transaction {
  const last = key.getState(state);
  const { head } = state.selection;
  return (
    (last && revertIfContradicted(state, last, last.typedSince)) ??
    state.tr.setMeta(CONVERT, [head - length, head])
  );
}

/** Android keyboards compose every word, such as the end of `_private_name`. */
function withComposed(last: Conversion, { doc, selection: { $head } }: Transaction): Conversion | undefined {
  const start = last.transaction.selection.head;
  if (start < $head.start() || start > $head.pos) return undefined;
  const isOnlyChange = doc.replace(start, $head.pos, Slice.empty).eq(last.transaction.doc);
  return isOnlyChange ? { ...last, typedSince: doc.textBetween(start, $head.pos) } : undefined;
}

function revertIfContradicted(state: EditorState, last: Conversion, typed: string): Transaction | undefined {
  const { source, start } = sourceAround(last.transaction.before.resolve(last.caret));
  const at = last.caret - start;
  const ends = (text: string) =>
    spansIn(source.slice(0, at) + text + source.slice(at))
      .filter((span) => span.from < at)
      .map((span) => `${span.from} ${Math.min(span.to, at + 1)}`)
      .join();
  if (ends(typed) === ends("")) return undefined;
  return revert(state, last, typed).setMeta(CONVERT, [last.caret, last.caret + typed.length]);
}

/** Brings the delimiters back, right after they have become formatting. */
export const undoInlineRule: Command = (state, dispatch) => {
  const last = key.getState(state);
  if (last === undefined || last.typedSince !== "") return false;
  dispatch?.(revert(state, last, "").setMeta(CONVERT, false));
  return true;
};

/** Whether the user has typed a backtick that is not closed yet. One after a letter is an apostrophe. */
export function endsInOpenCode(text: string): boolean {
  return /(?<![\p{Ll}\p{Lu}])`/u.test(text.slice(text.lastIndexOf("\n") + 1).replace(/(`+)[^`]+\1/g, ""));
}

/** Code is masked, because delimiters in it format nothing. So are invisible marks, which the parser would drop. */
export function sourceOf(line: Node): string {
  return line.content.content
    .map((node) => (marks.code.isInSet(node.marks) ? "x".repeat(node.nodeSize) : node.text))
    .join("")
    .replaceAll(LITERAL, "x")
    .replaceAll(BOUNDARY, "x");
}

/** Only text counts: removing a format must not convert the delimiters that it has uncovered. */
function replacedRange(tr: Transaction): Range | null {
  let range: Range | null = null;
  if (tr.steps.length > 0 && tr.doc.textContent !== tr.before.textContent)
    for (const map of tr.mapping.maps) {
      range &&= [map.map(range[0], -1), map.map(range[1])];
      map.forEach((_from, _to, from, to) => {
        range = [Math.min(range?.[0] ?? from, from), Math.max(range?.[1] ?? to, to)];
      });
    }
  return range;
}

function revert(
  state: EditorState,
  { transaction, caret, typedSince }: Conversion,
  typed: string,
): Transaction {
  const { head } = state.selection;
  const tr = state.tr.delete(head - typedSince.length, head);
  for (const [index, step] of [...transaction.steps.entries()].reverse())
    tr.step(step.invert(transaction.docs[index] as Node));
  tr.setSelection(TextSelection.create(tr.doc, caret));
  return typed === "" ? tr : tr.insertText(typed);
}

function convert(state: EditorState, [from, to]: Range): Transaction | null {
  const { $head } = state.selection;
  if ($head.parent.type !== schema.nodes.paragraph || isCommand(state.doc)) return null;
  const { source, start } = sourceAround($head);
  if (!/[*_~`\]]/.test(source)) return null;
  const spans = spansIn(source).filter(
    (span) => start + span.from < to && start + span.to > from && !endsInOpenCode(source.slice(0, span.from)),
  );
  if (spans.length === 0) return null;
  const { tr } = state;
  // From the end, so that the earlier offsets stay valid. Each run of equal characters is one step.
  for (const span of spans.reverse())
    for (let end = span.to, at = end - 1; at >= span.from; at -= 1) {
      const added = span.kept.get(at);
      if (at > span.from && span.kept.get(at - 1) === added) continue;
      if (added === undefined) tr.delete(start + at, start + end);
      for (const mark of added ?? []) tr.addMark(start + at, start + end, mark);
      end = at;
    }
  // What follows the closing delimiter is not formatted.
  if (spans.some((span) => start + span.to === $head.pos)) tr.setStoredMarks($head.marks());
  return tr.setMeta(CONVERT, false).setMeta(key, { transaction: tr, caret: $head.pos, typedSince: "" });
}

/** The adjacent paragraphs, since formatting may span lines. A border has two positions, and so two characters. */
function sourceAround($at: ResolvedPos): { source: string; start: number } {
  const siblings = $at.node(-1).content.content;
  const isText = (index: number) =>
    siblings[index]?.type === schema.nodes.paragraph && siblings[index].childCount > 0;
  let [first, last] = [$at.index(-1), $at.index(-1)];
  while (isText(first - 1)) first -= 1;
  while (isText(last + 1)) last += 1;
  const lines = siblings.slice(first, last + 1).map(sourceOf);
  return { source: lines.join("\n "), start: $at.posAtIndex(first, -1) + 1 };
}

/** The parser reports no offsets, so they are counted again from the lengths of texts and delimiters. */
function spansIn(source: string): Span[] {
  const spans: Span[] = [];
  let at = 0;
  const skipTo = (text: string) => {
    at = Math.max(at, source.indexOf(text, at));
  };
  const read = (part: Inline, outer: readonly Mark[], kept: Span["kept"]): void => {
    const isUrl = part.kind === "link" && !/^!?\[/.test(source.slice(at, at + 2));
    if (part.kind === "text" || part.kind === "code") {
      const ticks = part.kind === "code" ? (/^`+/.exec(source.slice(at))?.[0] ?? "") : "";
      const set = part.kind === "code" ? [...outer, MARKS.code.create()] : outer;
      at += ticks.length;
      skipTo(part.text);
      for (const end = at + part.text.length; at < end; at += 1) kept.set(at, set);
      skipTo(ticks);
      at += ticks.length;
    } else if (part.kind === "link") {
      if (!isUrl) at = source.indexOf("[", at) + 1;
      const set = isUrl ? outer : [...outer, marks.link.create({ href: part.address })];
      for (const child of part.children) read(child, set, kept);
      if (!isUrl) at += /^\]\((?:[^()]|\([^()]*\))*\)/.exec(source.slice(at))?.[0].length ?? 0;
    } else {
      const isDouble = part.kind === "strong" || (part.kind === "strike" && source.startsWith("~~", at));
      at += isDouble ? 2 : 1;
      for (const child of part.children) read(child, [...outer, MARKS[part.kind].create()], kept);
      at += isDouble ? 2 : 1;
    }
  };
  for (const part of inlines(source)) {
    const span: Span = { from: at, to: at, kept: new Map() };
    if (part.kind === "text") at += part.text.length;
    else read(part, [], span.kept);
    if (span.kept.size > 0 && span.kept.size < at - span.from) spans.push({ ...span, to: at });
  }
  return spans;
}
