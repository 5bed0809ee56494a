// One run of `chatterbox`, which a test can wait for, hold at a chosen moment, or kill.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** @typedef {{status: number | null, signal: string | null, stdout: string, stderr: string}} Ending */

/** How long a held command runs before its progress is looked at again. */
const STEP_MS = 15;

export class Command {
  /** The most resident memory so far. */
  peakBytes = 0;
  running = true;

  /** @type {(program: string, args: string[], options?: import("node:child_process").SpawnOptions) => Command} */
  constructor(program, args, options) {
    this.child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "pipe"] });
    const meter = setInterval(() => this.#measure(), 20);
    const parts = [once(this.child, "exit"), text(this.child.stdout), text(this.child.stderr)];
    /** @type {Promise<Ending>} */
    this.ended = Promise.all(parts)
      .then(([[status, signal], stdout, stderr]) => ({ status, signal, stdout, stderr }))
      .finally(() => {
        this.running = false;
        clearInterval(meter);
      });
  }

  /** The output; fails unless the exit status is this one. */
  async output(status = 0) {
    const ending = await this.ended;
    assert.equal(ending.status, status, `${ending.stderr}${ending.stdout.slice(0, 4_000)}`);
    return ending.stdout;
  }

  /** What the command has printed with `--json`. @returns {Promise<Record<string, any>>} */
  async report(status = 0) {
    return JSON.parse(await this.output(status));
  }

  /** The message of a command that has to fail. */
  async error() {
    await this.output(1);
    const { stderr } = await this.ended;
    assert.match(stderr, /^error: /m);
    return stderr.slice(stderr.search(/^error: /m));
  }

  /**
   * Lets the command run in short steps, and leaves it stopped once `reached` holds. So a fast machine
   * cannot finish the work while the test is still asking.
   * @param {() => Promise<boolean>} reached
   */
  async holdWhen(reached) {
    for (;;) {
      this.child.kill("SIGSTOP");
      const isReached = await reached();
      if (!this.running) assert.fail(`the command ended too early: ${JSON.stringify(await this.ended)}`);
      if (isReached) return;
      this.resume();
      await sleep(STEP_MS);
    }
  }

  resume() {
    this.child.kill("SIGCONT");
  }

  kill(signal = "SIGKILL") {
    this.child.kill(signal);
    this.resume();
    return this.ended;
  }

  #measure() {
    try {
      const [, kib] = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${this.child.pid}/status`, "utf8"));
      this.peakBytes = 1024 * Number(kib);
    } catch {
      // The process has just ended.
    }
  }
}
