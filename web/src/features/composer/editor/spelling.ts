// Keeps the Markdown as the user wrote it. Tests: test/features/composer/editor.test.ts
//
// Markdown has several spellings, and the document does not record which one was used. Writing all of it again would
// turn `grep "_id_"` into `grep "*id*"`, also in a line that an edit has not touched. So each change is applied to the
// previous text instead, as long as the result means the same as the document.

import type { Node } from "prosemirror-model";
import { type EditorState, Plugin, PluginKey, type Transaction } from "prosemirror-state";

import { withoutMarks } from "../../../core/markdown/marks.ts";
import { fromMarkdown } from "../document/from-markdown.ts";
import { documentOf, markdownOf } from "./source.ts";

interface Spelling {
  markdown: string;
  /** The same text as `markdownOf` spells it. */
  standard: string;
}

const key = new PluginKey<Spelling>("spelling");
/** Transaction meta: the Markdown that the inserted content was made from. */
export const SOURCE = "source";

export function markdownIn(state: EditorState): string {
  return key.getState(state)?.markdown ?? "";
}

/** `doc` was made from `markdown`. */
export function keepSpelling(doc: Node, markdown: string): Plugin<Spelling> {
  const initial = { markdown, standard: markdownOf(doc) };
  return new Plugin({
    key,
    state: {
      init: () => initial,
      apply: (tr, last) => (!tr.docChanged ? last : tr.doc.eq(doc) ? initial : changed(last, tr)),
    },
  });
}

function changed(last: Spelling, tr: Transaction): Spelling {
  const standard = markdownOf(tr.doc);
  const source: string | undefined = tr.getMeta(SOURCE);
  const asPasted = source && standard.replace(markdownOf(documentOf(source)), () => source);
  const candidates = new Set([
    // Typed delimiters were escaped text until this transaction turned them into formatting.
    ...(tr.getMeta("appendedTransaction") ? [withoutMarks(last.markdown)] : []),
    ...(asPasted ? spliced(last, asPasted) : []),
    ...spliced(last, standard),
  ]);
  let expected: Node | undefined;
  const markdown = [...candidates].find((text) => {
    if (text === standard || documentOf(text).eq(tr.doc)) return true;
    expected ??= fromMarkdown(standard);
    return fromMarkdown(text).eq(expected);
  });
  return { markdown: markdown ?? standard, standard };
}

/** Ways to apply the difference between `standard` and `next` to `markdown`: by character, by word or by line. */
function spliced({ markdown, standard }: Spelling, next: string): string[] {
  if (markdown === standard) return [next];
  const growth = next.length - standard.length;
  let [start, end] = [0, standard.length];
  while (start < end && standard[start] === next[start]) start += 1;
  while (Math.min(end, end + growth) > start && standard[end - 1] === next[end + growth - 1]) end -= 1;
  const offsets = offsetsIn(markdown, standard);
  const replace = (from: number, to: number) =>
    offsets(from).flatMap((head) =>
      offsets(to)
        .filter((tail) => head >= 0 && (from === to ? head === tail : head <= tail))
        .map((tail) => markdown.slice(0, head) + next.slice(from, to + growth) + markdown.slice(tail)),
    );
  const replaceUpTo = (border: RegExp) => {
    let [from, to] = [Math.max(0, start - 1), end];
    while (from > 0 && !border.test(standard.charAt(from))) from -= 1;
    while (to < standard.length && !border.test(standard.charAt(to))) to += 1;
    return replace(from, to);
  };
  return [...replace(start, end), ...replaceUpTo(/\s/), ...replaceUpTo(/\n/), next];
}

/**
 * Where an offset of `standard` may be in `markdown`. Both have the same letters, except in the URLs of links, so the
 * offset keeps its distance to the letter before it or to the letter after it.
 */
function offsetsIn(markdown: string, standard: string): (offset: number) => number[] {
  const lettersOf = (text: string) => [...text.matchAll(/[\p{L}\p{N}]/gu)];
  const [from, to] = [lettersOf(standard), lettersOf(markdown)];
  return (offset) => {
    const before = from.filter(({ index }) => index < offset);
    const count = before.length;
    const isAligned = before.every(([letter], index) => letter === to[index]?.[0]);
    const matching = isAligned ? count : count + to.length - from.length;
    return [
      offset - (from[count - 1]?.index ?? 0) + (to[matching - 1]?.index ?? 0),
      offset - (from[count]?.index ?? standard.length) + (to[matching]?.index ?? markdown.length),
    ];
  };
}
