// What a user types into the editor arrives as it would from the plain field.

import assert from "node:assert/strict";
import { test } from "node:test";

import { AllSelection, type EditorState, type Transaction } from "prosemirror-state";
import type { EditorView } from "prosemirror-view";

import { parse } from "../../../src/core/markdown/parse.ts";
import { copiedMarkdown, paste } from "../../../src/features/composer/editor/clipboard.ts";
import { toggleFormat } from "../../../src/features/composer/editor/formats.ts";
import { markdownIn } from "../../../src/features/composer/editor/spelling.ts";
import { stateOf } from "../../../src/features/composer/editor/state.ts";

/** Offers text and keys to the plugins as ProseMirror's view does. The browser tests use the real one. */
class Typist {
  composing = false;
  state: EditorState;

  constructor(text = "", caret?: number) {
    this.state = stateOf(text, caret);
  }

  readonly dispatch = (tr: Transaction) => {
    this.state = this.state.apply(tr);
  };

  endOfTextblock() {
    return this.state.selection.$from.parentOffset === 0;
  }

  /** "\n" is a line break, and "\b" is Backspace. */
  type(keys: string): this {
    const view = this as unknown as EditorView;
    for (const char of keys) {
      const { from, to } = this.state.selection;
      const key = { "\n": "Enter", "\b": "Backspace" }[char];
      const usual = () => (key ? this.state.tr.delete(from - 1, to) : this.state.tr.insertText(char));
      const isHandled = this.state.plugins.some((plugin) =>
        key
          ? plugin.props.handleKeyDown?.call(plugin, view, { key } as KeyboardEvent)
          : plugin.props.handleTextInput?.call(plugin, view, from, to, char, usual),
      );
      if (!isHandled) this.dispatch(usual());
    }
    return this;
  }

  paste(text: string, html = ""): this {
    this.dispatch(paste(this.state, { text, html }));
    return this;
  }

  get markdown(): string {
    return markdownIn(this.state);
  }

  get shown(): string {
    return this.state.doc.content.content.join(" ");
  }
}

const typed = (keys: string) => new Typist().type(keys);

test("shows typed Markdown as formatting, which ends at the closing delimiter", () => {
  for (const [keys, shown] of [
    ["a **b** c", 'paragraph("a ", strong("b"), " c")'],
    ["_b_, ~~c~~", 'paragraph(em("b"), ", ", strike("c"))'],
    ["***b*** c", 'paragraph(strong(em("b")), " c")'],
    ["`a *b* c` d", 'paragraph(code("a *b* c"), " d")'],
    ["[a](https://example.org/x_(y)) b", 'paragraph(link("a"), " b")'],
    ["- a\nb\n\nc", 'bullet_list(list_item(paragraph("a")), list_item(paragraph("b"))) paragraph("c")'],
    ["> a\n\nb", 'blockquote(paragraph("a")) paragraph("b")'],
    ["```js\n*a*\n```b", 'code_block("*a*") paragraph("b")'],
  ] as const)
    assert.equal(typed(keys).shown, shown);
});

test("stores typed text exactly as it was typed", () => {
  for (const text of [
    "_private_name and __init__.py",
    "rm *.png,*.jpg **/node_modules/**",
    "2*3*4, 2**n**2, *ptr*2 and ~/bin ~20",
    "https://example.org/_a_/b_c_?d=*e*",
    ":white_check_mark: @ann_lee #dev_ops",
    "How`s it going, what`s up?",
    "¯\\_(ツ)_/¯ >_< (*_*)",
    "/deploy _web_ **now** `x`",
    "## Title\ntext",
    "| a | b |\n|---|---|\n| **1** | 2 |",
    "24. December",
    "- 5 °C",
    "+ fast\n- costly",
    "- [ ] task",
    "```yaml\n- a\n  b: *c*\n```",
    "これは**「重要」**な点です。**注意：**本文",
    "**مهم** جدا",
    "a\n\n\nb",
    'grep "_id_" . && rm *_old_* ~a~',
    "_a_ __b c__ ```d e```",
    "![chart](https://example.org) [https://example.org](https://example.org)",
    "**two\nlines**",
    "* without VAT",
    "* * * * * /bin/backup",
  ])
    assert.equal(typed(text).markdown, text);
});

test("a typed bullet or number does not repeat the one of a new item", () => {
  for (const text of ["- a\n- b", "* a\n* b", "1. a\n2. b\n3. c", "1) a\n2) b", "- [ ] a\n- [x] b"])
    assert.equal(typed(text).markdown, text);
  assert.equal(typed("1. a\n24. December").markdown, "1. a\n2. 24. December");
});

const SPELLED = [
  'grep "_id_" . && rm *_old_* ~ab~',
  "key:\n  - one\n  - two",
  "/**\n * Adds it.\n * @param ab\n */",
  "1. one\n\n2. two",
  ">> nested\n>quote",
  "__bold\nlines__ and `two\nlines`",
  "![chart](https://example.org) 𠮷田 _です_",
];

test("pasted text keeps its spelling, also next to typed text", () => {
  for (const text of SPELLED) assert.equal(typed("_See_:\n").paste(text).markdown, `_See_:\n${text}`);
});

