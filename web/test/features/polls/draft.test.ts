// The dialog finds what the server would reject, at the field that causes it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { asLine, type PollDraft, problemsOf } from "../../../src/features/polls/draft.ts";

const NOW_MS = 1_000;
const DAY_MS = 86_400_000;
const check = (draft: Partial<PollDraft>) =>
  problemsOf({ question: "Lunch?", options: ["Yes", "No"], endsMs: undefined, ...draft }, NOW_MS);

test("ignores empty options unless fewer than two remain", () => {
  assert.equal(check({ options: ["", "Yes", "", "No"] }), undefined);
  assert.deepEqual(check({ options: ["", "Yes", ""] })?.options, ["tooFew", undefined, undefined]);
});

test("marks the repetition of an option", () => {
  assert.deepEqual(check({ options: ["Yes", "No", "Yes"] })?.options, [undefined, undefined, "duplicate"]);
});

test("counts characters as the server does", () => {
  assert.equal(check({ question: "🍕".repeat(300), options: ["𠮷".repeat(150), "No"] }), undefined);
  assert.deepEqual(check({ question: "a".repeat(301), options: ["a".repeat(151), "No"] }), {
    question: "tooLong",
    options: ["tooLong", undefined],
    end: undefined,
  });
  assert.equal(check({ question: asLine(" \t ") })?.question, "noQuestion");
  assert.equal(asLine(" Tea\tor\u0085coffee "), "Tea or coffee");
});

test("accepts an end within 366 days", () => {
  const ends = [0, 1, 366 * DAY_MS, 366 * DAY_MS + 1].map((ms) => check({ endsMs: NOW_MS + ms })?.end);
  assert.deepEqual(ends, ["past", undefined, undefined, "tooFar"]);
});
