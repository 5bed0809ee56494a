// Syntax highlighting must not change the code.

import assert from "node:assert/strict";
import test from "node:test";

import { highlight } from "../../../src/features/message-body/highlighter.ts";

test("keeps the code and assigns scopes to its parts", () => {
  const code = 'fn main() {\n    println!("<b>{}</b>", 1); // hi\n}\n';
  const segments = highlight(code, "rust");
  assert.equal(segments?.map((one) => one.text).join(""), code);
  const scopes = new Set(segments?.map((one) => one.scope));
  for (const wanted of ["hljs-keyword", "hljs-string", "hljs-comment"])
    assert.ok(scopes.has(wanted), wanted);
});

test("does not highlight unknown languages", () => {
  assert.equal(highlight("x", "no-such-language"), undefined);
  assert.equal(highlight("x", "constructor"), undefined);
  assert.equal(highlight("x", "__proto__"), undefined);
});
