// No text creates other links than those to the web or to e-mail addresses. The same texts are
// tested in Chromium by tests/browser/messages/markdown.test.mjs.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

import fc from "fast-check";

import type { Inline } from "../../../src/core/markdown/inline.ts";
import { type Block, parse } from "../../../src/core/markdown/parse.ts";
import "../../fakes/seed.ts";

const PAYLOADS = JSON.parse(
  readFileSync(new URL("payloads.json", import.meta.url), "utf8"),
) as string[];

function inlinesOf(block: Block): readonly Inline[] {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return block.children;
    case "quote":
      return block.children.flatMap(inlinesOf);
    case "list":
      return block.items.flatMap((item) => item.children).flatMap(inlinesOf);
    case "table":
      return [...(block.head ?? []), ...block.rows.flat()].flat();
    case "code":
    case "rule":
    case "gap":
      return [];
  }
}

function addresses(parts: readonly Inline[]): string[] {
  return parts.flatMap((part) => [
    ...(part.kind === "link" ? [part.address] : []),
    ...("children" in part ? addresses(part.children) : []),
  ]);
}

function assertHarmless(text: string): void {
  for (const address of parse(text).flatMap(inlinesOf).flatMap((part) => addresses([part])))
    assert.match(address, /^(?:https?:\/\/[^@/]*(?:[/?#]|$)|mailto:)/, `${text} → ${address}`);
}

test("creates only safe links from 100 hostile texts", () => {
  assert.ok(PAYLOADS.length >= 100, String(PAYLOADS.length));
  for (const text of PAYLOADS) assertHarmless(text);
});

test("property: creates only safe links from any combination of hostile texts", () => {
  const piece = fc.oneof(
    fc.constantFrom(...PAYLOADS),
    fc.constantFrom("[", "](", ")", "<", ">", "javascript:", "https://", "`", "|", "\n", "*", "_"),
    fc.string(),
  );
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => assertHarmless(pieces.join(""))),
    { numRuns: 2_000 },
  );
});
