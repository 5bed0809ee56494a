// The keys that edit the document. The message field has seen each key before, and has taken an Enter that sends.
// Tests: test/features/composer/editor.test.ts

import {
  baseKeymap,
  chainCommands,
  exitCode,
  joinTextblockBackward,
  liftEmptyBlock,
  newlineInCode,
  splitBlock,
} from "prosemirror-commands";
import { redo, undo } from "prosemirror-history";
import { undoInputRule } from "prosemirror-inputrules";
import { keymap } from "prosemirror-keymap";
import { liftListItem, sinkListItem, splitListItem } from "prosemirror-schema-list";
import type { Command } from "prosemirror-state";

import { schema } from "../document/schema.ts";
import { openCodeBlock } from "./block-rules.ts";
import { selectsAll } from "./clipboard.ts";
import { toggleFormat } from "./formats.ts";
import { undoInlineRule } from "./inline-rules.ts";

const { paragraph, list_item, blockquote, code_block } = schema.nodes;

/** An empty line ends a list or a quote. */
const newLine = chainCommands(
  newlineInCode,
  openCodeBlock,
  splitListItem(list_item),
  liftEmptyBlock,
  splitBlock,
);

/** Backspace at the start of a list item, a quote or a code block removes that format, and keeps the text. */
const unwrap: Command = (state, dispatch) => {
  const { $from, empty } = state.selection;
  if (!empty || $from.parentOffset > 0) return false;
  if ($from.parent.type === code_block) return toggleFormat("block")(state, dispatch);
  const { type } = $from.node(-1);
  if ($from.index(-1) > 0 || (type !== list_item && type !== blockquote)) return false;
  return toggleFormat(type === list_item ? "list" : "quote")(state, dispatch);
};

/** The default would put the line back into the list or quote that Backspace has just taken it out of. */
const joinWithLineAbove: Command = (state, dispatch) => {
  const { $from, empty } = state.selection;
  const above = empty && $from.parentOffset === 0 ? state.doc.resolve($from.before()).nodeBefore : null;
  return above !== null && !above.isTextblock && joinTextblockBackward(state, dispatch);
};

/** Without these two, the caret could not get past code at the end of the text. */
const leaveCodeBlock: Command = (state, dispatch, view) =>
  state.doc.resolve(state.selection.$to.after()).nodeAfter === null &&
  view?.endOfTextblock("down") === true &&
  exitCode(state, dispatch);
const leaveInlineCode: Command = (state, dispatch) => {
  const { $to, empty } = state.selection;
  const isCode = schema.marks.code.isInSet(state.storedMarks ?? $to.marks());
  if (!empty || $to.pos < $to.end() || !isCode) return false;
  dispatch?.(state.tr.removeStoredMark(schema.marks.code));
  return true;
};

/** Only for an inner item, so that Shift+Tab still leaves the field. */
const outdent: Command = (state, dispatch) => {
  const { $from } = state.selection;
  return $from.depth > 3 && $from.node(-3).type === list_item && liftListItem(list_item)(state, dispatch);
};

/** Deleting all text leaves no empty list, quote or code block behind. */
const deleteAll: Command = (state, dispatch) => {
  if (state.selection.empty || !selectsAll(state)) return false;
  dispatch?.(state.tr.replaceWith(0, state.doc.content.size, paragraph.create()));
  return true;
};

const undoRule = chainCommands(undoInlineRule, undoInputRule);

export const keys = [
  keymap({
    Enter: newLine,
    "Shift-Enter": newLine,
    Backspace: chainCommands(undoRule, deleteAll, unwrap, joinWithLineAbove),
    Delete: deleteAll,
    "Mod-z": chainCommands(undoRule, undo),
    "Mod-y": redo,
    "Shift-Mod-z": redo,
    Tab: sinkListItem(list_item),
    "Shift-Tab": outdent,
    ArrowDown: (state, ...rest) => state.selection.empty && leaveCodeBlock(state, ...rest),
    ArrowRight: leaveInlineCode,
  }),
  keymap(baseKeymap),
];
