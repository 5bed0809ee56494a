import assert from "node:assert/strict";
import test from "node:test";

import type { Node } from "prosemirror-model";

import { BOUNDARY, LITERAL } from "../../../../src/core/markdown/marks.ts";
import { fromMarkdown } from "../../../../src/features/composer/document/from-markdown.ts";
import { schema } from "../../../../src/features/composer/document/schema.ts";
import { toMarkdown } from "../../../../src/features/composer/document/to-markdown.ts";

const visible = (text: string) => text.replaceAll(LITERAL, "␛").replaceAll(BOUNDARY, "¦");
const text = (content: string, ...marks: string[]) =>
  schema.text(
    content,
    marks.map((name) => schema.mark(name)),
  );
const line = (...parts: (Node | string)[]) =>
  schema.node(
    "paragraph",
    null,
    parts.filter((part) => part !== "").map((part) => (typeof part === "string" ? text(part) : part)),
  );
const list = (type: string, ...items: Node[]) =>
  schema.node(
    type,
    null,
    items.map((item) => schema.node("list_item", null, item)),
  );
const stored = (...blocks: Node[]) => visible(toMarkdown(schema.node("doc", null, blocks)));
const typed = (source: string) => stored(...source.split("\n").map((one) => line(one)));

test("stores text that does not format as typed", () => {
  for (const source of [
    "snake_case, __init__.py, 2 * 3, 5*4*3, *.png, ~20, [1] and C:\\path\\_new",
    "https://a.example/_b_/(*c*)?d[]=~e~ www.a.example ann_-b@a.example",
    ":emoji_name: @name_with_underscores_ #room_name ＠田中",
    "/remind me in 5 minutes",
    "24. Dezember\n31. Dezember\n\n- 5 °C\n>5",
    "¯\\_(ツ)_/¯ Wie geht`s?",
    "a  b\n\n\n  c ",
  ])
    assert.equal(typed(source), source);
});

test("stores typed headings, tables and rules as their source", () => {
  for (const source of ["## Plan\ntext\n---", "| a | b |\n|---|--:|\n| 1 \\| 2 | 3 |", "\tQ1\nSales\t10"])
    assert.equal(typed(source), source);
});

test("escapes only the signs that would format", () => {
  assert.equal(typed("_hi @ann_ and snake_case, 2 * 3"), "␛_hi @ann_ and snake_case, 2 * 3");
  assert.equal(typed("*a* https://a.example/(_b_)/(_c_)"), "␛*a* https://a.example/(_b_)/(_c_)");
  assert.equal(typed("> a"), "␛> a");
});

test("forces formatting only where plain signs would not work", () => {
  assert.equal(stored(line("a ", text("b ", "strong"), "c")), "a **b** c");
  assert.equal(stored(line(text("a", "strong"), " un", text("do", "em"), "ne")), "**a** un¦*¦do¦*¦ne");
});

test("formats each line after its list sign", () => {
  const items = ["apples", "pears"].map((word) => line(text(word, "strong")));
  assert.equal(stored(list("bullet_list", ...items)), "- **apples**\n- **pears**");
  assert.equal(stored(...items), "**apples**\n**pears**");
});

test("ends formatting at the border of a table cell", () => {
  assert.equal(stored(line(text("a | b", "strong")), line("--|--")), "**a** | **b**\n--|--");
  assert.equal(stored(line(text("a\tb", "em")), line("c\td")), "*a*\t*b*\nc\td");
});

test("stores no empty blocks, and a date as text", () => {
  assert.equal(stored(list("bullet_list", line()), schema.node("code_block")), "");
  assert.equal(stored(list("bullet_list", line("a"), line())), "- a");
  assert.equal(stored(list("ordered_list", line("Mai"))), "1. Mai");
});

test("keeps a list whose item looks like a rule", () => {
  assert.equal(stored(list("bullet_list", line("--\u3000"), line("a"))), "-  --\u3000\n- a");
});

test("editing a message leaves its Markdown as it was", () => {
  for (const source of [
    "a **b *c*** ~~d~~ `e` ``  `f`  `` [g](https://a.example/h_(i)) [j](#/rooms/1/2)",
    "### Plan for **today**\n\n| a  | `b` |\n|:--:|----:|\n| *1* | https://a.example |\n\n-----",
    "- [ ] a\n- [x] b\n  1) c\n  2) d\n\n  e\n- ```js\n  f()\n  ```",
    "Look:\n> **Ann:**\n> a\n>\n> > b\nhttps://chat.example/#/rooms/1/2",
    "- a\n- b\n```diff\n+ c\n- d\n```",
    "````md\n```\na\n```\n````",
    `${LITERAL}# of users`,
    "> a\n",
    "@Ann ",
    Array.from({ length: 120 }, (_, index) => `${index + 1}. a`).join("\n"),
  ]) {
    const doc = fromMarkdown(source);
    doc.check();
    assert.equal(visible(toMarkdown(doc)), visible(source));
  }
});

test("a URL is plain text in the field, so that editing it changes the target", () => {
  assert.ok(fromMarkdown("see https://a.example.").firstChild?.eq(line("see https://a.example.")));
});
