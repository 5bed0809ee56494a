// Records when each message of this device reached each step of its way. All tabs share the record, and
// each message has a key of its own, so that two tabs never write the same one at once.
// Tests: test/core/outbox/steps.test.ts

import type { Cid } from "../protocol/event.ts";

export type Wait = "uploading" | "offline" | "no_quorum" | "postponed";
export type Step = "written" | "sent" | "proposed" | "chosen" | "applied" | "shown" | Wait;

/** A step may repeat thousands of times during an outage, so only its ends are kept. */
export type Steps = Partial<Record<Step, [firstMs: number, lastMs: number, count: number]>>;

/** The latest messages whose steps are kept. */
export const RECORDED_MESSAGES_MAX = 200;

export class StepLog {
  constructor(
    private readonly storage: Storage,
    private readonly prefix: string,
  ) {}

  of(cid: Cid): Steps | undefined {
    try {
      return JSON.parse(this.storage.getItem(this.prefix + cid) ?? "");
    } catch {
      return undefined;
    }
  }

  /** Ignores a `cid` that was not written on this device, such as that of a reaction. */
  record(cid: Cid, step: Step, nowMs: number): void {
    const { storage, prefix } = this;
    const steps = step === "written" ? {} : this.of(cid);
    // Only of attempts does the last one matter too.
    if (steps === undefined || (step in steps && step !== "sent" && step !== "proposed")) return;
    const [firstMs = nowMs, , count = 0] = steps[step] ?? [];
    if (step === "written") {
      // A cid begins with its time, so the oldest keys sort first.
      const keys = Object.keys(storage).filter((key) => key.startsWith(prefix));
      for (const key of keys.sort().slice(0, 1 - RECORDED_MESSAGES_MAX)) storage.removeItem(key);
    }
    try {
      storage.setItem(prefix + cid, JSON.stringify({ ...steps, [step]: [firstMs, nowMs, count + 1] }));
    } catch {
      // A full storage costs the times, never the message.
    }
  }
}
