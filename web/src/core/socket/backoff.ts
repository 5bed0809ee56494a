// Exponential back-off with full jitter, so that the clients of a restarted gateway do not all
// reconnect at the same moment.

import type { Random } from "../clock/clock.ts";

const FIRST_MS_MAX = 500;
const LATER_MS_MAX = 30_000;
/** A gateway that names a delay is running and paces its clients itself. */
const ADVISED_MS_MAX = 8_000;

/**
 * `attempt`: the number of consecutive failures before this attempt. `retryMs`: the delay that the gateway
 * asked for; the result is never shorter.
 */
export function backoffMs(attempt: number, random: Random, retryMs?: number): number {
  const max = retryMs === undefined ? LATER_MS_MAX : ADVISED_MS_MAX;
  // The exponent is capped before the power is taken, or 2 ** 2000 would be Infinity.
  const ceiling_ms = Math.min(max, FIRST_MS_MAX * 2 ** Math.min(attempt, 10));
  const jitter = random();
  return Math.floor(Math.max(jitter * ceiling_ms, (retryMs ?? 0) * (1 + jitter / 2)));
}
