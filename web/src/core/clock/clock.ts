// Time and randomness as arguments, so that tests can replay a schedule exactly.

export type Cancel = () => void;

export interface Clock {
  /** Milliseconds since 1970. May jump, when a laptop sleeps or its clock is set. */
  now(): number;
  after(delay_ms: number, run: () => void): Cancel;
}

/** In [0, 1), like `Math.random`. */
export type Random = () => number;

export const browserClock: Clock = {
  now: () => Date.now(),
  after(delay_ms, run) {
    const timer = setTimeout(run, delay_ms);
    return () => clearTimeout(timer);
  },
};
