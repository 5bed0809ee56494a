// Unread counts as text and as icons.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import test from "node:test";

import { badge, iconOf } from "../../src/ui/badge.ts";

test("abbreviates large and uncertain counts", () => {
  assert.deepEqual(
    [badge(0), badge(7), badge(99), badge(100, true), badge(3, true), badge(0, true)],
    ["", "7", "99", "99+", "3+", ""],
  );
});

test("shows the number of mentions, or a dot for other unread messages", () => {
  assert.equal(iconOf(false, 0), "favicon.svg");
  assert.equal(iconOf(true, 0), "favicon-unread.svg");
  assert.equal(iconOf(true, 1), "favicon-1.svg");
  assert.equal(iconOf(true, 9), "favicon-9.svg");
  assert.equal(iconOf(true, 10), "favicon-9-plus.svg");
});

test("has a file for each icon", () => {
  for (let mentions = 0; mentions <= 10; mentions += 1)
    for (const is_unread of [false, true]) {
      const file = new URL(`../../public/${iconOf(is_unread, mentions)}`, import.meta.url);
      assert.ok(existsSync(file), file.pathname);
    }
});
