import assert from "node:assert/strict";
import { test } from "node:test";

import { failureOf } from "../../../src/core/http/api.ts";
import { causeOf } from "../../../src/core/protocol/error-cause.ts";
import type { ErrorBody } from "../../../src/generated/api.ts";

const causeIn = (error: object) => causeOf(failureOf(new Response(), error as ErrorBody));

test("chooses the text by the reason, whatever the message says", () => {
  const message = "you have blocked this person";
  const reasons = [
    "blocked_by_user",
    "user_blocked",
    "hourly_mention_limit",
    "of_a_later_release",
    undefined,
  ];
  assert.deepEqual(
    reasons.map((reason) => causeIn({ code: "forbidden", reason, message })),
    ["blockedBy", "blocked", "hourlyMentions", "forbidden", "forbidden"],
  );
  assert.equal(causeIn({ code: "bad_request", reason: "password_too_common" }), "commonPassword");
});

test("tells the hourly limit from a transient rate limit", () => {
  const causes = [false, true].map((temporary) => causeIn({ code: "rate_limited", temporary }));
  assert.deepEqual(causes, ["hourlyLimit", "rate_limited"]);
});
