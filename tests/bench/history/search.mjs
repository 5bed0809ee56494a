// Measures the first page of searches, also on a replica with little memory.

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import path from "node:path";

import { median } from "../table.mjs";
import { FORMER_COLLEAGUE, RARE_WORD, ROOMS, roomName, WORDS } from "./export.mjs";
import { replicaPid, secondsOf } from "./probes.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/cluster.mjs").Cluster} Cluster */
/** @typedef {import("./data.mjs").History} History */

const ROUNDS = 5;
/** The memory limit of a replica in the Helm chart. */
const LIMIT_BYTES = 2 ** 30;

/** @param {History} history */
function queries({ startMs }) {
  const early = new Date(startMs + 7 * 86_400_000).toISOString().slice(0, 10);
  return [
    ...["the", "deploy", WORDS[1_000], RARE_WORD, "st", "st*", '"to the"', "git.example.org/deploy"],
    ...["release deploy", `${RARE_WORD} the`, `${RARE_WORD} OR deploy`, `deploy in:${roomName(ROOMS - 1)}`],
    ...[`from:${FORMER_COLLEAGUE}`, `deploy from:${FORMER_COLLEAGUE}`, "from:person77", "has:pin"],
    ...[`with:${FORMER_COLLEAGUE}`, "is:dm t*"],
    ...[`on:${early}`, `deploy before:${early}`, `the before:${early}`],
  ];
}

/**
 * The slowest median and the slowest single request, in ms. Either is a text if a search fails.
 * @type {(searchers: Client[], history: History) => Promise<{median: number | string, single: number | string}>}
 */
export async function slowestSearch(searchers, history) {
  const results = [];
  for (const [number, searcher] of searchers.entries())
    for (const query of queries(history)) {
      const times = [];
      let status = 200;
      const search = async () =>
        ({ status } = await searcher.send("GET", `/search?q=${encodeURIComponent(query)}`));
      while (times.length < ROUNDS && status === 200) times.push(1_000 * (await secondsOf(search)));
      if (status !== 200) return { median: `fails with ${status}`, single: `fails with ${status}` };
      results.push({ searcher: number, query, median: median(times), single: Math.max(...times) });
    }
  console.table(results.sort((one, other) => other.median - one.median).slice(0, 5));
  return { median: results[0].median, single: Math.max(...results.map(({ single }) => single)) };
}

/** Returns the directory of a new cgroup, or nothing if this user cannot create one. */
function limitedCgroup() {
  const [parent, limit] = existsSync("/sys/fs/cgroup/memory")
    ? ["/sys/fs/cgroup/memory", "memory.limit_in_bytes"]
    : ["/sys/fs/cgroup", "memory.max"];
  const cgroup = path.join(parent, `chatterbox-bench-${process.pid}`);
  try {
    mkdirSync(cgroup);
    writeFileSync(path.join(cgroup, limit), String(LIMIT_BYTES), { flag: "r+" });
    return cgroup;
  } catch (error) {
    console.log(`cannot limit the replica's memory: ${error.message}`);
    if (existsSync(cgroup)) rmdirSync(cgroup);
  }
}

/**
 * Restarts the cluster with an empty page cache, and runs `work` while the replica has 1 GiB for its memory
 * and that cache. Restarts it again without the limit.
 * @type {<T>(cluster: Cluster, work: () => Promise<T>) => Promise<T | undefined>}
 */
export async function withLimitedMemory(cluster, work) {
  const cgroup = limitedCgroup();
  if (!cgroup) return undefined;
  const up = () => cluster.ctl("up", "--port", String(cluster.port));
  try {
    await cluster.ctl("down");
    execFileSync("sync");
    for (const name of ["state.db", "search.db"])
      execFileSync("dd", [
        `if=${path.join(cluster.data, "r1", name)}`,
        "iflag=nocache",
        "count=0",
        "status=none",
      ]);
    await up();
    writeFileSync(path.join(cgroup, "cgroup.procs"), String(await replicaPid(cluster)));
    return await work();
  } finally {
    await cluster.ctl("down");
    rmdirSync(cgroup);
    await up();
  }
}
