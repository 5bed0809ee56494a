// Formatting can be removed by the same command, and changes nothing else.

import assert from "node:assert/strict";
import test from "node:test";

import { continued, type Format, formatted } from "../../../src/features/composer/formatting.ts";

/** `<` and `>` are the ends of the selection. */
function apply(marked: string, format: Format): string {
  const from = marked.indexOf("<");
  const to = marked.indexOf(">", from) - 1;
  const text = marked.slice(0, from) + marked.slice(from + 1, to + 1) + marked.slice(to + 2);
  const { start, end, text: changed, selected } = formatted(text, from, to, format);
  const result = text.slice(0, start) + changed + text.slice(end);
  const [first, last] = selected;
  return `${result.slice(0, first)}<${result.slice(first, last)}>${result.slice(last)}`;
}

test("formats the selection and removes the formatting again", () => {
  for (const [before, format, after] of [
    ["a <word> b", "bold", "a **<word>** b"],
    ["a <word> b", "italic", "a *<word>* b"],
    ["a **<word>** b", "italic", "a ***<word>*** b"],
    ["a <word> b", "strike", "a ~~<word>~~ b"],
    ["a <word> b", "code", "a `<word>` b"],
    ["one\n<two\nthree>", "list", "one\n<- two\n- three>"],
  ] as const) {
    assert.equal(apply(before, format), after);
    assert.equal(apply(after, format), before);
  }
});

test("leaves spaces outside of the marks, and accepts a selection with marks", () => {
  assert.equal(apply("a< word >b", "bold"), "a **<word>** b");
  assert.equal(apply("a <**word**> b", "bold"), "a <word> b");
  assert.equal(apply("a <>", "bold"), "a **<>**");
});

test("formats each line after its list or quote sign, and removes that again", () => {
  for (const [before, format, after] of [
    ["- <apples\n- pears>", "bold", "- **<apples**\n- **pears>**"],
    ["<one\n\ntwo>", "italic", "*<one*\n\n*two>*"],
    ["1. <one\n2. two\n  - [ ] three>", "strike", "1. ~~<one~~\n2. ~~two~~\n  - [ ] ~~three>~~"],
    ["## <Title\ntext>", "code", "## `<Title`\n`text>`"],
    ["<a\n```\nx\n```\nb>", "bold", "**<a**\n```\nx\n```\n**b>**"],
  ] as const) {
    assert.equal(apply(before, format), after);
    assert.equal(apply(after, format), before);
  }
  assert.equal(apply("<- apples>", "bold"), "- **<apples>**");
  assert.equal(apply("<**one**\ntwo>", "bold"), "**one**\n**<two>**");
  assert.equal(formatted("> one\n> two", 0, 11, "bold").text, "**one**\n> **two**");
});

test("formats whole lines as a quote or as code", () => {
  assert.equal(apply("one\ntw<>o", "list"), "one\n- two<>");
  assert.equal(apply("one\nt<w>o\nthree", "block"), "one\n```\n<two>\n```\nthree");
  assert.equal(apply("<>", "block"), "```\n<>\n```");
});

test("selects the missing part of a link", () => {
  assert.equal(apply("see <the plan>", "link"), "see [the plan](<https://>)");
  assert.equal(apply("<https://a.example/>", "link"), "[<>](https://a.example/)");
});

test("continues a list on the next line, until an entry is empty", () => {
  const next = (text: string) => {
    const change = continued(text, text.length);
    return change && text.slice(0, change.start) + change.text;
  };
  assert.equal(next("For lunch:\n- laptop\n"), "For lunch:\n- laptop\n- ");
  assert.equal(next("  * one\n"), "  * one\n  * ");
  assert.equal(next("9. nine\n"), "9. nine\n10. ");
  assert.equal(next("> said\n"), "> said\n> ");
  assert.equal(next("- one\n- \n"), "- one\n");
  for (const text of ["one\n", "-5 degrees\n", "\n", "- one"]) assert.equal(next(text), undefined);
});

test("does not continue a list in a code block", () => {
  const text = "```diff\n- old\n";
  assert.equal(continued(text, text.length), undefined);
});
