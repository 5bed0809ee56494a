// The series `archive` of `make bench`: what continuous archiving costs, and how fast a restore replays.
// docs/benchmark-method.md describes the method. Linux only.
//
//   node tests/bench/archive.mjs PROGRAM RESULTS.json
//
// ROUNDS=5 sets the number of throughput rounds. QUICK=1 makes every measurement a tenth as long.

import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { lastSlot, newKey } from "../api/archive/objects.mjs";
import { Command } from "../support/command.mjs";
import { Client } from "../support/client.mjs";
import { withLoadCluster } from "../support/cluster.mjs";
import { findProgram } from "../support/not-run.mjs";
import { SeaweedFs } from "../support/servers/seaweedfs.mjs";
import { until, upTo } from "../support/waiting.mjs";

/** @typedef {import("../support/cluster.mjs").Cluster} Cluster */
/** @typedef {Record<string, number>} Column */

const [PROGRAM, FILE] = process.argv.slice(2);
const ROUNDS = Number(process.env.ROUNDS || 5);
const SCALE = process.env.QUICK ? 0.1 : 1;
const WARM_UP_MESSAGES = 2_000 * SCALE;
const ROUND_MS = 5_000 * SCALE;
const IDLE_MS = 40_000 * SCALE;
/** The archiver verifies a bucket within a minute of its last write. */
const LAST_CHECK_MS = 65_000;
const SIZES = [100_000 * SCALE, 1_000_000 * SCALE];
const USERS = 8;
const ROOMS_PER_USER = 8;
const FILE_EVERY = 1_000;
const FILE_BYTES = 20_000;
const TEXT = "Team chat that never loses, duplicates or reorders a message. ".repeat(2);

/** @param {number} start */
const secondsSince = (start) => (performance.now() - start) / 1_000;
/** @param {Command} command */
const peakMib = (command) => command.peakBytes / 2 ** 20;
/** @param {string[]} args */
const run = (...args) => new Command(PROGRAM, args, { env: { ...process.env, ...bucket.env } });

/** Users who keep one message in flight in each of their rooms. */
class Load {
  sent = 0;
  seconds = 0;
  /** The highest acknowledged slot. */
  slot = 0;
  #senders = [];

  /** @param {string} url */
  static async prepare(url) {
    const load = new Load();
    for (const number of upTo(USERS)) {
      const user = await new Client(url).signUp(`Sender${number}`);
      await user.connectForLoad();
      for (const nth of upTo(ROOMS_PER_USER)) {
        const { room } = await user.request({ t: "create", name: `room-${number}-${nth}` });
        load.#senders.push({ user, room });
      }
    }
    return load;
  }

