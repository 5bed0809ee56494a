// Sets a reminder at most once, however often the user tries.

import { newCid } from "../../core/store/session.ts";
import type { Cid } from "../../core/protocol/event.ts";
import { isUndecided } from "./problem.ts";

/** Reminders without an answer, which may exist. */
const unanswered = new Map<string, { cid: Cid; atMs: number }>();

/** Returns the time that is set. `key`: the same for a retry. */
export async function remindOnce(
  key: string,
  wantedMs: number,
  send: (cid: Cid, atMs: number) => Promise<void>,
): Promise<number> {
  const earlier = unanswered.get(key);
  // A retry of "in 10 minutes" confirms the time that the first request may have stored.
  const { cid, atMs } = earlier && earlier.atMs > Date.now() ? earlier : { cid: newCid(), atMs: wantedMs };
  unanswered.set(key, { cid, atMs });
  await send(cid, atMs).catch((error: unknown) => {
    if (!isUndecided(error)) unanswered.delete(key);
    throw error;
  });
  unanswered.delete(key);
  return atMs;
}
