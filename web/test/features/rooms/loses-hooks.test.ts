import assert from "node:assert/strict";
import { test } from "node:test";

import { type Loss, losesHooks } from "../../../src/features/rooms/loses-hooks.ts";

const ROLES = ["owner", "admin", "moderator", "member", "guest", "bot"] as const;

test("a webhook stops when its creator could no longer add it", () => {
  const losers = (kind: "public" | "private", loss: Loss, managers = [1]) =>
    ROLES.filter((role) => losesHooks({ id: 1, role }, { kind, managers }, loss));
  assert.deepEqual(losers("private", "manager"), ["member"]);
  assert.deepEqual(losers("public", "member"), ["moderator", "member"]);
  assert.deepEqual(losers("private", "member", []), ["owner", "admin", "moderator"]);
});
