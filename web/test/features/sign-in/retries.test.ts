import assert from "node:assert/strict";
import { test } from "node:test";

import type { ErrorCode } from "../../../src/generated/api.ts";
import { withRetries } from "../../../src/features/sign-in/retries.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { FakeClock } from "../../fakes/clock.ts";

/** Sends a request that fails with each of these errors, and then succeeds. */
async function attempt(...errors: Error[]): Promise<{ result: unknown; sent: number }> {
  const clock = new FakeClock();
  let sent = 0;
  const result = withRetries(clock, async () => {
    const error = errors[sent++];
    if (error !== undefined) throw error;
    return "answer";
  }).catch((error: unknown) => error);
  await clock.advance(60_000);
  return { result: await result, sent };
}

const failure = (code: ErrorCode, temporary: boolean) => new RequestFailed(code, code, temporary);

test("repeats a request whose answer was lost, or whose replica lags", async () => {
  assert.deepEqual(await attempt(failure("internal", true), failure("behind", true)), {
    result: "answer",
    sent: 3,
  });
});

test("gives up after four attempts, with the last error", async () => {
  const lost = failure("internal", true);
  const last = failure("no_quorum", true);
  assert.deepEqual(await attempt(lost, lost, lost, last), { result: last, sent: 4 });
});

test("spends no further attempt on a refusal, a limit or a broken provider", async () => {
  for (const error of [
    failure("wrong_credentials", false),
    failure("rate_limited", true),
    failure("provider_failed", true),
    failure("internal", false),
    new Error("cancelled"),
  ])
    assert.deepEqual(await attempt(error), { result: error, sent: 1 });
});
