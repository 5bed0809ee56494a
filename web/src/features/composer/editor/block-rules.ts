// Turns typed Markdown at the start of a line into lists and quotes, and backticks into code blocks.
// Tests: test/features/composer/editor.test.ts

import { InputRule, inputRules, wrappingInputRule } from "prosemirror-inputrules";
import type { Node } from "prosemirror-model";
import { type Command, type EditorState, TextSelection } from "prosemirror-state";

import { endsInCodeBlock } from "../../../core/markdown/open-code.ts";
import { schema } from "../document/schema.ts";
import { sourceOf } from "./inline-rules.ts";
import { isCommand } from "./source.ts";

const { paragraph, blockquote, bullet_list, ordered_list, list_item, code_block } = schema.nodes;

/** The rule, for documents for which `applies` is true. */
function only(applies: (doc: Node) => boolean, rule: InputRule): InputRule {
  // ProseMirror's types leave out both fields.
  const { match, handler } = rule as InputRule & { match: RegExp; handler: Handler };
  return new InputRule(match, (state, ...rest) => (applies(state.doc) ? handler(state, ...rest) : null), {
    inCodeMark: false,
  });
}
type Handler = Exclude<ConstructorParameters<typeof InputRule>[1], string>;

const isMessage = (doc: Node) => !isCommand(doc);
/** In a list of pros and cons, "-" is a minus. */
const hasNoPlus = (doc: Node) =>
  isMessage(doc) && !doc.content.content.some((line) => /^\s*\+ /.test(line.textContent));

/** ">word" is a quote too, but ">5" and ">_<" are not. */
const quote = new InputRule(/^>(?: |(\p{L}))$/u, (state, [, letter = ""], start, end) => {
  const tr = state.tr.insertText(letter, start, end);
  const range = tr.doc.resolve(start).blockRange();
  if (range === null || !range.parent.canReplaceWith(range.startIndex, range.endIndex, blockquote))
    return null;
  tr.wrap(range, [{ type: blockquote }]);
  return tr.doc.resolve(range.start).nodeBefore?.type === blockquote ? tr.join(range.start) : tr;
});

/** A new item already has its bullet or number, but many people type it anyway. */
const repeatedMarker = new InputRule(
  /^(?:[-*•]|(\d+)[.)]) $/,
  (state, [, number], start, end) => {
    const $start = state.doc.resolve(start);
    if ($start.node(-1).type !== list_item || $start.index(-1) > 0 || $start.index(-2) === 0) return null;
    const { type, attrs } = $start.node(-2);
    const isRepeated = number ? Number(number) === attrs["order"] + $start.index(-2) : type === bullet_list;
    return isRepeated ? state.tr.delete(start, end) : null;
  },
  { inCodeMark: false },
);

const closeCode = new InputRule(
  /\n?```$/,
  (state, _, start, end) => {
    const $end = state.doc.resolve(end);
    if (end !== $end.end()) return null;
    const tr = state.tr.insert($end.after(), paragraph.create());
    return tr.setSelection(TextSelection.create(tr.doc, end + 2)).delete(start, end);
  },
  { inCode: "only" },
);

export const blockRules = inputRules({
  rules: [
    repeatedMarker,
    only(
      hasNoPlus,
      wrappingInputRule(/^ *([-*•]) $/, bullet_list, ([, marker]) => ({ starred: marker === "*" })),
    ),
    only(
      isMessage,
      wrappingInputRule(
        /^ *(0|[1-9]\d?)([.)]) $/,
        ordered_list,
        ([, number, marker]) => ({ order: Number(number), bracketed: marker === ")" }),
        ([, number], list) => list.childCount + list.attrs["order"] === Number(number),
      ),
    ),
    only(isMessage, quote),
    closeCode,
  ],
});

/** Whether Enter continues a code block, or starts one after three backticks. */
export function isInCodeBlock({ selection: { $from } }: EditorState): boolean {
  const { parent, parentOffset } = $from;
  return (
    parent.type === code_block ||
    (parent.isTextblock && endsInCodeBlock(sourceOf(parent).slice(0, parentOffset)))
  );
}

/** For a line break after "```", "```python" or "Error: ```". */
export const openCodeBlock: Command = (state, dispatch) => {
  const { $from, empty } = state.selection;
  if (!empty || $from.parent.type !== paragraph || isCommand(state.doc) || !isInCodeBlock(state))
    return false;
  const line = $from.parent;
  const before = sourceOf(line).slice(0, $from.parentOffset);
  const [fence = "", info = ""] = /`{3,}((?:(?!```).)*)$/.exec(before) ?? [];
  const index = before.length - fence.length;
  const isLanguage = /^[\w+#.-]{0,32} *$/.test(info);
  const firstLine = isLanguage ? "" : `${info}\n`;
  const code = firstLine + line.textContent.slice($from.parentOffset);
  const block = code_block.create(
    { language: isLanguage ? info.trim() : "" },
    code === "" ? null : schema.text(code),
  );
  // A list item must start with a paragraph.
  const keepsLine =
    before.slice(0, index).trim() !== "" ||
    !$from.node(-1).canReplaceWith($from.index(-1), $from.indexAfter(-1), code_block);
  const kept = keepsLine ? [line.cut(0, index)] : [];
  const tr = state.tr.replaceWith($from.before(), $from.after(), [...kept, block]);
  const caret = $from.before() + (kept[0]?.nodeSize ?? 0) + 1 + firstLine.length;
  dispatch?.(tr.setSelection(TextSelection.create(tr.doc, caret)).scrollIntoView());
  return true;
};
