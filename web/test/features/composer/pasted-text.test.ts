import assert from "node:assert/strict";
import { test } from "node:test";

import { pastedMarkdown } from "../../../src/features/composer/editor/clipboard.ts";
import { pastedText } from "../../../src/features/composer/pasted-text.ts";

const URL = "https://example.org/spec";
const a = (label: string, url = URL) => `<a title="a > b" href="${url}">${label}</a>`;
const paste = (text: string, html: string, before = "") =>
  pastedText(text, before, "", () => pastedMarkdown({ text, html }));
const over = (selected: string, before = "") => pastedText(URL, before, selected, () => URL);

test("keeps links, lists and formatting as Markdown", () => {
  assert.equal(paste("See the spec.", `See ${a("the spec")}.`), `See [the spec](${URL}).`);
  assert.equal(paste("Price: 50 40", "Price: <del>50</del> <b>40</b>"), "Price: ~~50~~ **40**");
  assert.equal(paste("one\ntwo", "<ol><li>one<li>two</ol>"), "1. one\n2. two");
  assert.equal(paste("one\ntwo", "<ol><li>one<li>two</ol>", "Steps:"), "\n1. one\n2. two");
});

test("changes nothing in code and commands, for unsafe links, or if the HTML adds nothing", () => {
  const cases: [text: string, html: string, before?: string][] = [
    ["spec", a("spec"), "```\n"],
    ["spec", a("spec"), "Run `"],
    ["spec", a("spec"), "/deploy "],
    ["spec", a("spec", "javascript:alert(1)")],
    ["spec", a("spec", "/relative")],
    [URL, a("Page title")],
    [`See ${URL}`, `See ${a(URL)}`],
    ["ann@example.org", a("ann@example.org", "mailto:ann@example.org")],
    ["**source**\n- text", "<div><span>**source**</span></div><div>- text</div>"],
  ];
  for (const [text, html, before] of cases) assert.equal(paste(text, html, before), text, html);
});

test("a URL links the selected words, but replaces a selected URL", () => {
  assert.equal(over("costs $& more ", "`a` "), `[costs $& more](${URL}) `);
  assert.equal(over("a]b"), `a]b (${URL})`);
  assert.equal(over("https://old.example"), URL);
  assert.equal(over("url", "[spec]("), URL);
});
