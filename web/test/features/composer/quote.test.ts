// A quote shows the whole message, mentions no one, and leaves the draft and the answer outside.

import assert from "node:assert/strict";
import test from "node:test";

import { quoteOf, withQuote } from "../../../src/features/composer/quote.ts";
import { indexNames, mentions } from "../../../src/core/markdown/mentions.ts";
import { parse } from "../../../src/core/markdown/parse.ts";

const people = ["Ann", "Bén Baker", "小明"].map((name, index) => ({ id: index + 1, name }));
const names = { people: indexNames(people), rooms: indexNames([]), groups: new Map([["design", 1]]) };
const mentioned = (text: string) => mentions(text, names).filter(({ kind }) => kind === "person");

test("mentions no one whom the original mentions", () => {
  for (const body of [
    "@Ann",
    "@ben baker!",
    "`@Ann`",
    "@Ann/@Ann",
    "请@小明看",
    "@room",
    "@here",
    "@design",
  ]) {
    assert.notDeepEqual(mentioned(body), [], body);
    assert.deepEqual(mentioned(quoteOf("Carla", body, names)), [], body);
  }
  assert.deepEqual(mentioned(quoteOf("a bot named @room", "hello", names)), []);
});

test("leaves addresses and code as they are", () => {
  const body = "ann@Ann.example https://social.example/@Ann `@Override`";
  assert.equal(quoteOf("Carla", body, names), `> **Carla:**\n> ${body}`);
});

test("keeps blank lines, code and inner quotes in one quote, and the answer outside", () => {
  const quote = quoteOf("Carla", "> earlier\r\none\n\n```\ncode\n```\n>>> prompt", names);
  const kinds = parse(`${withQuote("", quote)}answer`).map(({ kind }) => kind);
  assert.deepEqual(kinds, ["quote", "paragraph"]);
});

test("keeps the draft, and two quotes apart", () => {
  assert.equal(withQuote(withQuote("So far ", "> one"), "> two"), "So far\n\n> one\n\n> two\n");
});
