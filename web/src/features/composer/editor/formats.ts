// The toolbar's formats as commands of the editor. Tests: test/features/composer/editor.test.ts

import { toggleMark, wrapIn } from "prosemirror-commands";
import type { Node, NodeRange } from "prosemirror-model";
import { liftListItem, wrapInList } from "prosemirror-schema-list";
import { type Command, type EditorState, TextSelection, type Transaction } from "prosemirror-state";
import { liftTarget } from "prosemirror-transform";

import { schema } from "../document/schema.ts";
import type { Format } from "../formatting.ts";
import { CONVERT } from "./inline-rules.ts";
import { plainLines } from "./source.ts";

const { nodes, marks } = schema;
const MARKS = {
  bold: marks.strong,
  italic: marks.em,
  strike: marks.strike,
  code: marks.code,
  link: marks.link,
};

/** The selected blocks within the closest quote or list. */
function rangeIn(state: EditorState, format: "quote" | "list"): NodeRange | null {
  const { $from, $to } = textSelection(state);
  const types = format === "quote" ? [nodes.blockquote] : [nodes.bullet_list, nodes.ordered_list];
  return $from.blockRange($to, (node) => types.includes(node.type));
}

/** "Select all" selects the document itself, which is in no block. */
function textSelection({ selection }: EditorState) {
  return TextSelection.between(selection.$from, selection.$to);
}

export function hasFormat(state: EditorState, format: Format): boolean {
  const { $from, from, to, empty } = textSelection(state);
  if (format === "quote" || format === "list") return rangeIn(state, format) !== null;
  if (format === "block") return $from.parent.type === nodes.code_block;
  if (empty) return MARKS[format].isInSet(state.storedMarks ?? $from.marks()) !== undefined;
  return state.doc.rangeHasMark(from, to, MARKS[format]);
}

export function toggleFormat(format: Format): Command {
  return (outer, dispatch) => {
    const state = outer.selection.empty ? outer : outer.apply(outer.tr.setSelection(textSelection(outer)));
    const isSet = hasFormat(state, format);
    switch (format) {
      case "quote": {
        const range = rangeIn(state, format);
        if (range === null) return wrapIn(nodes.blockquote)(state, dispatch);
        const target = liftTarget(range);
        if (target !== null) dispatch?.(state.tr.lift(range, target));
        return target !== null;
      }
      case "list":
        return (isSet ? liftListItem(nodes.list_item) : wrapInList(nodes.bullet_list))(state, dispatch);
      case "block":
        return toggleCodeBlock(state, dispatch);
      default:
        return toggleMark(MARKS[format], null, { removeWhenPresent: false })(state, dispatch);
    }
  };
}

/** The selected lines become one block, and a block becomes lines. */
const toggleCodeBlock: Command = (state, dispatch) => {
  const { $from, $to, empty } = state.selection;
  const range = $from.blockRange($to, (node) => node.type.contentMatch.matchType(nodes.code_block) !== null);
  const isSet = $from.parent.type === nodes.code_block;
  if (range === null) return false;
  const [start, end] = isSet ? [$from.before(), $from.after()] : [range.start, range.end];
  const text = state.doc.textBetween(start, end, "\n");
  const blocks: Node[] = isSet
    ? plainLines(text)
    : [nodes.code_block.create(null, text === "" ? null : schema.text(text))];
  const tr = state.tr.replaceWith(start, end, blocks);
  const last = tr.mapping.map(end) - 1;
  dispatch?.(
    tr.setSelection(TextSelection.create(tr.doc, empty ? last : start + 1, last)).setMeta(CONVERT, false),
  );
  return true;
};

/** The link that the selection starts in or touches. */
export function linkAt(state: EditorState): { from: number; to: number; url: string } | undefined {
  const { $from, empty } = textSelection(state);
  const mark =
    marks.link.isInSet($from.nodeAfter?.marks ?? []) ??
    (empty ? marks.link.isInSet($from.nodeBefore?.marks ?? []) : undefined);
  if (mark === undefined) return undefined;
  const isLinked = (position: number) => mark.isInSet(state.doc.nodeAt(position)?.marks ?? []);
  let [from, to] = [$from.pos, $from.pos];
  while (isLinked(from - 1)) from -= 1;
  while (isLinked(to)) to += 1;
  return { from, to, url: mark.attrs["href"] };
}

/** Links the selection, changes the link at the caret, or inserts the URL. Without a URL, removes the link. */
export function withLink(state: EditorState, url: string | undefined): Transaction {
  const { from, to } = state.selection.empty ? (linkAt(state) ?? state.selection) : state.selection;
  if (url === undefined) return state.tr.removeMark(from, to, marks.link);
  if (from === to) return state.tr.insertText(url);
  const tr = state.tr.addMark(from, to, marks.link.create({ href: url }));
  return tr.setSelection(TextSelection.near(tr.doc.resolve(to), -1));
}
