// The processes of a cluster and their CPU time. Linux only.

import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { within } from "./pacing.mjs";

/** @typedef {import("../../support/cluster.mjs").Cluster} Cluster */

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

/** @type {(cluster: Cluster) => {name: string, pid: number}[]} */
const processesOf = ({ data }) =>
  JSON.parse(readFileSync(`${data}/cluster.json`, "utf8")).processes.filter(({ pid }) => pid > 0);

/** The supervisor restarts the process. @type {(cluster: Cluster, name: string, signal: NodeJS.Signals) => void} */
export function sendSignal(cluster, name, signal) {
  process.kill(processesOf(cluster).find((one) => one.name === name).pid, signal);
}

/** Returns a function that gives the CPU seconds since this call, without those of processes that have ended. @param {Cluster} cluster */
export function startStopwatch(cluster) {
  const before = new Map(processesOf(cluster).map(({ pid }) => [pid, cpuSeconds(pid)]));
  const own = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(own);
    const used = { gateways: 0, replicas: 0, generator: (user + system) / 1e6 };
    for (const { name, pid } of processesOf(cluster))
      used[name.startsWith("gateway") ? "gateways" : "replicas"] += Math.max(
        0,
        cpuSeconds(pid) - (before.get(pid) ?? 0),
      );
    return used;
  };
}

/** Waits for background work to end, such as indexing for the search. @type {(cluster: Cluster, seconds: number) => Promise<boolean>} */
export function untilIdle(cluster, seconds) {
  return within(seconds, async () => {
    const stopwatch = startStopwatch(cluster);
    await sleep(500);
    return stopwatch().replicas < 0.05;
  });
}
