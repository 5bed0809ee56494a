// Requests that a second click undoes, such as pinning and reacting.

import type { Workspace } from "../../../core/store/workspace.ts";
import type { RequestFrame } from "../../../core/sync/requests.ts";
import { attempt } from "../../../ui/attempt.ts";

/** Sends a request, or cancels the same one if it is still pending. */
export async function toggle(
  { engine }: Workspace,
  isSame: (frame: RequestFrame) => boolean,
  send: () => Promise<unknown>,
): Promise<boolean> {
  if (!engine.requests.pending.some(isSame)) return attempt(send());
  engine.requests.cancel(isSame);
  return true;
}
