// A clock that only moves when a test advances it.

import type { Cancel, Clock, Random } from "../../src/core/clock/clock.ts";

interface Timer {
  at_ms: number;
  run(): void;
}

export class FakeClock implements Clock {
  private now_ms = 1_700_000_000_000;
  /** Sorted by time, then by creation. */
  private timers: Timer[] = [];

  now(): number {
    return this.now_ms;
  }

  after(delay_ms: number, run: () => void): Cancel {
    const timer = { at_ms: this.now_ms + Math.max(0, delay_ms), run };
    this.timers.splice(this.timers.findLastIndex((one) => one.at_ms <= timer.at_ms) + 1, 0, timer);
    return () => {
      this.timers = this.timers.filter((one) => one !== timer);
    };
  }

  /** Runs the timers of the next `span_ms` in order, and lets promises settle in between. */
  async advance(span_ms: number): Promise<void> {
    const end_ms = this.now_ms + span_ms;
    await settle();
    for (let timer = this.timers[0]; timer !== undefined && timer.at_ms <= end_ms; timer = this.timers[0]) {
      this.timers.shift();
      // Timers may run late after `sleep`, but never early.
      this.now_ms = Math.max(this.now_ms, timer.at_ms);
      timer.run();
      await settle();
    }
    this.now_ms = end_ms;
  }

  /** The device is suspended: time passes, but no timer runs. */
  sleep(span_ms: number): void {
    this.now_ms += span_ms;
  }
}

/** Waits until all resolved promises have run their callbacks. */
export async function settle(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

/** The generator mulberry32. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
