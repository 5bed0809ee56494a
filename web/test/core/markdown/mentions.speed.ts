// Mentions are found quickly in the texts that are worst for their patterns. The result depends on the
// machine, so this file runs with `npm run speed` in tests/browser.

import assert from "node:assert/strict";
import test from "node:test";

import { indexNames, mentions } from "../../../src/core/markdown/mentions.ts";

const NAMES = {
  people: indexNames([{ id: 1, name: "Ann" }]),
  rooms: indexNames([{ id: 1, name: "general" }]),
};

test("takes time in proportion to the text", () => {
  const start = performance.now();
  for (const piece of ["@", "/#", "#-", " @a", "x/@", "://", "@日", "a "]) {
    mentions(`@${piece.repeat(4000)}`, NAMES);
  }
  const elapsed = performance.now() - start;
  assert.ok(elapsed < 10_000, `${elapsed} ms`);
});
