// Commit latency, measured on the messages that this page sends. Repeated messages are left out,
// because the answer may belong to any of the attempts. Tests: test/core/sync/latency.test.ts

import type { Cid } from "../../generated/api.ts";

/** The latest messages that are kept for the percentiles. */
const MESSAGES_MAX = 200;

export class Latency {
  /** Milliseconds from sending to the ack, oldest message first. */
  commits_ms: readonly number[] = [];
  /** When each unanswered message was sent; undefined once it was repeated. */
  private readonly unanswered = new Map<Cid, number | undefined>();

  sent(cid: Cid, now_ms: number): void {
    this.unanswered.set(cid, this.unanswered.has(cid) ? undefined : now_ms);
  }

  /** `dup`: the message had already been committed by an earlier attempt. */
  acknowledged(cid: Cid, dup: boolean, now_ms: number): void {
    const sent_ms = this.unanswered.get(cid);
    this.forget(cid);
    if (sent_ms !== undefined && !dup) this.commits_ms = [...this.commits_ms, now_ms - sent_ms].slice(-MESSAGES_MAX);
  }

  /** The message was refused. */
  forget(cid: Cid): void {
    this.unanswered.delete(cid);
  }
}

/** By the nearest-rank method. `part`: 0 to 1. */
export function percentile(values: readonly number[], part: number): number | undefined {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)];
}
