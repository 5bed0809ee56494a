// Converts between a draft and the editor's document, with what only typing needs.
// Tests: test/features/composer/editor.test.ts

import { type Node, Slice } from "prosemirror-model";
import { Selection, TextSelection } from "prosemirror-state";

import { withoutMarks } from "../../../core/markdown/marks.ts";
import { endsInCodeBlock } from "../../../core/markdown/open-code.ts";
import { COMMAND_START } from "../../slash-commands/looks-like-command.ts";
import { fromMarkdown } from "../document/from-markdown.ts";
import { schema } from "../document/schema.ts";
import { toMarkdown } from "../document/to-markdown.ts";

const { doc: root, paragraph, code_block, ordered_list, list_item } = schema.nodes;
/** A noncharacter that stands for the caret while a text is parsed. */
export const CARET = "\ufdd0";

/** A command's arguments go to an integration as they are typed, so nothing in them is formatted. */
export function isCommand({ firstChild }: Node): boolean {
  return firstChild?.type === paragraph && COMMAND_START.test(firstChild.textContent);
}

export function plainLines(text: string): Node[] {
  return text.split("\n").map((line) => paragraph.create(null, line === "" ? null : schema.text(line)));
}

export function documentOf(text: string): Node {
  if (COMMAND_START.test(text) || text.trim() === "") return root.create(null, plainLines(text));
  const doc = withOpenEnd(text);
  // Enter sends only outside of a code block, so the caret needs a line after a closed one.
  const needsLine = doc.lastChild?.type === code_block && !endsInCodeBlock(text);
  return needsLine ? doc.copy(doc.content.addToEnd(paragraph.create())) : doc;
}

/** Readers get a last line of "- " or a single "1. a" as text, but its writer has begun a list there. */
function withOpenEnd(text: string): Node {
  const isInCode = endsInCodeBlock(text);
  // The parser also drops the indentation of an empty last line, and that whole line in code.
  const isLineBegun = /(?:^|\n)(?: *(?:[->]|\d\d?[.)]) |[ \t]+)$/.test(text);
  if (isLineBegun || (isInCode && text.endsWith("\n"))) {
    const doc = withOpenEnd(text + CARET);
    const { to } = Selection.atEnd(doc);
    return doc.replace(to - 1, to, Slice.empty);
  }
  const doc = fromMarkdown(text);
  // After "Error: ```", readers get code only once it is closed.
  if (isInCode && doc.lastChild?.type === paragraph && text.includes("\n", text.lastIndexOf("```"))) {
    const closed = fromMarkdown(`${text}\n\`\`\``);
    if (closed.lastChild?.type === code_block) return closed;
  }
  const [prefix, dot] = /(?<=^|\n)1([.)]) (?=.*$)/.exec(text) ?? [];
  const line = doc.lastChild;
  if (prefix === undefined || line?.type !== paragraph || !line.textContent.startsWith(prefix)) return doc;
  const item = list_item.create(null, line.cut(prefix.length));
  const list = ordered_list.create({ bracketed: dot === ")" }, item);
  return doc.copy(doc.content.replaceChild(doc.childCount - 1, list));
}

export function markdownOf(doc: Node): string {
  const text = toMarkdown(doc);
  return isCommand(doc) ? withoutMarks(text) : text.replace(/(?<=```)\n$/, "");
}

/** The selection in `documentOf(text)` that matches a selection in the Markdown. */
export function selectionIn(doc: Node, text: string, anchor: number, head: number): Selection {
  const end = Selection.atEnd(doc).to;
  const resolve = (offset: number) => doc.resolve(Math.min(end, positionOf(text, offset) ?? end));
  return TextSelection.between(resolve(anchor), resolve(head));
}

function positionOf(text: string, offset: number): number | undefined {
  if (offset === text.length) return undefined;
  // The marker would keep a delimiter next to it from formatting, so it goes before the next letter.
  const skipped = /^(?:[*_~`]+|(?<=^|\n)(?:[->] |\d+\. )+)*/.exec(text.slice(offset))?.[0].length ?? 0;
  const isAfterWord = /[^\s*_~`]/.test(text[offset - 1] ?? " ");
  const back = /(?<=\S)[*_~`]+$/.exec(text.slice(Math.max(0, offset - 9), offset))?.[0].length ?? 0;
  const at = isAfterWord ? offset : /\s/.test(text[offset] ?? "") ? offset - back : offset + skipped;
  let found: number | undefined;
  documentOf(text.slice(0, at) + CARET + text.slice(at)).descendants((node, position) => {
    const index = node.text?.indexOf(CARET) ?? -1;
    if (index >= 0) found ??= position + index;
  });
  return found;
}
