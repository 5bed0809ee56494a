// The plain text of a message is what is read, and is never cut within a character.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { plainText } from "../../../src/core/markdown/plain-text.ts";
import "../../fakes/seed.ts";

test("leaves out the signs that format", () => {
  for (const [text, expected] of [
    ["The **new start page** is *ready*", "The new start page is ready"],
    ["see [the plan](https://a.example/x), `now`", "see the plan, now"],
    ["> When?\n\nTomorrow", "When?\n\nTomorrow"],
    ["```js\na *b*\n```", "a *b*"],
    ["1. one\n2. two", "1. one\n2. two"],
    ["- [x] done\n- [ ] open", "☑ done\n☐ open"],
  ] as const)
    assert.equal(plainText(text), expected);
});

test("shortens to one line, and never cuts a character", () => {
  assert.equal(plainText("**a**\nb\n\nc", 20), "a b c");
  assert.equal(plainText(`${"x".repeat(119)}🎉 end`, 120), `${"x".repeat(119)}…`);
  const family = "👩‍👩‍👧‍👦";
  assert.equal(plainText(`ab${family}c`, 6), "ab…");
  assert.equal(plainText("ae\u0301b", 2), "a…");
  assert.equal(plainText("🇩🇪🇫🇷", 6), "🇩🇪…");
});

test("property: keeps to the length and to whole characters", () => {
  const piece = fc.constantFrom("a", " ", "é", "e\u0301", "🎉", "👍🏽", "👩‍🚒", "🇩🇪", "한", "नि");
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 90 }), fc.integer({ min: 1, max: 99 }), (all, max) => {
      const line = plainText(all.join(""), max);
      assert.ok(line.length <= max + 1);
      const characters = (text: string) =>
        [...new Intl.Segmenter().segment(text)].map((one) => one.segment);
      const whole = characters(plainText(all.join(""), 9_999));
      const kept = characters(line.replace(/…$/, ""));
      assert.deepEqual(kept, whole.slice(0, kept.length));
    }),
  );
});
