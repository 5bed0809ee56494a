// Folding follows the cases that the state machine's tests read, too.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

import fc from "fast-check";

import { foldForSearch, foldName } from "../../../src/core/text/fold.ts";

type Pairs = readonly (readonly [string, string])[];
const cases = JSON.parse(
  readFileSync(new URL("../../../../tests/support/cases/text.json", import.meta.url), "utf8"),
) as Record<"same_name" | "different_names" | "found_by" | "not_found_by", Pairs>;

test("folds two ways to write a name to one form, and no others", () => {
  for (const [a, b] of cases.same_name) assert.equal(foldName(a), foldName(b), `${a} ${b}`);
  for (const [a, b] of cases.different_names) assert.notEqual(foldName(a), foldName(b), `${a} ${b}`);
});

test("finds texts without their accents and special letters", () => {
  const all = [...cases.same_name, ...cases.found_by];
  for (const [a, b] of all) assert.equal(foldForSearch(a), foldForSearch(b), `${a} ${b}`);
  for (const [a, b] of cases.not_found_by)
    assert.notEqual(foldForSearch(a), foldForSearch(b), `${a} ${b}`);
});

const SURROGATES = 0x800;
/** Any code point except a surrogate. The built-in unit "binary" first builds a table of all of them. */
const character = fc.nat(0x10ffff - SURROGATES).map(
  (index) => String.fromCodePoint(index < 0xd800 ? index : index + SURROGATES),
  (text) => {
    if (typeof text !== "string" || [...text].length !== 1) throw new Error("not one character");
    const code = text.codePointAt(0) ?? 0;
    return code < 0xd800 ? code : code - SURROGATES;
  },
);

test("property: folding a folded text changes nothing", () => {
  fc.assert(
    fc.property(fc.string({ unit: character }), (text) => {
      for (const fold of [foldName, foldForSearch]) assert.equal(fold(fold(text)), fold(text));
    }),
    { numRuns: 2000 },
  );
});
