// Repeats a request whose answer was lost. A code, a challenge or a link counts once, so only the very
// same request can still succeed: a person who tried again would be refused.
// Tests: test/features/sign-in/retries.test.ts

import type { Clock } from "../../core/clock/clock.ts";
import { backoffMs } from "../../core/socket/backoff.ts";
import { RequestFailed, retryMsOf } from "../../core/protocol/history.ts";

const PAUSES_MS = [250, 1_000, 2_000];

export async function withRetries<Answer>(clock: Clock, send: () => Promise<Answer>): Promise<Answer> {
  for (const pause_ms of PAUSES_MS) {
    try {
      return await send();
    } catch (error) {
      if (!isUnanswered(error)) throw error;
      const delay = backoffMs(0, Math.random, Math.max(pause_ms, retryMsOf(error) ?? 0));
      await new Promise<void>((resolve) => clock.after(delay, resolve));
    }
  }
  return send();
}

/** The other temporary errors, such as a rate limit, would get worse by a retry. */
function isUnanswered(error: unknown): boolean {
  if (!(error instanceof RequestFailed && error.temporary)) return false;
  return ["internal", "behind", "no_quorum", "overloaded"].includes(error.code);
}
