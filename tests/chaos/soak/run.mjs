// `make soak`: adds a large team and more features to a long chaos run, and checks that resource use levels off.
//
//   MINUTES=120 PEOPLE=10000 SEED=1 node tests/chaos/soak/run.mjs target/release/chatterbox target/debug

import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Client } from "../../support/client.mjs";
import { populate } from "../../bench/team/organisation.mjs";
import { secondsSince } from "../../bench/team/pacing.mjs";
import { work } from "../../bench/team/workload.mjs";
import { Api } from "./api.mjs";
import { Archive } from "./archive.mjs";
import { FEATURES } from "./features.mjs";
import { judgeLevel } from "./levels.mjs";
import { Processes } from "./processes.mjs";
import { childrenOf, LONG_LIVED, measureDisk, measureProcess, NOISE, SPARED } from "./resources.mjs";
import { WorkingDay } from "./working-day.mjs";

const MINUTES = Number(process.env.MINUTES || 120);
const PEOPLE = Number(process.env.PEOPLE || 10_000);
const SEED = Number(process.env.SEED || 1);
const OUT = process.env.OUT || "target/soak";
const { FAULTS } = process.env;
const [program, tools] = process.argv.slice(2);
assert.ok(tools, "usage: run.mjs PROGRAM DIRECTORY_WITH_CHAOS");
assert.ok(MINUTES >= 1, "MINUTES must be at least 1");
assert.ok(Number.isInteger(PEOPLE) && PEOPLE >= 20, "PEOPLE must be a whole number of at least 20");
assert.ok(Number.isInteger(SEED) && SEED >= 0, "SEED must be a whole number");

/** In a shorter run, caches and the log are still filling. */
const IS_LONG = MINUTES >= 60;
const SPARED_MINUTES = (MINUTES * 5) / 6;
/** Counters that must keep rising. */
const WORK = [
  "faults",
  "team messages",
  "checker messages",
  "bot replies",
  "uploads",
  "imported messages",
  "expired messages",
  "pushes",
  "pruned objects",
];

mkdirSync(OUT, { recursive: true });
const folder = path.resolve(mkdtempSync(path.join(OUT, `${SEED}-`)));
const processes = new Processes(folder, program, tools);
const counts = Object.fromEntries(WORK.map((name) => [name, 0]));
/** @type {import("./resources.mjs").Sample[]} */
const samples = [];
/** How often each check has failed. @type {Record<string, number>} */
const failures = {};
const loadEnd = new AbortController();
/** @type {Archive | undefined} */
let archive;

/** @param {string} text */
function log(text) {
  const line = `${new Date().toISOString().slice(11, 19)}  ${text}`;
  appendFileSync(path.join(folder, "soak.log"), `${line}\n`);
  console.log(line);
}

/** The run continues after a failure, so that one failure does not hide others. @type {(name: string, error: Error | string) => void} */
function fail(name, error) {
  failures[name] = (failures[name] ?? 0) + 1;
  if (failures[name] <= 10)
    log(`FAILED ${name}: ${`${error.stack ?? error}${error.stdout ?? ""}`.slice(0, 3_000)}`);
}

/** @type {(name: string, act: () => unknown) => Promise<void>} */
async function check(name, act) {
  try {
    await act();
  } catch (error) {
    fail(name, error);
  }
}

/** @type {(name: string, pauseSeconds: number, round: (number: number) => unknown) => Promise<void>} */
async function repeat(name, pauseSeconds, round) {
  const { signal } = loadEnd;
  for (let number = 0; !signal.aborted; number += 1) {
    await check(name, () => round(number));
    await sleep(1_000 * pauseSeconds, undefined, { signal }).catch(() => {});
  }
}

/** @type {(name: string, amount?: number) => void} */
function count(name, amount = 1) {
  counts[name] += amount;
}

/** Samples until the load ends. A process that restarts has no further samples. @param {WorkingDay} day */
function takeSamples({ ledger, users }) {
  const start = performance.now();
  const { chaos, running } = processes;
  const pids = {
    ...childrenOf(chaos.pid),
    archiver: running.get("archiver")?.pid,
    chaos: chaos.pid,
    generator: process.pid,
  };
  return repeat("sampling", Math.min(15, MINUTES), (number) => {
    counts["team messages"] = ledger.messages.filter((message) => message.isAcknowledged).length;
    counts["pruned objects"] = archive.pruned();
    const messages = counts["team messages"] + counts["checker messages"] + counts["imported messages"];
    const progress = {
      minute: Number((secondsSince(start) / 60).toFixed(2)),
      online: users.filter((user) => user.isLive).length,
      ...counts,
    };
    const sample = { ...progress, ...measureDisk(folder, messages) };
    for (const name of [...LONG_LIVED, "chaos", "generator"])
      Object.assign(sample, measureProcess(name, pids[name]));
    samples.push(sample);
    appendFileSync(path.join(folder, "samples.jsonl"), `${JSON.stringify(sample)}\n`);
    if (number % 4 === 0)
      log(
        Object.entries(progress)
          .map((pair) => pair.join(" "))
          .join(", "),
      );
  });
}