test("an edit changes only the edited characters", () => {
  for (const text of [...SPELLED, SPELLED.join("\n\nand\n\n")])
    for (const { index } of text.matchAll(/(?<=[a-z])(?=[a-z])/g)) {
      if (/https?:\S*$|\(h\w*$/.test(text.slice(0, index))) continue;
      const typist = new Typist(text, index).type("xy\bz");
      assert.equal(typist.markdown, `${text.slice(0, index)}xz${text.slice(index)}`);
    }
});

test("formatting a word leaves the other lines as they are", () => {
  const typist = new Typist("_a_\nsome word\n* b\n* c");
  typist.dispatch(typist.state.tr.addMark(9, 13, typist.state.schema.mark("strong")));
  assert.equal(typist.markdown, "_a_\nsome **word**\n* b\n* c");
});

test("readers get the same as from the plain field, where the spelling differs", () => {
  for (const text of [
    "**a *b*** and ***c** d*",
    "**a `b` c** [*d*](https://example.org/)",
    "`` a`b `` and ```c``` d",
    ">quoted",
    "Error: ```\nno file```",
    "```no such file\nat line 2\n```",
  ])
    assert.deepEqual(parse(typed(text).markdown), parse(text), text);
});

test("formats when the opening delimiter is typed last", () => {
  assert.equal(new Typist("a b* c", 2).type("*").shown, 'paragraph("a ", em("b"), " c")');
});

test("Backspace brings the delimiters back, and they stay text", () => {
  assert.equal(typed("**a**\b b *c*").shown, 'paragraph("**a** b ", em("c"))');
  assert.equal(typed("- \ba").shown, 'paragraph("- a")');
  assert.equal(typed("- a\n\b\bb").markdown, "- ab");
});

test("formats each item of a selected list, and toggles blocks", () => {
  const formatted = (text: string, format: Parameters<typeof toggleFormat>[0]) => {
    const typist = new Typist(text);
    typist.dispatch(typist.state.tr.setSelection(new AllSelection(typist.state.doc)));
    toggleFormat(format)(typist.state, typist.dispatch);
    return typist.markdown;
  };
  for (const [before, format, after] of [
    ["- a\n- b", "bold", "- **a**\n- **b**"],
    ["a\nb", "list", "- a\n- b"],
    ["a\nb", "quote", "> a\n> b"],
  ] as const) {
    assert.equal(formatted(before, format), after);
    assert.equal(formatted(after, format), before);
  }
  assert.equal(formatted("a\nb", "block"), "```\na\nb\n```");
});

test("pastes structure into text, and only text into code", () => {
  const list = ["a\nb", "<ol><li>a<li><del>b</del></ol>"] as const;
  assert.equal(typed("Steps:").paste(...list).markdown, "Steps:\n1. a\n2. ~~b~~");
  assert.equal(typed("x ").paste("a", "<b>a</b>").markdown, "x **a**");
  assert.equal(typed("x").paste(" - a").markdown, "x - a");
  assert.equal(typed("x").paste("\ny").markdown, "x\ny");
  assert.equal(typed("```\n").paste(...list).markdown, "```\na\nb\n```");
  assert.equal(typed("```").paste(...list).markdown, "```\na\nb\n```");
  assert.equal(typed("`").paste("_a_").type("`").markdown, "`_a_`");
});

test("copies words without the markers of their block", () => {
  const copied = (text: string, from: number, to: number) =>
    copiedMarkdown(stateOf(text, from, to).selection.content());
  assert.equal(copied("- one two\n- three", 2, 5), "one");
  assert.equal(copied("- one two\n- three", 2, 17), "- one two\n- three");
  assert.equal(copied("```\nab *c* de\n```", 5, 12), "b *c* d");
});

test("continues a draft after its last format, and in the list that it has begun", () => {
  assert.equal(new Typist("a **b**").type(" c").markdown, "a **b** c");
  assert.equal(new Typist("Steps:\n1. a").type("\nb").markdown, "Steps:\n1. a\n2. b");
});

test("continues a draft that ends anywhere in code or in an indented line", () => {
  for (const text of [
    "```sh\n  ls\n\n  *a*\n```",
    "Error: ```\nno *file*\n  at x\n```",
    "Trace:\n  at a\n\tat b",
  ])
    for (let end = 1; end < text.length; end += 1) {
      const { markdown } = new Typist(text.slice(0, end)).type(text.slice(end));
      assert.deepEqual(parse(markdown), parse(text), JSON.stringify(text.slice(0, end)));
    }
});

test("takes over the caret of the plain field", () => {
  for (const marked of [
    "a|b",
    "**a|b** c",
    "**ab** |c",
    "**ab**| c",
    "`a` |",
    "- |",
    "- a\n- |",
    "1. |",
    "> |",
    "- a\n- b|c",
    "a |",
    "> a\n|",
    "```\na|",
    "a\n\n|b",
  ])
    assert.equal(
      new Typist(marked.replace("|", ""), marked.indexOf("|")).type("X").markdown.replace(/\n```$/, ""),
      marked.replace("|", "X"),
    );
});
