// The codes of an authenticator app.

import { execFile } from "node:child_process";
import { createHmac } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

export const STEP_MS = 30_000;

/** RFC 6238, so that `make test` does not need oathtool. @type {(key: string, nowMs: number) => string} */
export function totpCode(key, nowMs) {
  const digits = key.match(/\w/g).map((letter) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(letter));
  const bits = digits.map((digit) => digit.toString(2).padStart(5, "0")).join("");
  const secret = Buffer.from(bits.match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const step = Math.floor(nowMs / STEP_MS)
    .toString(16)
    .padStart(16, "0");
  const hash = createHmac("sha1", secret).update(step, "hex").digest();
  return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}

/** Gets its codes from oathtool, an independent implementation. */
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
