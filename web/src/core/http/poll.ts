// Repeats a request at an interval, and less often while it fails.

import { browserClock, type Cancel } from "../clock/clock.ts";
import { backoffMs } from "../socket/backoff.ts";
import { retryMsOf } from "../protocol/history.ts";

/** Sends the first request at once. */
export function poll(intervalMs: number, request: () => Promise<void>): Cancel {
  let isStopped = false;
  const send = async (failures: number) => {
    if (isStopped) return;
    try {
      await request();
      browserClock.after(intervalMs, () => void send(0));
    } catch (error) {
      const delay = intervalMs + backoffMs(failures, Math.random, retryMsOf(error));
      browserClock.after(delay, () => void send(failures + 1));
    }
  };
  void send(0);
  return () => {
    isStopped = true;
  };
}
