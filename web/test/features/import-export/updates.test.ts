// Each line of an import's response is read once, wherever the network has cut it.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { UpdateReader } from "../../../src/features/import-export/updates.ts";

const UPDATES = [
  { progress: { step: "reading", done: 0, total: 0 } },
  { progress: { step: "history", done: 5, total: 9, seconds_left: 3 } },
  { error: { code: "bad_request", message: "line 2:\nGrüße" } },
];
const TEXT = UPDATES.map((update) => `${JSON.stringify(update)}\n`).join("");

test("property: returns each complete line once", () => {
  fc.assert(
    fc.property(fc.array(fc.nat({ max: TEXT.length })), (cuts) => {
      const reader = new UpdateReader();
      const lengths = [...cuts.toSorted((a, b) => a - b), TEXT.length, TEXT.length];
      assert.deepEqual(
        lengths.flatMap((length) => reader.next(TEXT.slice(0, length))),
        UPDATES,
      );
    }),
  );
});

test("finds no update in a cut line or in the page of a proxy", () => {
  assert.deepEqual(new UpdateReader().next('{"report":{"people":1'), []);
  assert.deepEqual(new UpdateReader().next("<html>\n\n404\nnull\n</html>\n"), []);
});
