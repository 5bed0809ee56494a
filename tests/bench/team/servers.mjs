// A cluster of `chatterbox up` with three replicas, and the CPU time of its processes. Linux only.

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { within } from "./pacing.mjs";

/** Settings of the gateway as environment variables. @param {Record<string, string | number>} settings */
export const gatewayEnv = (settings) =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      `CHATTERBOX_GATEWAY_${name.toUpperCase()}`,
      String(value),
    ]),
  );

/** @param {number} pid */
function cpuSeconds(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    return (Number(fields[11]) + Number(fields[12])) / 100;
  } catch {
    // The supervisor is restarting the process.
    return 0;
  }
}

export class Servers {
  /** @param {string} program @param {string} data @param {number} port */
  constructor(program, data, port) {
    Object.assign(this, { program, data, port });
  }

  /** Runs a command of `chatterbox` on this cluster. @param {string[]} words */
  async ctl(...words) {
    const options = { env: { ...process.env, ...this.env }, maxBuffer: 2 ** 28 };
    return (await promisify(execFile)(this.program, [...words, "--data", this.data], options)).stdout;
  }

  /** @param {number} gateways @param {Record<string, string | number>} settings */
  async up(gateways, settings) {
    this.env = gatewayEnv(settings);
    this.ports = [this.port, this.port + 2].slice(0, gateways);
    await this.ctl("up", "--port", String(this.port), "--gateways", String(gateways), "--timeout", "300");
  }

  /** Waits for background work to end, such as indexing for the search. @param {number} seconds */
  untilIdle(seconds) {
    return within(seconds, async () => {
      const stopwatch = this.stopwatch();
      await sleep(500);
      return stopwatch().replicas < 0.05;
    });
  }

  /** @returns {{name: string, pid: number}[]} */
  get processes() {
    return JSON.parse(readFileSync(`${this.data}/cluster.json`, "utf8")).processes.filter(
      ({ pid }) => pid > 0,
    );
  }

  /** The supervisor restarts the process. @param {string} name @param {NodeJS.Signals} signal */
  stop(name, signal) {
    process.kill(this.processes.find((one) => one.name === name).pid, signal);
  }

  /** Returns a function that gives the CPU seconds since this call, without those of processes that have ended. */
  stopwatch() {
    const before = new Map(this.processes.map(({ pid }) => [pid, cpuSeconds(pid)]));
    const own = process.cpuUsage();
    return () => {
      const { user, system } = process.cpuUsage(own);
      const used = { gateways: 0, replicas: 0, generator: (user + system) / 1e6 };
      for (const { name, pid } of this.processes)
        used[name.startsWith("gateway") ? "gateways" : "replicas"] += Math.max(
          0,
          cpuSeconds(pid) - (before.get(pid) ?? 0),
        );
      return used;
    };
  }
}
