// The series `history` of `make bench`: the work that grows with the number of stored messages.
// docs/benchmark-method.md describes the method. Linux only.
//
//   HISTORY=1000000 node tests/bench/history/bench.mjs PROGRAM RESULTS.json

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

import { GENERAL } from "../../support/client.mjs";
import { Command } from "../../support/command.mjs";
import { PASSWORD } from "../../support/credentials.mjs";
import { DAY_MS, HOUR_MS, MovedClock } from "../../support/moved-clock.mjs";
import { copyData, keptHistory, poll, signInAll, startCluster, untilIndexed } from "./data.mjs";
import { HISTORY_MS } from "./export.mjs";
import { diskBytes, readNumber, secondsOf, slowestAcknowledgement, untilIdle } from "./probes.mjs";
import { slowestSearch, withLimitedMemory } from "./search.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/cluster.mjs").Cluster} Cluster */
/** @typedef {import("./data.mjs").History} History */
/** @typedef {Record<string, number | string | undefined>} Column */
/** @typedef {{cluster: Cluster, history: History, owner: Client, searchers: Client[]}} Team */

const DATABASES = ["state.db", "search.db"];
/** How long retention may hide a new message before the probes stop. */
const PROBE_SECONDS_MAX = 30;
/** Longer than the pauses of packing and of freeing pages. */
const SETTLED_SECONDS = 30;

/** @type {(team: Team) => Promise<Column>} */
async function search({ cluster, history, searchers }) {
  const cached = await slowestSearch(searchers, history);
  const limited = await withLimitedMemory(cluster, () => slowestSearch(searchers, history));
  return {
    "slowest search, ms": cached.median,
    "the same with 1 GiB of memory, ms": limited?.median,
    "its first run, from the disk, ms": limited?.single,
  };
}

/** Exports 31 days of the busiest writer, from the middle of the history. @type {(team: Team) => Promise<Column>} */
async function exportMonth({ history, owner }) {
  const day = (days) => new Date(history.startMs + HISTORY_MS / 2 + days * DAY_MS).toISOString().slice(0, 10);
  const url = `/export/messages?people=${(await owner.person("person0")).id}&from=${day(0)}&to=${day(30)}`;
  await owner.ok("POST", "/me/confirm", { password: PASSWORD });
  return {
    "exporting one person's month, s": await secondsOf(() => owner.bytes(url)),
    "the same with their conversations, s": await secondsOf(() => owner.bytes(`${url}&conversations=true`)),
  };
}

/** @type {(team: Team) => Promise<Column>} */
async function newReplica({ cluster, history, owner }) {
  const data = path.join(cluster.data, "standby");
  const lastEvent = await readNumber(path.join(cluster.data, "r1/state.db"), "SELECT max(eid) FROM events");
  const flags = ["--listen", `127.0.0.1:${cluster.port + 19}`, "--data", data];
  flags.push("--membership", `http://${(await cluster.state()).membership}`);
  flags.push("--tls", path.join(cluster.data, "tls/replica"));
  const standby = spawn(cluster.program, ["replica", ...flags], { env: { ...process.env, ...cluster.env } });
  let log = "";
  for (const stream of [standby.stdout, standby.stderr]) stream.on("data", (text) => (log += text));
  const inIndex = (query) => readNumber(path.join(data, "search.db"), query);
  /** The index of version 1.0 has no backlog, and is built oldest first. */
  const isIndexedSince = async (ms) =>
    (await inIndex("SELECT eid FROM progress")) >= lastEvent &&
    !((await inIndex(`SELECT count(*) FROM backlog WHERE ms >= ${ms}`)) > 0);
  const until = (isDone, pauseMs) =>
    secondsOf(() => poll(() => (standby.exitCode === null ? isDone() : assert.fail(log)), pauseMs));
  let snapshot, state, month, rest;
  const slowest = await slowestAcknowledgement(owner, async () => {
    snapshot = await until(() => log.includes("fetching a snapshot"));
    state = snapshot + (await until(() => log.includes("snapshot installed")));
    month = await until(() => isIndexedSince(history.startMs + HISTORY_MS - 30 * DAY_MS), 500);
    rest = await until(() => isIndexedSince(0), 2_000);
  }).catch((error) => {
    standby.kill();
    throw error;
  });
  const verify = await secondsOf(() => cluster.ctl("verify")).finally(() => standby.kill());
  await once(standby, "exit");
  rmSync(data, { recursive: true });
  return {
    "making a snapshot, s": snapshot,
    "new replica has the state, s": state,
    "then it can search the last month after, s": month,
    "new replica can search everything, s": state + month + rest,
    "slowest acknowledgement meanwhile, ms": slowest,
    "`verify` of two replicas, s": verify,
  };
}

