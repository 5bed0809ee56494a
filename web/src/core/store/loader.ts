// Loads something in the background until it succeeds. Tests: test/core/store/loader.test.ts

import type { ReadonlySignal } from "@preact/signals";

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { ConnectionStatus } from "../socket/connection.ts";
import { RequestFailed } from "../protocol/history.ts";

export interface LoaderOptions {
  clock: Clock;
  random: Random;
  status: ReadonlySignal<ConnectionStatus>;
}

/** Retries a transient error with back-off while the socket is connected, and any error after a reconnect. */
export class Loader {
  private state: "idle" | "loading" | "failed" | "stopped" = "idle";
  private requests = 0;
  private failures = 0;
  private cancelRetry: Cancel | undefined;
  private readonly unsubscribe: Cancel;

  constructor(
    private readonly options: LoaderOptions,
    private readonly request: () => Promise<void>,
  ) {
    this.unsubscribe = options.status.subscribe(() => this.retry());
  }

  /** Sends the request at once. Resolves after this attempt, even if it failed. */
  async load(): Promise<void> {
    if (this.state === "stopped") return;
    const own = ++this.requests;
    this.state = "loading";
    this.cancelRetry?.();
    try {
      await this.request();
      if (own !== this.requests) return;
      this.state = "idle";
      this.failures = 0;
    } catch (error) {
      if (own !== this.requests) return;
      this.state = "failed";
      if (!(error instanceof RequestFailed && error.temporary)) return;
      const { clock, random } = this.options;
      this.cancelRetry = clock.after(backoffMs(this.failures++, random, error.retryMs), () => this.retry());
    }
  }

  stop(): void {
    this.state = "stopped";
    this.requests += 1;
    this.cancelRetry?.();
    this.unsubscribe();
  }

  private retry(): void {
    if (this.state === "failed" && this.options.status.peek().kind === "ready") void this.load();
  }
}
