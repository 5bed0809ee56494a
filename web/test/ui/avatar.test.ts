// The letters of an avatar.

import assert from "node:assert/strict";
import test from "node:test";

import { initials } from "../../src/ui/avatar.tsx";

test("shows two letters of every name", () => {
  const names = ["Nora Lind", "ada", "Anna Maria von Berg", "李", "  Zoë  ", "X", "🦊 Fox"];
  assert.deepEqual(names.map(initials), ["NL", "AD", "AB", "李", "ZO", "X", "🦊F"]);
});
