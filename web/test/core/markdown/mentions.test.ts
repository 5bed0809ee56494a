// Mentions are found by the same rule as in the state machine, without changing the text.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

import fc from "fast-check";

import { indexNames, indexRooms, mentions, type Names } from "../../../src/core/markdown/mentions.ts";
import { mentionedIn } from "../../../src/features/mentions/mentioned.ts";
import "../../fakes/seed.ts";

const cases = JSON.parse(
  readFileSync(new URL("../../../../tests/support/cases/text.json", import.meta.url), "utf8"),
) as {
  people: string[];
  mentions: [string, string[]][];
  groups: Record<string, string[]>;
  group_mentions: [string, string[]][];
};

function index(...names: string[]) {
  return indexNames(names.map((name, id) => ({ id: id + 1, name })));
}

const NAMES: Names = {
  people: index(...cases.people),
  rooms: index("general", "on-call", "straße", "会議"),
};

function found(text: string): string[] {
  return mentions(text, NAMES).flatMap((part) => (part.kind === "text" ? [] : [part.text]));
}

test("finds people and @room like the state machine", () => {
  for (const [text, wanted] of cases.mentions) {
    const people = mentions(text, NAMES).flatMap((part) =>
      part.kind === "person" ? [cases.people[(part.user ?? 0) - 1] ?? "room"] : [],
    );
    assert.deepEqual(people, wanted, text);
  }
});

test("finds groups like the state machine", () => {
  const groups = Object.keys(cases.groups);
  for (const [text, wanted] of cases.group_mentions) {
    const named = mentionedIn(text, { ...NAMES, groups: index(...groups) }).flatMap((part) => {
      if (part.kind !== "person") return [];
      return part.group === undefined ? cases.people[(part.user ?? 0) - 1] : groups[part.group - 1];
    });
    assert.deepEqual(named, wanted, text);
  }
});

test("leaves a keyword to an account with exactly this name, but never @room", () => {
  const parts = mentions("@all @here @room", { ...NAMES, people: index("All", "Hére", "Room") });
  const users = parts.flatMap((part) => (part.kind === "person" ? [part.user] : []));
  assert.deepEqual(users, [1, undefined, undefined]);
});

test("finds rooms", () => {
  const some: [string, string[]][] = [
    ["#general and #on-call, not #on", ["#general", "#on-call"]],
    ["#STRASSE", ["#STRASSE"]],
    ["#会議で", ["#会議"]],
    ["https://wiki.example/#general C#general # general", []],
  ];
  for (const [text, wanted] of some) assert.deepEqual(found(text), wanted, text);
});

test("links a room only if its name or id identifies it", () => {
  const rooms = indexRooms([
    { id: 1, name: "ops", kind: "public" },
    { id: 2, name: "ops-eu", kind: "public" },
    { id: 3, name: "Ops-EU", kind: "private" },
    { id: 4, name: "ops-us", kind: "private" },
  ]);
  const linked = (text: string) =>
    mentions(text, { ...NAMES, rooms }).flatMap((part) => (part.kind === "room" ? [part.room] : []));
  assert.deepEqual(linked("#OPS #ops-us #ops-eu\u2063 #ops\u2063-us"), [1, 4, 2, 1]);
  assert.deepEqual(linked("#ops-eu #ops-us\u2063 #\u2063ops"), []);
});

test("returns the id of a person, and none for @room", () => {
  const [person] = mentions("@ann", NAMES);
  assert.deepEqual(person, { kind: "person", text: "@ann", user: 2 });
  const [all] = mentions("@room", NAMES);
  assert.deepEqual(all, { kind: "person", text: "@room", user: undefined });
});

test("property: keeps the whole text", () => {
  const piece = fc.constantFrom("@ann", "@", "#general", "#", " ", "@Ann", " Marie", "x", "\n", "🙂");
  fc.assert(
    fc.property(fc.array(fc.oneof(piece, fc.string()), { maxLength: 12 }), (pieces) => {
      const text = pieces.join("");
      assert.equal(mentions(text, NAMES).map((part) => part.text).join(""), text);
    }),
  );
});
