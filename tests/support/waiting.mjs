// Waits for what arrives by itself, and says what is there instead when it does not come.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

const PATIENCE_MS = 60_000;

/** Repeats `check` until it no longer throws, and returns its result. */
export async function eventually(check, patienceMs = PATIENCE_MS) {
  const deadline = Date.now() + patienceMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(25);
    }
  }
}

/**
 * Polls for a truthy result. The deadline only ends a hung test.
 * @type {<T>(what: string, find: () => T) => Promise<Awaited<T>>}
 */
export async function until(what, find) {
  const deadline = Date.now() + 150_000;
  for (let pause = 2; Date.now() < deadline; pause = Math.min(2 * pause, 200)) {
    const found = await find();
    if (found) return found;
    await sleep(pause);
  }
  assert.fail(`gave up waiting for ${what}`);
}

/** The first entry of a growing list that matches. */
export function arrival(list, matches, patienceMs = PATIENCE_MS) {
  return eventually(() => {
    const found = list.find(matches);
    if (found !== undefined) return found;
    throw new Error(`nothing matches ${matches}; the last entries are ${JSON.stringify(list.slice(-5))}`);
  }, patienceMs);
}

/** 1, 2 … `count`. */
export const upTo = (count) => Array.from({ length: count }, (_, index) => index + 1);
