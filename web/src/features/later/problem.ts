// Chooses the text for an error of "Later". Tests: test/features/later/problem.test.ts

import { RequestFailed } from "../../core/protocol/history.ts";
import type { ErrorReason } from "../../generated/api.ts";
import type { LaterWords } from "./texts/words.ts";

export type Problem = keyof LaterWords["problems"] | "limit";

const PROBLEMS: Partial<Record<ErrorReason, Problem>> = {
  upgrade_in_progress: "upgrade",
  too_many_reminders: "limit",
  too_many_saved_messages: "limit",
  too_many_scheduled_messages: "limit",
  time_too_far: "tooFar",
  time_in_past: "past",
  thread_not_found: "threadDeleted",
  file_not_found: "fileMissing",
  scheduled_message_not_found: "notScheduled",
  reminder_not_found: "notWaiting",
};

export function problemOf(error: unknown): Problem | undefined {
  return error instanceof RequestFailed ? PROBLEMS[error.reason] : undefined;
}

/** Whether changing or deleting a scheduled message has failed because it is already sent or deleted. */
export function isNoLongerScheduled(error: unknown): boolean {
  // COMPAT(1.1): delete `not_found`, which is all that its gateways and replicas report.
  return (
    error instanceof RequestFailed &&
    (error.reason === "scheduled_message_not_found" || error.reason === "not_found")
  );
}

/** Whether the request may have taken effect although it has failed. */
export function isUndecided(error: unknown): boolean {
  return !(error instanceof RequestFailed) || error.temporary;
}
