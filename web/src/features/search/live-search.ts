// Searches messages while the user types. Tests: test/features/search/live-search.test.ts

import { signal } from "@preact/signals";

import type { Cancel, Clock } from "../../core/clock/clock.ts";
import { RequestFailed, retryMsOf } from "../../core/protocol/history.ts";
import type { SearchHit } from "../../generated/api.ts";

/** A search waits this long for the next key. */
export const TYPING_PAUSE_MS = 300;

/** One letter matches nearly every message, unless it is a word by itself. */
const SEARCHABLE = /\S.*\S|[\p{sc=Han}\p{sc=Hangul}\p{Extended_Pictographic}]/u;

export interface LiveResult {
  query: string;
  hits: readonly SearchHit[];
  error?: unknown;
}

/** Has at most one request in flight, because a replica has few connections for searches. */
export class LiveSearch {
  /** Undefined until the current query has its response. */
  readonly result = signal<LiveResult | undefined>(undefined);

  private query = "";
  private isRunning = false;
  /** The server has asked for a pause until this time. */
  private pausedUntilMs = 0;
  private cancelTimer: Cancel | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly fetch: (query: string) => Promise<readonly SearchHit[]>,
  ) {}

  /** Repeating a query sends a request only if the previous one has failed. */
  search(query: string): void {
    if (query === this.query && this.result.peek()?.error === undefined) return;
    this.query = query;
    this.result.value = undefined;
    this.schedule();
  }

  stop(): void {
    this.search("");
  }

  private schedule(): void {
    this.cancelTimer?.();
    if (!SEARCHABLE.test(this.query)) return;
    const delayMs = Math.max(TYPING_PAUSE_MS, this.pausedUntilMs - this.clock.now());
    this.cancelTimer = this.clock.after(delayMs, () => void this.run());
  }

  private async run(): Promise<void> {
    if (this.isRunning || this.result.peek() !== undefined) return;
    const { query } = this;
    const result: LiveResult = { query, hits: [] };
    this.isRunning = true;
    try {
      result.hits = await this.fetch(query);
    } catch (error) {
      this.pausedUntilMs = this.clock.now() + (retryMsOf(error) ?? 0);
      // A half-typed filter such as `before:20` is invalid, which is no reason to interrupt the user.
      if (!(error instanceof RequestFailed && error.code === "bad_request")) result.error = error;
    }
    this.isRunning = false;
    if (query === this.query) this.result.value = result;
    else this.schedule();
  }
}
