// The time of a reminder is found quickly in the texts that are worst for its patterns. The result
// depends on the machine, so this file runs with `npm run speed` in tests/browser.

import assert from "node:assert/strict";
import test from "node:test";

import { reminderIn } from "../../../src/features/slash-commands/reminder.ts";

test("reads a long text quickly", () => {
  const now = new Date("2026-12-16T14:00");
  // The first call compiles the patterns, whatever the text is.
  reminderIn("tea tomorrow at 9", now);
  const start = performance.now();
  reminderIn("in 5 at 9 tomorrow morgen ".repeat(600), now);
  reminderIn(`${" ".repeat(8_000)}x${" ".repeat(8_000)}x`, now);
  const elapsed = performance.now() - start;
  assert.ok(elapsed < 500, `${elapsed} ms`);
});
