// Runs an expensive update at most once per interval, and always after the last request for it.
// Tests: test/core/clock/throttle.test.ts

import type { Cancel, Clock } from "./clock.ts";

export class Throttle {
  private lastRunMs = -Infinity;
  private cancelRun: Cancel | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly intervalMs: () => number,
    private readonly update: () => void,
  ) {}

  /** After a quiet interval, the update runs after `minDelayMs`, or at once if that is 0. */
  request(minDelayMs = 0): void {
    if (this.cancelRun !== undefined) return;
    // The clock may have been set back.
    const elapsedMs = Math.max(0, this.clock.now() - this.lastRunMs);
    const delayMs = Math.max(minDelayMs, this.intervalMs() - elapsedMs);
    if (delayMs > 0) this.cancelRun = this.clock.after(delayMs, () => this.run());
    else this.run();
  }

  /** Runs a waiting update at once. */
  flush(): void {
    if (this.cancelRun !== undefined) this.run();
  }

  cancel(): void {
    this.cancelRun?.();
    this.cancelRun = undefined;
  }

  private run(): void {
    this.cancel();
    this.update();
    this.lastRunMs = this.clock.now();
  }
}
