// Builds the data of a cluster with a long history once, and runs clusters on copies of it.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Client } from "../../support/client.mjs";
import { Cluster, gatewayEnv } from "../../support/cluster.mjs";
import { PASSWORD } from "../../support/credentials.mjs";
import { writeZip } from "../../support/exports/archive.mjs";
import { exportPart, HISTORY_MS, RARE_WORD, SEARCHERS } from "./export.mjs";

/** @typedef {{messages: number, startMs: number}} History */

/** An import adds one room after another. Small parts scatter a room's rows, as chatting does. */
const PART_MESSAGES = 250_000;

const SETTINGS = {
  ...gatewayEnv({ sends_per_second: 1_000_000, sends_burst: 1_000_000 }),
  // With a short log, a new replica needs a snapshot at every size.
  CHATTERBOX_REPLICA_KEEP_LOG_MIB: "1",
};

/** One voter. @type {(program: string, data: string, env?: object) => Promise<Cluster>} */
export const startCluster = (program, data, env) =>
  Cluster.start({ program, data, production: true, env: { ...SETTINGS, ...env } });

/** Has no deadline, because the work grows with the history. @type {(isDone: () => unknown) => Promise<void>} */
export async function poll(isDone, pauseMs = 100) {
  while (!(await isDone())) await sleep(pauseMs);
}

/** @param {Client} client */
export const untilIndexed = (client) =>
  poll(async () => {
    const { status, body } = await client.send("GET", `/search?q=${RARE_WORD}`);
    return status === 200 && !body.lags;
  }, 1_000);

/** @type {(cluster: Cluster, history: History) => Promise<void>} */
async function fill(cluster, history) {
  const owner = await new Client(cluster.url).signUp("owner");
  const zip = path.join(cluster.data, "export.zip");
  for (let first = 0; first < history.messages; first += PART_MESSAGES) {
    const end = Math.min(first + PART_MESSAGES, history.messages);
    await writeZip(zip, exportPart(history, first, end), { compress: false });
    await cluster.ctl("import", "slack", zip);
    console.log(`imported ${end} of ${history.messages} messages`);
  }
  rmSync(zip);
  await untilIndexed(owner);
}

/** Builds the history in `folder` unless it is there. @type {(program: string, folder: string, messages: number) => Promise<History>} */
export async function keptHistory(program, folder, messages) {
  const description = path.join(folder, "history.json");
  if (existsSync(description)) return JSON.parse(readFileSync(description, "utf8"));
  rmSync(folder, { recursive: true, force: true });
  const history = { messages, startMs: Date.now() - HISTORY_MS };
  const cluster = await startCluster(program, folder);
  try {
    await fill(cluster, history);
  } finally {
    await cluster.ctl("down");
  }
  writeFileSync(description, JSON.stringify(history));
  return history;
}

/** Sets the searchers' passwords, and returns the owner followed by them. @type {(cluster: Cluster) => Promise<Client[]>} */
export async function signInAll(cluster) {
  const links = await cluster.ctl("import", "links");
  const clients = [];
  for (const name of ["owner", ...Object.keys(SEARCHERS)]) {
    const client = new Client(cluster.url);
    const link = new RegExp(`^"${name}",.*/([^/"]+)"`, "m").exec(links)?.[1];
    if (link) await client.ok("POST", "/sign-in/password", { link, password: PASSWORD });
    await client.ok("POST", "/sign-in", { name, password: PASSWORD });
    clients.push(client);
  }
  return clients;
}

/** Syncs the copy, so that writing it does not delay what is measured. @type {(from: string, to: string) => void} */
export function copyData(from, to) {
  rmSync(to, { recursive: true, force: true });
  execFileSync("cp", ["-a", from, to]);
  execFileSync("sync", ["--file-system", to]);
}