/** @type {(team: Team) => Promise<Column>} */
async function backUpAndRestore({ cluster, owner }) {
  const [backup, restored] = ["backup", "restored"].map((name) => path.join(cluster.data, name));
  let seconds;
  const slowest = await slowestAcknowledgement(owner, async () => {
    seconds = await secondsOf(() => cluster.ctl("backup", backup));
  });
  const restore = await secondsOf(() =>
    new Command(cluster.program, ["restore", backup, "--data", restored]).output(),
  );
  for (const folder of [backup, restored]) rmSync(folder, { recursive: true });
  return {
    "backup, s": seconds,
    "slowest acknowledgement during the backup, ms": slowest,
    "restore for three voters, s": restore,
  };
}

/** The seconds until a search finds a new message; Infinity if it does not. @param {Client} owner */
async function findNewMessage(owner) {
  const [word, deadline] = [`probe${Date.now()}`, Date.now() + 1_000 * PROBE_SECONDS_MAX];
  await owner.post({ id: GENERAL }, word);
  const isFound = async () => (await owner.send("GET", `/search?q=${word}`)).body.hits?.length > 0;
  const seconds = await secondsOf(() => poll(async () => Date.now() > deadline || (await isFound())));
  return seconds < PROBE_SECONDS_MAX ? seconds : Number.POSITIVE_INFINITY;
}

/** Moves the clock past the hour for which expired messages keep their rows. @param {Team} team */
async function freeSpace({ cluster, owner }) {
  await untilIndexed(owner);
  const clock = await MovedClock.create();
  Object.assign(cluster.env, clock.env);
  await cluster.restart();
  let seconds;
  const slowest = await slowestAcknowledgement(owner, async () => {
    clock.advance(130);
    seconds = await secondsOf(() => untilIdle(cluster, SETTLED_SECONDS));
  });
  return { seconds: seconds - SETTLED_SECONDS, slowest };
}

/** @type {(team: Team) => Promise<Column>} */
async function retention(team) {
  const { cluster, history, owner } = team;
  const before = diskBytes(cluster, DATABASES);
  const after = () => diskBytes(cluster, [...DATABASES, ...DATABASES.map((name) => `${name}-wal`)]);
  await owner.ok("POST", "/me/confirm", { password: PASSWORD });
  await owner.ok("PUT", "/retention", {
    days: Math.round((Date.now() - history.startMs - 0.9 * HISTORY_MS) / DAY_MS),
  });
  let [seconds, found] = [0, 0];
  const isDone = async () => {
    if (Number.isFinite(found)) found = Math.max(found, await findNewMessage(owner));
    const { rooms } = await owner.ok("GET", "/retention");
    // Messages keep becoming due, and the job deletes those only once an hour.
    return rooms.reduce((sum, { due }) => sum + due, 0) <= (history.messages * HOUR_MS) / HISTORY_MS;
  };
  const slowest = await slowestAcknowledgement(owner, async () => {
    seconds = await secondsOf(() => poll(isDone, 5_000));
  });
  // An index that hides new messages would need hours to catch up.
  const freed = Number.isFinite(found) ? await freeSpace(team) : undefined;
  return {
    "retention deletes 90 %, s": seconds,
    "a new message is found meanwhile after at most, s": freed ? found : `over ${PROBE_SECONDS_MAX}`,
    "slowest acknowledgement during retention, ms": slowest,
    "freeing the space, s": freed?.seconds,
    "slowest acknowledgement while it is freed, ms": freed?.slowest,
    "disk afterwards, % of before": freed && (100 * after()) / before,
  };
}

/** @type {(program: string, folder: string, messages: number) => Promise<Column>} */
async function measure(program, folder, messages) {
  const history = await keptHistory(program, folder, messages);
  const copy = `${folder}-copy`;
  copyData(folder, copy);
  const cluster = await startCluster(program, copy);
  try {
    const [owner, ...searchers] = await signInAll(cluster);
    await untilIndexed(owner);
    await untilIdle(cluster, 3);
    const column = {};
    for (const name of DATABASES) column[`\`${name}\`, MB`] = diskBytes(cluster, [name]) / 1e6;
    for (const step of [search, exportMonth, newReplica, backUpAndRestore, retention]) {
      const figures = await step({ cluster, history, owner, searchers });
      console.log(figures);
      Object.assign(column, figures);
    }
    return column;
  } finally {
    await cluster.stop();
  }
}

const [program, file] = process.argv.slice(2);
const { BASELINE, HISTORY, QUICK } = process.env;
const counts = (HISTORY || (QUICK ? "100000,1000000" : "1000000,10000000")).split(",").map(Number);
assert.ok(
  counts.every((count) => Number.isInteger(count) && count >= 50_000),
  "HISTORY must be numbers of messages from 50000, separated by commas",
);
assert.ok(!BASELINE || existsSync(BASELINE), `BASELINE=${BASELINE} does not exist`);
const runs = counts.map((count) => ["program", program, count]);
if (BASELINE) runs.unshift(["baseline", path.resolve(BASELINE), counts[0]]);
const columns = [];
for (const [name, binary, messages] of runs) {
  console.log(`${name} with ${messages} messages`);
  const folder = path.resolve(path.dirname(file), "history", `${name}-${messages}`);
  columns.push({
    messages,
    isBaseline: name === "baseline",
    figures: await measure(binary, folder, messages),
  });
  writeFileSync(file, JSON.stringify({ columns }));
}
