import assert from "node:assert/strict";
import test from "node:test";

import { directionOf, proseOf, splitByDirection } from "../../../src/core/markdown/direction.ts";
import { inlines } from "../../../src/core/markdown/inline.ts";
import { indexNames } from "../../../src/core/markdown/mentions.ts";
import { parse } from "../../../src/core/markdown/parse.ts";
import { textOf } from "../../../src/core/markdown/plain-text.ts";

test("takes the direction from most letters", () => {
  assert.equal(directionOf("API الجديد جاهز للاختبار، أرجو المراجعة!"), "rtl");
  assert.equal(directionOf("Git לא עובד לי"), "rtl");
  assert.equal(directionOf("שלום means hello in Hebrew"), "ltr");
  assert.equal(directionOf("こんにちは"), "ltr");
  assert.equal(directionOf("12:30 🎉"), undefined);
});

test("a short sentence around English terms keeps its direction", () => {
  assert.equal(directionOf("افتح Google Calendar"), "rtl");
});

test("ignores URLs, mentions, emoji names and code", () => {
  const names = { people: indexNames([{ id: 1, name: "Ann Montgomery" }]), rooms: new Map() };
  for (const text of [
    "https://a.example/long/path שלום",
    "@Ann Montgomery، شكرا",
    ":party_parrot: תודה",
    "ann@a.example כן",
  ])
    assert.equal(directionOf(text, names), "rtl", text);
  assert.equal(directionOf("@عبدالرحمن ok"), "ltr");
  assert.equal(directionOf("@عبدالرحمن"), "rtl");
  const [list] = parse("- `npm install` אחד\n- ```\n  a long line of code\n  ```");
  assert.equal(list && directionOf(proseOf(list)), "rtl");
});

test("splits a paragraph where the direction of its lines changes", () => {
  const runs = splitByDirection(inlines("1\nHello **Ann\nAPI חדש כאן**\n\n2\nBye"));
  assert.deepEqual(
    runs.map(({ direction, children }) => [direction, textOf([{ kind: "paragraph", children }])]),
    [
      ["ltr", "1\nHello Ann\n"],
      ["rtl", "API חדש כאן\n\n2\n"],
      ["ltr", "Bye"],
    ],
  );
});