  /** Returns the messages per second. @param {() => boolean} goesOn */
  async sendWhile(goesOn) {
    const [start, before] = [performance.now(), this.sent];
    const send = async ({ user, room }) => {
      while (goesOn()) {
        const frame = { t: "send", room, body: TEXT };
        if (++this.sent % FILE_EVERY === 0)
          frame.files = [await user.upload("data.bin", randomBytes(FILE_BYTES))];
        const { slot } = await user.request(frame);
        this.slot = Math.max(this.slot, slot);
      }
    };
    await Promise.all(this.#senders.map(send));
    this.seconds += secondsSince(start);
    return (this.sent - before) / secondsSince(start);
  }
}

/**
 * Calls `work` while an archiver runs, once its new archive has a base backup.
 * @type {<T>(data: string, work: (archive: {archiver: Command, source: string[], reach: (slot: number) => Promise<unknown>}) => T) => Promise<Awaited<T>>}
 */
async function withArchive(data, work) {
  const name = randomUUID();
  const { identity, recipient } = newKey(path.join(data, `${name}.key`));
  const directories = ["--data", data, "--work", path.join(data, name)];
  const archiver = run("archive", "run", "--to", bucket.url(name), "--recipient", recipient, ...directories);
  const reach = (slot) =>
    until(`slot ${slot} in the archive`, async () => {
      if (!archiver.running) assert.fail((await archiver.ended).stderr);
      return lastSlot(await bucket.keys(name)) >= slot;
    });
  try {
    await reach(1);
    return await work({ archiver, reach, source: [bucket.url(name), "--identity", identity] });
  } finally {
    await archiver.kill();
  }
}

/** `lag`: the seconds that the archive needs to catch up. @param {string} url @param {{reach: Function}} [archive] */
async function measureThroughput(url, archive) {
  const load = await Load.prepare(url);
  await load.sendWhile(() => load.sent < WARM_UP_MESSAGES);
  const end = performance.now() + ROUND_MS;
  const rate = await load.sendWhile(() => performance.now() < end);
  await archive?.reach(load.slot);
  return { rate, lag: secondsSince(end) };
}

/** @type {(round: number) => Promise<Column>} */
async function compareThroughput(round) {
  const found = {};
  const ways = Object.entries({
    off: ({ url }) => measureThroughput(url),
    on: ({ data, url }) => withArchive(data, (archive) => measureThroughput(url, archive)),
  });
  for (const [name, measure] of round % 2 === 0 ? ways.toReversed() : ways)
    found[name] = await withLoadCluster(PROGRAM, measure);
  return {
    "without archiving, messages per second": found.off.rate,
    "with archiving, messages per second": found.on.rate,
    "cost of archiving, %": 100 * (1 - found.on.rate / found.off.rate),
    "until the last message is archived, s": found.on.lag,
  };
}

/** @type {(cluster: Cluster) => Promise<{sizes: Record<string, Column>, idleRequests: string[]}>} */
function measureGrowth({ data, url, port }) {
  return withArchive(data, async ({ archiver, reach, source }) => {
    const load = await Load.prepare(url);
    const points = [];
    for (const messages of SIZES) {
      await load.sendWhile(() => load.sent < messages);
      await reach(load.slot);
      const baseMib = await withArchive(data, (second) => peakMib(second.archiver));
      points.push({ ...load, baseMib, archiverMib: peakMib(archiver) });
    }
    await sleep(LAST_CHECK_MS);
    const before = bucket.requests.length;
    await sleep(IDLE_MS);
    const idleRequests = bucket.requests.slice(before);
    assert.ok(archiver.running, "the archiver has ended");
    const bases = (await bucket.keys(path.basename(source[0]))).filter((name) => name.includes("/base/"));
    assert.equal(bases.length, 1, "a later base backup would shorten the replay");
    // The replicas may still be indexing, which would slow the restores down.
    await run("down", "--data", data).output();
    const sizes = {};
    for (const { sent, seconds, slot, baseMib, archiverMib } of points) {
      const target = ["--data", path.join(data, `restored-${sent}`), "--port", String(port)];
      const start = performance.now();
      const restore = run("restore", ...source, "--to-slot", String(slot), ...target);
      // Once the cluster exists, the command goes on to list what the restore leaves out.
      while (restore.running && !existsSync(path.join(target[1], "cluster.json"))) await sleep(20);
      const restoreSeconds = secondsSince(start);
      await restore.output();
      sizes[sent] = {
        "written, messages per second": sent / seconds,
        "restored, messages per second": sent / restoreSeconds,
        "peak RSS of the archiver, MiB": archiverMib,
        "peak RSS of an archiver that makes a base backup, MiB": baseMib,
        "peak RSS of the restore, MiB": peakMib(restore),
      };
    }
    return { sizes, idleRequests };
  });
}

assert.ok(findProgram("age") && findProgram("weed"), "age or SeaweedFS is missing (make setup FOR=bench)");
assert.ok(Number.isInteger(ROUNDS) && ROUNDS > 0, "ROUNDS must be a positive whole number");
const bucket = await SeaweedFs.start();
try {
  const rounds = [];
  for (const round of upTo(ROUNDS)) rounds.push(await compareThroughput(round));
  writeFileSync(FILE, JSON.stringify({ rounds, ...(await withLoadCluster(PROGRAM, measureGrowth)) }));
} finally {
  await bucket.stop();
}
