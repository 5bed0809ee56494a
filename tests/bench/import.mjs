// The series `import` of `make bench`: how long an import takes, how much memory its command needs, and what
// it does to the messages that people send meanwhile. Linux only.
//
//   MESSAGES=10000,100000 node tests/bench/import.mjs PROGRAM RESULTS.json

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { writeZip } from "../support/exports/archive.mjs";
import { Command } from "../support/command.mjs";
import { largeSlack } from "../support/exports/large.mjs";
import { Client, GENERAL } from "../support/client.mjs";
import { withLoadCluster } from "../support/cluster.mjs";

const SHAPE = { rooms: 20, people: 100, fileEvery: 1_000 };
const WARM_UP_MESSAGES = 50;
const QUIET_MESSAGES = 300;
const PAUSE_MS = 20;
const TEXT = "Team chat that never loses, duplicates or reorders a message. ".repeat(2);

/** The milliseconds until each message was acknowledged. @type {(user: Client, goesOn: (sent: number) => boolean) => Promise<number[]>} */
async function chat(user, goesOn) {
  const latencies = [];
  do {
    const start = performance.now();
    await user.request({ t: "send", room: GENERAL, body: TEXT });
    latencies.push(performance.now() - start);
    await sleep(PAUSE_MS);
  } while (goesOn(latencies.length));
  return latencies;
}

/** @type {(values: number[], share: number) => number} */
const quantile = (values, share) => values.toSorted((a, b) => a - b)[Math.floor(share * values.length)];

/** @param {number} start */
const secondsSince = (start) => (performance.now() - start) / 1_000;

/** The cells of one column, by their row. @type {(cluster: import("../support/cluster.mjs").Cluster, messages: number) => Promise<Record<string, number>>} */
async function measure({ program, data, url }, messages) {
  const { entries, counts } = largeSlack({ messages, ...SHAPE });
  const zip = await writeZip(path.join(data, "export.zip"), entries);
  const begin = (...flags) =>
    new Command(program, ["import", "slack", zip, "--data", data, "--json", ...flags]);
  const user = await new Client(url).signUp("Sender");
  await user.connectForLoad();
  await chat(user, (sent) => sent < WARM_UP_MESSAGES);
  const before = await chat(user, (sent) => sent < QUIET_MESSAGES);

  const start = performance.now();
  const command = begin();
  const [seconds, during] = await Promise.all([
    command.ended.then(() => secondsSince(start)),
    chat(user, () => command.running),
  ]);
  const { skipped, ...expected } = counts;
  assert.deepEqual((await command.report()).added, expected);
  while ((await user.ok("GET", "/search?q=unheard")).lags) await sleep(200);
  const searchable = secondsSince(start);

  const checkStart = performance.now();
  await begin("--check").report();
  const checked = secondsSince(checkStart);
  const exportStart = performance.now();
  await new Command(program, ["export", path.join(data, "again.zip"), "--data", data]).output();
  return {
    "import, s": seconds,
    "messages per second": messages / seconds,
    "until all messages are searchable, s": searchable,
    "`--check`, s": checked,
    "export, s": secondsSince(exportStart),
    "peak RSS of the import command, MiB": command.peakBytes / 2 ** 20,
    "live latency before the import: median, ms": quantile(before, 0.5),
    "live latency during the import: median, ms": quantile(during, 0.5),
    "ratio of the medians": quantile(during, 0.5) / quantile(before, 0.5),
    "live latency before the import: p99, ms": quantile(before, 0.99),
    "live latency during the import: p99, ms": quantile(during, 0.99),
    "live messages during the import": during.length,
  };
}

const [program, file] = process.argv.slice(2);
const { MESSAGES, QUICK } = process.env;
const counts = (MESSAGES || (QUICK ? "10000,100000" : "10000,100000,1000000")).split(",").map(Number);
assert.ok(
  counts.every((count) => Number.isInteger(count) && count > 0),
  "MESSAGES must be positive whole numbers, separated by commas",
);
const sizes = {};
for (const count of counts) {
  console.log(`importing ${count} messages`);
  sizes[count] = await withLoadCluster(program, (cluster) => measure(cluster, count));
  writeFileSync(file, JSON.stringify({ sizes }));
}
