// An authenticator app, whose codes come from oathtool.

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const STEP_MS = 30_000;

export class TotpApp {
  #key;
  #clock;
  #lastStep = 0;

  /**
   * @param {string} key in base32; spaces do not matter
   * @param {{aheadMs: number}} [clock] of the cluster, if the test moves it
   */
  constructor(key, clock = { aheadMs: 0 }) {
    this.#clock = clock;
    this.#key = key.replace(/\s/g, "");
  }

  /**
   * A code that was not used yet. The chat accepts one step ahead, so two codes come at once, and each
   * further one after up to 30 seconds.
   */
  async next() {
    this.#lastStep = Math.max(this.#lastStep + 1, this.#currentStep());
    while (this.#lastStep > this.#currentStep() + 1) await sleep(200);
    return (await this.#codes(this.#lastStep, 1))[0];
  }

  /** Six digits that are not valid now. */
  async wrong() {
    const valid = await this.#codes(this.#currentStep() - 2, 5);
    return [..."012345"].map((digit) => digit.repeat(6)).find((code) => !valid.includes(code));
  }

  #currentStep() {
    return Math.floor((Date.now() + this.#clock.aheadMs) / STEP_MS);
  }

  /** @type {(first: number, count: number) => Promise<string[]>} */
  async #codes(first, count) {
    const time = [`--now=@${(first * STEP_MS) / 1000}`, `--window=${count - 1}`];
    const { stdout } = await promisify(execFile)("oathtool", ["--totp", "--base32", ...time, this.#key]);
    return stdout.trim().split("\n");
  }
}
