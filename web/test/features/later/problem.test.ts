import assert from "node:assert/strict";
import test from "node:test";

import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { problemOf } from "../../../src/features/later/problem.ts";

test("chooses the text by the reason, whatever the message says", () => {
  for (const [reason, problem] of [
    ["too_many_scheduled_messages", "limit"],
    ["time_too_far", "tooFar"],
    ["thread_not_found", "threadDeleted"],
    ["file_not_found", "fileMissing"],
    ["scheduled_message_not_found", "notScheduled"],
    ["reminder_not_found", "notWaiting"],
    ["upgrade_in_progress", "upgrade"],
    ["not_member", undefined],
  ] as const) {
    const error = RequestFailed.of({ code: "bad_request", reason, message: "at_ms: this time has passed" });
    assert.equal(problemOf(error), problem, reason);
  }
});
