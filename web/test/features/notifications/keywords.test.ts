// Keywords match on the page as in the state machine, which runs the same cases.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

import { hasKeyword } from "../../../src/features/notifications/keywords.ts";

const cases: { keyword: string; text: string; matches: boolean }[] = JSON.parse(
  readFileSync(new URL("../../../../tests/support/cases/keywords.json", import.meta.url), "utf8"),
);

test("matches keywords as the state machine does", () => {
  for (const { keyword, text, matches } of cases) {
    assert.equal(hasKeyword(text, [keyword]), matches, `${keyword} in ${text}`);
  }
});

test("finds a keyword without words or emoji in no message", () => {
  assert.equal(hasKeyword("...", ["!?"]), false);
});
