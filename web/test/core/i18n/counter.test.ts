import assert from "node:assert/strict";
import test from "node:test";

import { counter } from "../../../src/core/i18n/counter.ts";

test("chooses the plural form that the language has for a number", () => {
  const english = counter("en");
  const forms = { one: "file", other: "files" };
  assert.deepEqual(
    [0, 1, 2, 1_000].map((count) => english(count, forms)),
    ["0 files", "1 file", "2 files", "1,000 files"],
  );
  const polish = counter("pl");
  const more_forms = { one: "plik", few: "pliki", many: "plików", other: "pliku" };
  assert.deepEqual(
    [1, 3, 5, 22].map((count) => polish(count, more_forms)),
    ["1 plik", "3 pliki", "5 plików", "22 pliki"],
  );
});
