import assert from "node:assert/strict";
import { test } from "node:test";

import { switchTo } from "../../../src/core/i18n/language.ts";
import { objectionTo } from "../../../src/features/composer/objection.ts";

const OPEN = {
  announcement: false,
  allow_replies: false,
  restrict_mentions: false,
  exempt: [2],
  creator: 3,
  group: 0,
};
const NAMES = { people: new Map(), rooms: new Map() };
const MEMBER = { id: 3, role: "member" } as const;

test("only moderators, managers and exempt members post announcements", async () => {
  await switchTo("en");
  const room = { controls: { ...OPEN, announcement: true }, managers: [1] };
  for (const [id, role, isAllowed] of [
    [1, "member", true],
    [1, "guest", false],
    [2, "guest", true],
    [3, "member", false],
    [3, "moderator", true],
  ] as const)
    assert.equal(
      objectionTo("hello", NAMES, { id, role }, room, true) === undefined,
      isAllowed,
      `${id} ${role}`,
    );
  room.controls.allow_replies = true;
  assert.equal(objectionTo("hello", NAMES, MEMBER, room, true), undefined);
  assert.match(objectionTo("hello", NAMES, MEMBER, room, false) ?? "", /announcement room/);
  assert.match(objectionTo("@all hello", NAMES, MEMBER, room, true) ?? "", /can use @all/);
});

test("names a restricted mention, unless it is code", async () => {
  await switchTo("en");
  const room = { controls: { ...OPEN, restrict_mentions: true }, managers: [] };
  assert.match(objectionTo("lunch, @here?", NAMES, MEMBER, room, false) ?? "", /can use @here in/);
  assert.equal(objectionTo("`@channel` and @all-hands", NAMES, MEMBER, room, false), undefined);
  assert.equal(objectionTo("@channel", NAMES, MEMBER, { controls: OPEN, managers: [] }, false), undefined);
});