function judgeSamples() {
  const spared = samples.filter(({ minute }) => minute < SPARED_MINUTES - 0.1);
  for (const [name, noise] of Object.entries(NOISE)) {
    const { levels, problem } = judgeLevel(
      spared.map((sample) => sample[name]),
      noise,
    );
    log(
      `${name.padEnd(32)}${levels.map((level) => level.toFixed(1).padStart(9)).join("")}  ${problem ?? "level"}`,
    );
    if (problem && (IS_LONG || levels.length === 0)) fail(name, problem);
  }
  const shares = IS_LONG ? [0, 0.25, 0.5, 0.75, 1] : [0, 1];
  for (const name of WORK) {
    const totals = shares.map((share) => samples[Math.floor(share * (samples.length - 1))][name]);
    if (new Set(totals).size < totals.length) fail(name, `no progress in a part of the run: ${totals}`);
  }
}

async function soak() {
  const { gateways, membership, owner: token } = await processes.nextStage();
  processes.membership = membership;
  const ports = gateways.map((url) => Number(new URL(url).port));
  const cluster = { port: ports[0], data: folder, ctl: (...words) => processes.ctl(...words) };
  // The checker's clients are in #general, and it expects a command in the log for each message that they see.
  const day = new WorkingDay(
    await populate(cluster, PEOPLE, { skipsGeneral: true, progress: (done) => log(`created ${done}`) }),
    ports,
  );
  const [api, owner] = [new Api(gateways), new Client(gateways[0], { token, retries: true })];
  const lastRoom = await owner.create("last-word");
  const features = [];
  for (const [name, prepare] of Object.entries(FEATURES))
    features.push({ name, ...(await prepare({ api, owner, processes, day, count })) });
  archive = new Archive(processes, Math.max(10, Math.round(2.5 * MINUTES)));
  await archive.reach(1);
  await day.connect();
  processes.proceed();

  await processes.nextStage();
  const stopWork = work(day.users, 1, SEED);
  const loops = [
    takeSamples(day),
    repeat("deliveries", 120, () => day.audit()),
    ...features.map(({ name, pauseSeconds, round }) => repeat(name, pauseSeconds, round)),
  ];
  processes.proceed();

  await processes.nextStage().finally(() => {
    stopWork();
    loadEnd.abort();
    log(`errors that the team's clients saw: ${JSON.stringify(day.ledger.period.errors)}`);
    return check("sampling", judgeSamples);
  });
  processes.proceed();

  // `chaos` has ended all faults and restarted every process.
  await processes.nextStage();
  await Promise.all([...loops, check("deliveries", () => day.drain())]);
  const verify = async (where, from) => {
    log(`checking ${day.ledger.messages.length} team messages and the features in ${where}`);
    await check(`team messages in ${where}`, () => day.verify(from));
    for (const feature of features) await check(`${feature.name} in ${where}`, () => feature.verify?.(from));
  };
  await check("archiving", async () => {
    await api.post(token, lastRoom.id, { body: "The end" });
    await archive.reach(api.slot);
  });
  await processes.killOthers();
  await verify("the cluster", api);
  await check("restore", async () => verify("the restored archive", await archive.restore()));
  await check("restore", () => archive.stopRestored());
  processes.proceed();
  const [status] = await processes.chaosEnded;
  if (status !== 0) fail("chaos", "see its summary above, and report.html");
}

process.on("uncaughtException", (error) => fail("the test itself", error));
processes.on("died", (name) => fail(name, `it has ended; see output/${name}.log`));
processes.on("line", (line) => {
  const acknowledged = / sent, (\d+) acknowledged \(/.exec(line)?.[1];
  if (acknowledged) counts["checker messages"] = Number(acknowledged);
  else log(line);
  if (/^[\d:]+ +fault /.test(line)) count("faults");
});
log(`${PEOPLE} people for ${MINUTES} minutes with seed ${SEED}; the results are in ${folder}`);
processes.startChaos({
  minutes: MINUTES,
  seed: SEED,
  ...(FAULTS && { faults: FAULTS }),
  replicas: 3,
  // The checker keeps its clients' histories in memory, and its uploaders never delete a file.
  clients: 6,
  rate: 0.5,
  rooms: 3,
  uploaders: 0,
  // Thousands of clients need this long to come back after a fault.
  slowdown: PEOPLE > 1_000 ? 4 : 2,
  "feature-pause": "15s",
  spare: SPARED,
  "spare-ms": Math.round(SPARED_MINUTES * 60_000),
});
const signals = ["SIGINT", "SIGTERM"].map((name) => once(process, name).then(() => fail("run", name)));
await Promise.race([check("run", soak), ...signals]);
await check("clean-up", () => Promise.all([processes.stop(), archive?.stopRestored()]));
const failed = Object.keys(failures);
if (failed.length === 0)
  for (const large of ["bin", "archive", "restored"]) rmSync(path.join(folder, large), { recursive: true });
if (!IS_LONG) log("Not run: the level-off check, which needs MINUTES=60 or more.");
log(failed.length === 0 ? "The soak test passed." : `The soak test FAILED: ${failed.join(", ")}.`);
process.exit(failed.length === 0 ? 0 : 1);
