// No name from an export becomes a formula, or another cell, in a spreadsheet.

import assert from "node:assert/strict";
import test from "node:test";

import { csvOf } from "../../../src/features/import-export/csv.ts";

test("quotes every cell, and marks the file as UTF-8", () => {
  assert.equal(csvOf([['Grüße, "du"', ""], ["a\nb"]]), '\ufeff"Grüße, ""du""",""\r\n"a\nb"\r\n');
});

test("puts an apostrophe before whatever a spreadsheet could run", () => {
  for (const [cell, written] of [
    ["=1+1", "'=1+1"],
    ["+1", "'+1"],
    ["-1", "'-1"],
    ["@SUM(A1)", "'@SUM(A1)"],
    [" =1", "' =1"],
    ["＝1", "'＝1"],
    ["a;=1", "a;'=1"],
    ["a\t=1", "a\t'=1"],
    ["ann-marie+chat@example.org", "ann-marie+chat@example.org"],
  ] as const)
    assert.equal(csvOf([[cell]]), `\ufeff"${written}"\r\n`);
});
