// Runs many changes one after another, and finds out for whom they fail.
// Tests: test/features/bulk/tasks.test.ts

import { browserClock, type Clock } from "../../core/clock/clock.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import type { ErrorReason } from "../../generated/api.ts";

/** A person or a room. */
export interface Subject {
  id: number;
  name: string;
}

/** One request. It must be safe to repeat, also for a part of its subjects. */
export interface Task {
  subjects: readonly Subject[];
  run(ids: number[]): Promise<unknown>;
}

export interface Unfinished extends Task {
  /** Missing if the user has stopped the run before this task. */
  error?: unknown;
}

/** The server's limit for the people in one request, and for the rows of a page. */
export const BATCH_MAX = 500;
const PAUSE_MS = 1_000;
/** One person is enough to cause these errors, and the server does not say who. */
const PERSONAL: readonly ErrorReason[] = [
  "account_deactivated",
  "blocked_by_user",
  "guest_requires_manager",
  "user_blocked",
  "user_not_found",
];

export function inBatches(subjects: readonly Subject[], run: Task["run"]): Task[] {
  return Array.from({ length: Math.ceil(subjects.length / BATCH_MAX) }, (_, index) => ({
    subjects: subjects.slice(index * BATCH_MAX, (index + 1) * BATCH_MAX),
    run,
  }));
}

export function countOf(tasks: readonly Task[]): number {
  return tasks.reduce((sum, { subjects }) => sum + subjects.length, 0);
}

interface RetryOptions {
  stop?: AbortSignal;
  clock?: Clock;
}

/** Waits as long as the limits per second require. An hourly limit is an error. */
export async function withinRateLimit<Answer>(
  request: () => Promise<Answer>,
  { stop, clock = browserClock }: RetryOptions = {},
): Promise<Answer> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof RequestFailed && error.code === "rate_limited" && error.temporary)) throw error;
      await new Promise<void>((resolve) => clock.after(error.retryMs ?? PAUSE_MS, resolve));
      stop?.throwIfAborted();
    }
  }
}

/** `progress` receives the number of subjects that are done or have failed. */
export async function runTasks(
  tasks: readonly Task[],
  options: RetryOptions & { progress?(count: number): void } = {},
): Promise<Unfinished[]> {
  const waiting = tasks.map(({ subjects, run }) => ({ subjects, run })).reverse();
  const failed: Unfinished[] = [];
  let count = 0;
  for (let task = waiting.pop(); task !== undefined; task = waiting.pop()) {
    const { subjects, run } = task;
    try {
      options.stop?.throwIfAborted();
      await withinRateLimit(() => run(subjects.map(({ id }) => id)), options);
    } catch (error) {
      // A user who declines to confirm their identity must not be asked again for each person.
      if (error instanceof RequestCancelled || error === options.stop?.reason)
        return [...failed, task, ...waiting.reverse()];
      if (subjects.length > 1 && error instanceof RequestFailed && PERSONAL.includes(error.reason)) {
        const half = Math.ceil(subjects.length / 2);
        waiting.push({ subjects: subjects.slice(half), run }, { subjects: subjects.slice(0, half), run });
        continue;
      }
      failed.push({ ...task, error });
    }
    count += subjects.length;
    options.progress?.(count);
  }
  return failed;
}
