// What a server has received and the test has not read yet.

/** Shorter than a gateway's timeout for a silent mail server, which one test relies on. */
export const TIMEOUT_MS = 25_000;

/** @template T */
export class Queue {
  /** @type {T[]} */
  items = [];
  /** @type {Set<(item: T) => void>} */
  #readers = new Set();

  /** @param {T} item */
  push(item) {
    const [reader] = this.#readers;
    if (reader === undefined) return void this.items.push(item);
    this.#readers.delete(reader);
    reader(item);
  }

  /** Waits for the oldest item, without a timeout. @returns {Promise<T>} */
  async shift() {
    return this.items.shift() ?? new Promise((resolve) => this.#readers.add(resolve));
  }

  /** Like `shift`, but fails after `TIMEOUT_MS`. @type {(what: string) => Promise<T>} */
  async take(what) {
    if (this.items.length > 0) return this.items.shift();
    const error = new Error(`${what} did not arrive within ${TIMEOUT_MS} ms`);
    return new Promise((resolve, reject) => {
      this.#readers.add(resolve);
      setTimeout(() => this.#readers.delete(resolve) && reject(error), TIMEOUT_MS).unref();
    });
  }
}
