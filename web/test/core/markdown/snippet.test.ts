// Search hits show the text as it is read, with the same words marked.

import assert from "node:assert/strict";
import test from "node:test";

import { plainSnippet } from "../../../src/core/markdown/snippet.ts";

/** Hits are in braces. */
function shown(snippet: string): string {
  const pieces = snippet
    .split(/[{}]/)
    .map((text, index) => (index % 2 === 1 ? { text, hit: true } : { text }))
    .filter(({ text }) => text !== "");
  return plainSnippet(pieces)
    .map(({ text, hit }) => (hit === true ? `{${text}}` : text))
    .join("");
}

test("shows a snippet without notation, with its hits", () => {
  for (const [snippet, expected] of [
    ["The **new {start} page** is {start}ed", "The new {start} page is {start}ed"],
    ["restart the {start} *{page}*", "restart the {start} {page}"],
    ["- {one}\n- two", "- {one} - two"],
    ["see [the {plan}](https://a.example/{plan})", "see the {plan}"],
    ["{a}", "{a}"],
    ["no hit", "no hit"],
    // Cut within bold text and code.
    ["…{start} page** is `ready`", "…{start} page is ready"],
    ["the **new {start}…", "the new {start}…"],
    ["f({a}, **kwargs) and b", "f({a}, **kwargs) and b"],
  ] as const)
    assert.equal(shown(snippet), expected);
});
