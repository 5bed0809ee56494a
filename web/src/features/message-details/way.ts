// Arranges the recorded steps of a committed message as a timeline. Tests: test/core/outbox/steps.test.ts

import type { Step, Steps } from "../../core/outbox/steps.ts";

export interface Station {
  step: Step;
  /** Undefined if the step's report did not reach this device. */
  atMs: number | undefined;
  /** Of the last attempt, if the message was sent more than once. */
  attempt?: number;
}

const BEFORE_COMMIT = ["uploading", "offline", "sent", "no_quorum", "postponed"] as const;

export function wayOf(steps: Steps): Station[] {
  const first = (step: Step) => steps[step]?.[0];
  const appliedMs = first("applied") ?? Number.POSITIVE_INFINITY;
  // A report that arrives after that of a later step says nothing about when its own step happened.
  const until = (limitMs: number, ...times: (number | undefined)[]) =>
    times.find((ms) => ms !== undefined && ms <= limitMs);
  const chosenMs = until(appliedMs, first("chosen"));
  // After a change of leader, the proposal that succeeded is the last one.
  const proposedMs = until(chosenMs ?? appliedMs, steps.proposed?.[1], first("proposed"));

  const middle: Station[] = BEFORE_COMMIT.map((step) => ({ step, atMs: first(step) }));
  const [, lastSentMs, attempt = 0] = steps.sent ?? [];
  if (attempt > 1) middle.push({ step: "sent", atMs: lastSentMs, attempt });
  middle.push({ step: "proposed", atMs: proposedMs }, { step: "chosen", atMs: chosenMs });
  middle.push({ step: "applied", atMs: first("applied") });

  const way = middle.filter(({ atMs }) => atMs !== undefined).sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
  way.push({ step: "shown", atMs: first("shown") });
  // Every committed message has taken these steps, so one without a time stands before its successor.
  let next: Step = "shown";
  for (const step of ["applied", "chosen", "proposed"] as const) {
    const indexOf = (wanted: Step) => way.findIndex((station) => station.step === wanted);
    if (indexOf(step) < 0) way.splice(indexOf(next), 0, { step, atMs: undefined });
    next = step;
  }
  return [{ step: "written", atMs: first("written") }, ...way];
}
