// Inserts pasted and dropped content, and copies Markdown. Tests: test/features/composer/editor.test.ts
//
// Neither ProseMirror nor the browser gets to parse foreign HTML: `fromHtml` does, without running or loading anything.

import { Fragment, type Node, Slice } from "prosemirror-model";
import { type EditorState, Selection, type Transaction } from "prosemirror-state";

import { fromHtml } from "../document/from-html.ts";
import { schema } from "../document/schema.ts";
import { toMarkdown } from "../document/to-markdown.ts";
import { type Clipboard, linkFor, urlIn } from "../pasted-text.ts";
import { exceedsEditor } from "../text-size.ts";
import { isInCodeBlock, openCodeBlock } from "./block-rules.ts";
import { withLink } from "./formats.ts";
import { CONVERT, endsInOpenCode, sourceOf } from "./inline-rules.ts";
import { CARET, documentOf, isCommand, plainLines } from "./source.ts";
import { markdownIn, SOURCE } from "./spelling.ts";

const { doc: root, paragraph, code_block } = schema.nodes;

/** Transaction meta: the whole new draft, which is too large to become a document. */
export const OVERFLOW = "overflow";

export function isPlain(doc: Node): boolean {
  return doc.content.content.every(
    (block) => block.type === paragraph && block.content.content.every((text) => text.marks.length === 0),
  );
}

export function selectsAll({ doc, selection }: EditorState): boolean {
  return selection.from <= Selection.atStart(doc).from && selection.to >= Selection.atEnd(doc).to;
}

/** The clipboard's HTML as Markdown, or its text if the HTML adds nothing, as in a copy from a code editor. */
export function pastedMarkdown({ text, html }: Clipboard): string {
  // The editor's own copy has Markdown as its text. Edge copies a URL together with the title of its page.
  if (html === "" || (text !== "" && html.includes("data-pm-slice")) || urlIn(text) !== undefined)
    return text;
  const doc = fromHtml(html);
  const compact = (some: string) => some.replace(/\s/g, "");
  const addsNothing = isPlain(doc) && [compact(text), ""].includes(compact(doc.textContent));
  return addsNothing ? text : toMarkdown(doc);
}

export function paste(state: EditorState, clipboard: Clipboard): Transaction {
  if (takesTextOnly(state)) return insertMarkdown(state, clipboard.text);
  const { from, to } = state.selection;
  const url = linkFor(state.doc.textBetween(from, to, "\n"), clipboard.text);
  return url === undefined ? insertMarkdown(state, pastedMarkdown(clipboard)) : withLink(state, url);
}

/** Replaces the selection. In code and in a command, the text is taken as it is. */
export function insertMarkdown(state: EditorState, text: string): Transaction {
  const { tr, selection } = state;
  const { $from } = selection;
  if (text === "") return tr;
  if (exceedsEditor(markdownIn(state) + text)) {
    const around =
      selectsAll(state) && !selection.empty ? CARET : markdownIn(state.apply(state.tr.insertText(CARET)));
    const draft = around.replace(CARET, () => text);
    if (exceedsEditor(draft)) return tr.setMeta(OVERFLOW, draft);
  }
  if (selectsAll(state) && (!selection.empty || (state.doc.childCount === 1 && isPlain(state.doc)))) {
    tr.replaceWith(0, state.doc.content.size, documentOf(text).content);
    return tr
      .setSelection(Selection.atEnd(tr.doc))
      .setStoredMarks([])
      .setMeta(CONVERT, false)
      .setMeta(SOURCE, text);
  }
  if ($from.parent.type === code_block) return tr.insertText(text);
  if (
    !text.includes("\n") &&
    ($from.parentOffset > 0 || takesTextOnly(state)) &&
    !/[\u206a\u206b]/.test(text)
  )
    return tr.insertText(text);
  let opened: Transaction | undefined;
  openCodeBlock(state, (made) => {
    opened = made;
  });
  if (opened !== undefined) return opened.insertText(text);
  const [breaks = ""] = /^\n*/.exec(text) ?? [];
  const blocks = takesTextOnly(state)
    ? Fragment.from(plainLines(text))
    : Fragment.from(plainLines(breaks).slice(1)).append(documentOf(text.slice(breaks.length)).content);
  const openness = (edge: Node | null) => (edge?.type === paragraph ? 1 : 0);
  return tr
    .replaceSelection(new Slice(blocks, openness(blocks.firstChild), openness(blocks.lastChild)))
    .setStoredMarks($from.marks())
    .setMeta(CONVERT, false)
    .setMeta(SOURCE, text.slice(breaks.length));
}

function takesTextOnly(state: EditorState): boolean {
  const { $from, empty } = state.selection;
  if (!$from.parent.isTextblock || (!empty && selectsAll(state))) return false;
  const before = sourceOf($from.parent).slice(0, $from.parentOffset);
  const isInlineCode = schema.marks.code.isInSet(state.storedMarks ?? $from.marks()) !== undefined;
  return isInlineCode || isCommand(state.doc) || isInCodeBlock(state) || endsInOpenCode(before);
}

/** Words from one list item or code block are copied without that block's markers. */
export function copiedMarkdown({ content, openStart, openEnd }: Slice): string {
  let inner = content;
  for (let depth = Math.min(openStart, openEnd); depth > 0 && inner.childCount === 1; depth -= 1) {
    const only = inner.child(0);
    if (only.type === code_block) return only.textContent;
    if (only.isTextblock || (only.childCount > 1 && only.firstChild?.type === schema.nodes.list_item)) break;
    inner = only.content;
  }
  return toMarkdown(root.create(null, inner));
}
