// Commit latency, measured on the messages that this page sends. Repeated messages are left out,
// because the answer may belong to any of the attempts. Tests: test/sync/latency.test.ts

import type { Cid, Slot } from "../generated/api.ts";

/** Milliseconds from sending a message to each stage that it has reached. */
export interface SendTimes {
  /** The time of sending, in milliseconds since 1970. */
  sent_ms: number;
  slot?: Slot;
  proposed_ms?: number;
  chosen_ms?: number;
  applied_ms?: number;
}

/** The latest messages that are kept, for the percentiles and for the details of a message. */
const MESSAGES_MAX = 200;

export class Latency {
  private readonly messages = new Map<Cid, SendTimes>();
  private readonly repeated = new Set<Cid>();

  sent(cid: Cid, now_ms: number): void {
    if (this.messages.delete(cid) || this.repeated.has(cid)) {
      this.repeated.add(cid);
      return;
    }
    this.messages.set(cid, { sent_ms: now_ms });
    for (const oldest of this.messages.keys()) {
      if (this.messages.size <= MESSAGES_MAX) break;
      this.messages.delete(oldest);
    }
  }

  state(cid: Cid, state: "proposed" | "chosen", slot: Slot, now_ms: number): void {
    const times = this.messages.get(cid);
    if (times === undefined) return;
    times.slot = slot;
    times[`${state}_ms`] ??= now_ms - times.sent_ms;
  }

  /** `dup`: the message had already been committed by an earlier attempt. */
  acknowledged(cid: Cid, slot: Slot, dup: boolean, now_ms: number): void {
    this.repeated.delete(cid);
    const times = this.messages.get(cid);
    if (times === undefined) return;
    if (dup) {
      this.messages.delete(cid);
      return;
    }
    times.slot = slot;
    times.applied_ms = now_ms - times.sent_ms;
  }

  /** The message was refused. */
  forget(cid: Cid): void {
    this.messages.delete(cid);
    this.repeated.delete(cid);
  }

  of(cid: Cid): SendTimes | undefined {
    return this.messages.get(cid);
  }

  /** Milliseconds from sending to the ack, oldest message first. */
  get commits_ms(): number[] {
    return [...this.messages.values()].flatMap(({ applied_ms }) => applied_ms ?? []);
  }
}

/** By the nearest-rank method. `part`: 0 to 1. */
export function percentile(values: readonly number[], part: number): number | undefined {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)];
}
