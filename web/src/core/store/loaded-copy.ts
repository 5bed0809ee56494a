// Something that was loaded over HTTP, and the event of its room up to which it is current. It outlives
// the rows that show it, so a row that returns has its height at once.
// Tests: test/core/store/loaded-copy.test.ts

import { signal } from "@preact/signals";

import type { Clock } from "../clock/clock.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { Seq } from "../protocol/event.ts";
import { RequestFailed } from "../protocol/history.ts";

export interface Copy<Value> {
  value: Value;
  asOf: Seq;
}

export class LoadedCopy<Value> {
  readonly copy = signal<Copy<Value> | undefined>(undefined);
  private readonly needs = new Set<{ asOf: Seq }>();
  private isLoading = false;

  /** `load` returns a copy that includes all events which the page knew when it was called. */
  constructor(
    private readonly load: () => Promise<Copy<Value>>,
    private readonly clock: Clock,
  ) {}

  /** Tries to get a copy that includes the event `asOf`, until the returned function is called. */
  require(asOf: Seq): () => void {
    const need = { asOf };
    this.needs.add(need);
    if (!this.isLoading) void this.loadWhileNeeded();
    return () => void this.needs.delete(need);
  }

  /** One request at a time, so that an older answer cannot replace a newer one. */
  private async loadWhileNeeded(): Promise<void> {
    this.isLoading = true;
    let attempt = 0;
    while ([...this.needs].some(({ asOf }) => asOf > (this.copy.peek()?.asOf ?? -1))) {
      try {
        this.copy.value = await this.load();
      } catch (error) {
        if (!(error instanceof RequestFailed && error.temporary)) break;
        const delay = backoffMs(attempt++, Math.random, error.retryMs);
        await new Promise<void>((resolve) => this.clock.after(delay, resolve));
      }
    }
    this.isLoading = false;
  }
}
