// Tells apart the refusals of "Later" that share an error code. Tests: test/features/later/problem.test.ts

import { RequestFailed } from "../../core/protocol/history.ts";

/** Each with a part of the server's message. An earlier gateway does not know the address. */
const SIGNS = {
  upgrade: /finish the upgrade|no such address/,
  limit: /which is the limit/,
  tooFar: /^at_ms: must be at most/,
  past: /^at_ms:/,
  threadDeleted: /^reply_to:/,
  fileMissing: /^files: the file does not exist/,
  notScheduled: /no such scheduled message/,
  notWaiting: /no such reminder/,
};

export type Problem = keyof typeof SIGNS;

export function problemOf(error: unknown): Problem | undefined {
  if (!(error instanceof RequestFailed)) return undefined;
  return (Object.keys(SIGNS) as Problem[]).find((problem) => SIGNS[problem].test(error.message));
}

/** Whether the request may have taken effect although it has failed. */
export function isUndecided(error: unknown): boolean {
  return !(error instanceof RequestFailed) || error.temporary;
}
