// The programs of a run: `chaos`, which owns the cluster, and those that run beside it.

import { execFile, spawn } from "node:child_process";
import { EventEmitter, on, once } from "node:events";
import { cpSync, mkdirSync, openSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

import { SET_UP } from "../../bench/team/organisation.mjs";

/** Emits each `line` for the log, and the name of any other program that has `died`. */
export class Processes extends EventEmitter {
  /** @type {Map<string, import("node:child_process").ChildProcess>} */
  running = new Map();
  /** The URL of the membership service. */
  membership = "";

  /** @param {string} folder @param {string} program @param {string} tools the directory with `chaos` */
  constructor(folder, program, tools) {
    super();
    this.folder = folder;
    // `chaos` starts the programs beside it. Copies also keep a rebuild from changing them during the run.
    this.program = path.join(folder, "bin/chatterbox");
    cpSync(program, this.program, { dereference: true });
    for (const name of ["chaos", "power-off", "deps/libinterpose.so"])
      cpSync(path.join(tools, name), path.join(folder, "bin", name));
    this.env = {
      ...process.env,
      ...SET_UP,
      TMPDIR: path.join(folder, "tmp"),
      // The log reaches this limit during the warm-up.
      CHATTERBOX_REPLICA_KEEP_LOG_MIB: "8",
    };
    mkdirSync(this.env.TMPDIR);
  }

  /** @param {Record<string, unknown>} options */
  startChaos(options) {
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    this.chaos = spawn(path.join(this.folder, "bin/chaos"), ["--attached", "--out", this.folder, ...args], {
      env: this.env,
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.chaosEnded = once(this.chaos, "close");
    this.stages = on(this, "stage");
    createInterface({ input: this.chaos.stdout }).on("line", (line) =>
      this.emit(line.startsWith('{"') && line.includes('"stage":') ? "stage" : "line", line),
    );
  }

  /** `chaos` waits at each stage until `proceed`. @returns {Promise<Record<string, any>>} */
  async nextStage() {
    const { value } = await Promise.race([this.stages.next(), this.chaosEnded]);
    if (!value) throw new Error("chaos has ended early");
    return JSON.parse(value[0]);
  }

  proceed() {
    this.chaos.stdin.write("\n");
  }

  /** @type {(name: string, program: string, args: string[], env?: Record<string, string>) => void} */
  start(name, program, args, env) {
    const log = openSync(path.join(this.folder, "output", `${name}.log`), "a");
    const child = spawn(program, args, { env: { ...this.env, ...env }, stdio: ["ignore", log, log] });
    this.running.set(name, child);
    child.on("exit", () => this.running.delete(name) && this.emit("died", name));
  }

  /** Kills everything that `start` has started. */
  async killOthers() {
    const children = [...this.running.values()];
    this.running.clear();
    await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
  }

  async stop() {
    await this.killOthers();
    this.chaos.kill();
    this.chaos.stdin.destroy();
    await this.chaosEnded;
  }

  /** Runs a command on the cluster under test. @param {string[]} words */
  ctl(...words) {
    const options = { env: this.env, maxBuffer: 2 ** 28, timeout: 3_600_000 };
    const args = [...words, "--membership", this.membership];
    return promisify(execFile)(this.program, args, options).catch((error) => {
      this.emit("line", error.message.trim());
      throw error;
    });
  }
}
