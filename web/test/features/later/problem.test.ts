// The refusals of "Later" are told apart by the messages of the servers.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

import { problemOf } from "../../../src/features/later/problem.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";

const source = (path: string) =>
  readFileSync(new URL(`../../../../services/${path}`, import.meta.url), "utf8");
const problemIn = (message = "") => problemOf(new RequestFailed("bad_request", message, false));

test("recognises the refusals as the state machine words them", () => {
  const refusals = source("replica/machine/src/model/refusal.rs");
  const expected = {
    TooManyScheduled: "limit",
    TimeTooFar: "tooFar",
    ReplyTargetMissing: "threadDeleted",
    NoSuchFile: "fileMissing",
    NoSuchScheduled: "notScheduled",
    NoSuchReminder: "notWaiting",
    NotMember: undefined,
  };
  for (const [name, problem] of Object.entries(expected)) {
    const [, message] = new RegExp(`\\b${name} = \\d+, \\w+,\\s*"([^"]+)"`).exec(refusals) ?? [];
    assert.ok(message, name);
    assert.equal(problemIn(message), problem, name);
  }
});

test("recognises an upgrade by the answers of a new and of a released gateway", () => {
  const messages = source("gateway/core/src/errors.rs").match(/(?<=")this feature needs [^"]+/g) ?? [];
  assert.ok(messages.length >= 2);
  for (const message of [...messages, "there is no such address"])
    assert.equal(problemIn(message), "upgrade");
});
