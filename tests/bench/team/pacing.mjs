// Repeatable choices, bounded concurrency and waiting.

import { setTimeout as sleep } from "node:timers/promises";

/** Returns a function that picks one of its items. Equal seeds give equal picks. @type {(seed: number) => <T>(items: T[]) => T} */
export function picker(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  return (items) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return items[(state >>> 0) % items.length];
  };
}

/** @type {<T>(items: T[], width: number, work: (item: T, index: number) => Promise<unknown>) => Promise<void>} */
export async function inParallel(items, width, work) {
  const entries = items.entries();
  const worker = async () => {
    for (const [index, item] of entries) await work(item, index);
  };
  await Promise.all(Array.from({ length: width }, worker));
}

/** Returns whether the condition became true in time. @type {(seconds: number, condition: () => unknown, pauseMs?: number) => Promise<boolean>} */
export async function within(seconds, condition, pauseMs = 100) {
  const deadline = performance.now() + seconds * 1_000;
  while (!(await condition())) {
    if (performance.now() > deadline) return false;
    await sleep(pauseMs);
  }
  return true;
}

/** @param {number} start */
export const secondsSince = (start) => (performance.now() - start) / 1_000;
