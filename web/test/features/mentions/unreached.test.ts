// The writer learns of each mention that has notified no one, and of no other.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  outlastsEdit,
  unreachedByEdit,
  unreachedByMessage,
} from "../../../src/features/mentions/unreached.ts";
import { ALICE, ANN, audience, BEN, CARL, DORA } from "./team.ts";

const sent = (body: string, mentions: number[], others = {}) =>
  unreachedByMessage({ body, mentions }, { ...audience, ...others });
const edited = (body: string, mentions: number[], after: string) =>
  unreachedByEdit({ body, mentions }, after, audience);

test("says nothing about mentions that have reached their people", () => {
  assert.deepEqual(sent("@Ben @Ann @ops carl@example.org", [BEN]), []);
  assert.deepEqual(sent("@everyone @Ben", [0, BEN]), []);
  assert.deepEqual(sent("@here", [ALICE]), []);
});

test("says nothing about words that only look like a call", () => {
  assert.deepEqual(sent("`@channel` ```\n@here @sales\n```", []), []);
});

test("names people who are outside the room or deactivated, each once", () => {
  assert.deepEqual(sent("@Carl @Dora @carl @design", [BEN, CARL, DORA]), [
    { kind: "outside", people: [CARL] },
    { kind: "deactivated", people: [DORA] },
  ]);
});

test("tells a group that is partly outside from one that is wholly outside or empty", () => {
  assert.deepEqual(sent("@design @sales @solo", [BEN]), [
    { kind: "outside", people: [CARL], group: "design", isWholeGroup: false },
    { kind: "outside", people: [CARL], group: "sales", isWholeGroup: true },
    { kind: "empty-group", group: "solo" },
  ]);
});

test("reports a keyword that has called no one, with the reason", () => {
  assert.deepEqual(sent("@HERE", []), [{ kind: "nobody-online" }]);
  assert.deepEqual(sent("@here @Carl", [CARL]).at(-1), { kind: "nobody-online" });
  assert.deepEqual(sent("@room", [0], { members: new Set([ANN, DORA]) }), [{ kind: "alone" }]);
});

test("reports a member who is called by a former name", () => {
  assert.deepEqual(sent("@Benno", []), [{ kind: "not-found", people: [BEN] }]);
});

test("reports only outsiders in a direct room, whose members are notified anyway", () => {
  assert.deepEqual(sent("@here @Benno @Carl", [CARL], { isDirect: true }), [
    { kind: "outside", people: [CARL] },
  ]);
});

test("reports what an edit adds, unless the message has notified those people", () => {
  assert.deepEqual(edited("hi", [], "hi @Ben @here"), [{ kind: "edited", mentions: ["@Ben", "@here"] }]);
  assert.deepEqual(edited("hi", [], "hi @Carl @Ann"), [{ kind: "outside", people: [CARL] }]);
  assert.deepEqual(edited("@Carl @Ben hi", [BEN, CARL], "@Carl @Ben @ops hello"), []);
  assert.deepEqual(edited("@room", [0], "@room @Ben"), []);
});

test("drops a finding when an edit removes its mention", () => {
  const outside = { kind: "outside", people: [CARL] } as const;
  assert.equal(outlastsEdit(outside, "@Carl, please", audience), true);
  assert.equal(outlastsEdit(outside, "@Ben, please", audience), false);
  assert.equal(outlastsEdit({ ...outside, group: "sales" }, "@sales", audience), true);
  assert.equal(outlastsEdit({ kind: "nobody-online" }, "@Ben", audience), false);
});
