// Observes a running cluster from outside: a sender's latency, a replica's CPU and disk, and its index.

import { execFile } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { GENERAL } from "../../support/client.mjs";
import { poll } from "./data.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/cluster.mjs").Cluster} Cluster */

const SEND_PAUSE_MS = 200;
const READ_VALUE = `import sqlite3, sys
print(sqlite3.connect(f"file:{sys.argv[1]}?mode=ro", uri=True).execute(sys.argv[2]).fetchone()[0])`;

/** @type {(work: () => unknown) => Promise<number>} */
export async function secondsOf(work) {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1_000;
}

/** Sends messages during `work`, and returns the slowest acknowledgement in ms. @type {(sender: Client, work: () => Promise<unknown>) => Promise<number>} */
export async function slowestAcknowledgement(sender, work) {
  let [slowest, isRunning] = [0, true];
  const send = async () => {
    while (isRunning) {
      const seconds = await secondsOf(() => sender.post({ id: GENERAL }, "meanwhile"));
      slowest = Math.max(slowest, 1_000 * seconds);
      await sleep(SEND_PAUSE_MS);
    }
  };
  const ended = work().finally(() => {
    isRunning = false;
  });
  await Promise.all([send(), ended]);
  return slowest;
}

/** @param {Cluster} cluster */
export const replicaPid = async (cluster) =>
  (await cluster.state()).processes.find(({ name }) => name === "r1").pid;

/** Waits until the replica has used under 5 % of a core for this long. @type {(cluster: Cluster, seconds: number) => Promise<void>} */
export async function untilIdle(cluster, seconds) {
  const file = `/proc/${await replicaPid(cluster)}/stat`;
  const ticks = () => {
    const [user, system] = readFileSync(file, "utf8").split(" ").slice(13, 15);
    return Number(user) + Number(system);
  };
  let quiet = 0;
  await poll(async () => {
    const before = ticks();
    await sleep(1_000);
    quiet = ticks() - before < 5 ? quiet + 1 : 0;
    return quiet >= seconds;
  }, 0);
}

/** The disk space of the replica's files. @type {(cluster: Cluster, names: string[]) => number} */
export const diskBytes = (cluster, names) =>
  names.reduce((sum, name) => sum + 512 * statSync(path.join(cluster.data, "r1", name)).blocks, 0);

/** NaN while the database lacks the table. @type {(database: string, query: string) => Promise<number>} */
export function readNumber(database, query) {
  const read = promisify(execFile)("python3", ["-c", READ_VALUE, database, query]);
  return read.then(
    ({ stdout }) => Number(stdout),
    () => Number.NaN,
  );
}
