// Large and nested input gives the renderer, the highlighter and the editor a bounded amount of work.
// tests/browser/messages/large-input.test.mjs counts the DOM nodes.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";
import { AllSelection } from "prosemirror-state";

import { parse } from "../../../src/core/markdown/parse.ts";
import { textOf } from "../../../src/core/markdown/plain-text.ts";
import { portionEnds } from "../../../src/features/blocks/portions.ts";
import { insertMarkdown, OVERFLOW } from "../../../src/features/composer/editor/clipboard.ts";
import { stateOf } from "../../../src/features/composer/editor/state.ts";
import { piecesOf } from "../../../src/features/message-body/code-pieces.ts";
import { fold, formatted } from "../../../src/features/message-body/fold.ts";
import { highlight } from "../../../src/features/message-body/highlighter.ts";
import "../../fakes/seed.ts";

const UNITS = [
  ...["a", "word ", "\n", "\n\n", "- ", "- a\n", "  - b\n", "> ", "> q\n", "1. a\n2. b\n", "## h\n", "---\n"],
  ...["**a** ", "*a ~b `c`~* ", "[a](https://a.example) ", "www.a.example ", "@Ann ", ":a: ", "😀", "א\nb\n"],
  ...["|a", "|a|b|\n|-|-|\n", "|1|2|\n", "a\tb\t", "a\tb\n", "```js\n", "```\n", "```js\n1\n```\n"],
];

/** Up to the longest message: runs of a few units, so that one kind of node dominates. */
const large = fc
  .array(
    fc.tuple(
      fc.array(fc.constantFrom(...UNITS), { minLength: 1, maxLength: 3 }),
      fc.constantFrom(1, 12, 100, 400, 4_000),
    ),
    { minLength: 1, maxLength: 4 },
  )
  .map((runs) =>
    runs
      .map(([units, count]) => units.join("").repeat(count))
      .join("")
      .slice(0, 16_384),
  );

/** Every block, item, row, cell and format. */
function nodesIn(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  const isNode = Array.isArray(value) ? value.length > 0 : !("kind" in value && value.kind === "text");
  return Object.values(value).reduce((sum: number, one) => sum + nodesIn(one), Number(isNode));
}

test("property: a message has a bounded number of nodes, and far fewer while it is collapsed", () => {
  fc.assert(
    fc.property(large, (text) => {
      const blocks = formatted(text) ?? [];
      // An element and the list of its children are two nodes.
      assert.ok(nodesIn(blocks) <= 3_010);
      const { beginning, rest } = fold(blocks);
      assert.ok(nodesIn(beginning) <= 610);
      assert.ok(`${textOf(beginning, true)}${rest}`.length >= textOf(blocks, true).length - 1);
    }),
    { numRuns: 60 },
  );
});

test("a collapsed message keeps the rest of its text, with the URLs of links", () => {
  const { beginning, rest } = fold(parse(`${"a\n".repeat(25)}**b** [c](https://c.example/)`));
  assert.equal(textOf(beginning), "a\n".repeat(25).trim());
  assert.equal(rest, "b c (https://c.example/)");
});

test("a message is never collapsed within a character", () => {
  const { beginning, rest } = fold(parse(`a${"😀".repeat(2_000)}`));
  assert.equal(textOf(beginning), `a${"😀".repeat(999)}`);
  assert.equal(rest, "😀".repeat(1_001));
});

test("an oversized table becomes code, and the text around it keeps its formatting", () => {
  const table = (columns: number, rows: number) =>
    ["|a", "|-", ...Array<string>(rows).fill("|1")].map((cell) => cell.repeat(columns)).join("\n");
  for (const source of [table(51, 1), table(10, 200)])
    assert.deepEqual(formatted(`**a**\n${source}`), [
      ...parse("**a**"),
      { kind: "code", text: source, language: undefined },
    ]);
  assert.deepEqual(formatted(table(50, 20)), parse(table(50, 20)));
});

test("a bot's blocks are rendered in portions, and an ordinary alert in one", () => {
  const section = (text: string) => ({
    type: "section" as const,
    text,
    fields: Array(10).fill("**Status:** ok"),
  });
  assert.deepEqual(portionEnds(Array(8).fill(section("The disk is **full**"))), [8]);
  assert.deepEqual(portionEnds(Array(3).fill(section("**a** ".repeat(1_000)))), [1, 2, 3]);
});

test("property: the highlighter parses at most 2,000 characters at once, and the pieces are the whole code", () => {
  fc.assert(
    fc.property(large, (code) => {
      const pieces = piecesOf(code);
      assert.equal(pieces.join(""), code);
      assert.ok(pieces.length <= 40);
      for (const piece of pieces.filter(({ length }) => length > 2_000))
        assert.deepEqual(highlight(piece, "markdown"), [{ text: piece, scope: "" }]);
    }),
    { numRuns: 60 },
  );
});

test("a piece of code begins between two functions rather than in a comment", () => {
  const code = 'def f():\n    """One.\n\n    Two.\n    """\n\n'.repeat(200);
  for (const piece of piecesOf(code)) assert.match(piece, /^def /);
});

test("property: the editor gets a bounded document, and hands a larger draft over unchanged", () => {
  fc.assert(
    fc.property(large, (text) => {
      const tr = insertMarkdown(stateOf(""), text);
      let nodes = 0;
      tr.doc.descendants(() => {
        nodes += 1;
      });
      assert.ok(nodes <= 1_900, `${nodes} nodes`);
      if (!tr.docChanged) assert.equal(tr.getMeta(OVERFLOW), text);
    }),
    { numRuns: 40 },
  );
});

test("a paste that is too large for the editor replaces the selection in the draft", () => {
  const text = "$& line\n".repeat(2_000);
  const state = stateOf("**a** bcd", 7, 8);
  assert.equal(insertMarkdown(state, text).getMeta(OVERFLOW), `**a** b${text}d`);
  const all = state.apply(state.tr.setSelection(new AllSelection(state.doc)));
  assert.equal(insertMarkdown(all, text).getMeta(OVERFLOW), text);
});
