import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { causeOf } from "../../../src/core/protocol/error-cause.ts";

const REFUSALS = new URL("../../../../services/replica/machine/src/model/refusal.rs", import.meta.url);

test("recognises the state machine's messages that have a text of their own, and no others", () => {
  const forbidden = readFileSync(REFUSALS, "utf8").matchAll(/(\w+) = \d+, Forbidden,\s+"([^"]+)"/g);
  const causes = [...forbidden].map(([, name, message = ""]) => [
    name,
    causeOf({ code: "forbidden", message }),
  ]);
  assert.deepEqual(Object.fromEntries(causes.filter(([, cause]) => cause !== "forbidden")), {
    BlockedByPerson: "blockedBy",
    PersonBlocked: "blocked",
    HourlyFollowers: "hourlyMentions",
  });
});

test("tells the hourly limit from a transient rate limit", () => {
  const causes = [false, true].map((temporary) => causeOf({ code: "rate_limited", message: "", temporary }));
  assert.deepEqual(causes, ["hourlyLimit", "rate_limited"]);
});
