import assert from "node:assert/strict";
import { test } from "node:test";

import { indexNames } from "../../../src/core/markdown/mentions.ts";
import { completeFirstNames } from "../../../src/features/mentions/unknown-names.ts";
import {
  type Audience,
  outlastsEdit,
  unreachedByEdit,
  unreachedByMessage,
} from "../../../src/features/mentions/unreached.ts";

const team = [
  "Ann Lee",
  "Maya Chen",
  "Tom Weber",
  "Tom Ruiz",
  "Zoë Park",
  "田中太郎",
  "Ben Okafor",
  "Ben",
  "Maya Outside",
].map((name, index) => ({ id: index + 1, name, active: true }));
const members = team.slice(0, -2);
const audience: Audience = {
  writer: 1,
  names: { people: indexNames(team), rooms: new Map() },
  people: new Map(team.map((person) => [person.id, person])),
  groups: [],
  members: new Set(members.map(({ id }) => id)),
  isDirect: false,
};
const complete = (body: string) => completeFirstNames(body, audience.names, members, 1);

test("completes a first name that exactly one member has", () => {
  assert.deepEqual(complete("@maya I like @Zoe's plan."), {
    text: "@Maya Chen I like @Zoë Park's plan.",
    completed: ["@Maya Chen", "@Zoë Park"],
  });
  assert.equal(complete("＠Maya お願いします").text, "@Maya Chen お願いします");
});

test("leaves a name as typed if there is any doubt", () => {
  for (const body of [
    "@Tom",
    "@Ann",
    "@Ben",
    "＠Ben",
    "@May",
    "@Chen",
    "@Maya chen",
    "@Maya Lopez",
    "@maya-bot",
  ])
    assert.equal(complete(body).text, body);
});

test("neither completes nor reports code, quotes, URLs, packages and times", () => {
  for (const body of [
    "`@Maya`",
    "```\n@Maya",
    "> @Maya",
    "a@maya",
    "https://a.example/@maya",
    "@maya/ui",
    "@5pm",
  ]) {
    assert.equal(complete(body).text, body);
    assert.deepEqual(unreachedByMessage({ body }, audience), [], body);
  }
});

test("reports every other unknown name, and prefers members as suggestions", () => {
  const cases: [string, number[], boolean][] = [
    ["@Tom", [3, 4], false],
    ["@Maya", [2], false],
    ["@maya.chen", [2], false],
    ["@田中さん", [6], false],
    ["＠田中さん", [6], false],
    ["@outside", [9], true],
    ["@nobody", [], true],
    ["@all-hands", [], true],
  ];
  for (const [mention, suggested, areOutside] of cases)
    assert.deepEqual(unreachedByMessage({ body: `Hi ${mention}, ${mention}.` }, audience), [
      { kind: "unknown-name", mention, suggested, areOutside },
    ]);
  assert.deepEqual(unreachedByMessage({ body: "@Maya" }, { ...audience, isDirect: true }), []);
});

test("reports an unknown name that an edit adds, until an edit corrects it", () => {
  const [found, ...others] = unreachedByEdit({ body: "@Tom" }, "@Tom @Maya", audience);
  assert.ok(found !== undefined && others.length === 0);
  assert.equal(outlastsEdit(found, "@Maya!", audience), true);
  assert.equal(outlastsEdit(found, "@Maya Chen", audience), false);
});
