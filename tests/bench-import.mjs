// The series `import` of `make bench`: how long an import takes, how much memory its command needs, and what
// it does to the messages that people send meanwhile. Linux only.
//
//   node --experimental-websocket tests/bench-import.mjs target/release/chatterbox target/bench 10000 100000
//
// With PUBLISH set, the table also goes into docs/benchmarks.md.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { writeZip } from "./support/exports/archive.mjs";
import { Command } from "./support/command.mjs";
import { largeSlack } from "./support/exports/large.mjs";
import { GENERAL, signUp, withCluster } from "./support/local-chat.mjs";

/** @typedef {Awaited<ReturnType<typeof signUp>>} User */

const SHAPE = { rooms: 20, people: 100, fileEvery: 1_000 };
const WARM_UP_MESSAGES = 50;
const QUIET_MESSAGES = 300;
const PAUSE_MS = 20;
const TEXT = "Team chat that never loses, duplicates or reorders a message. ".repeat(2);
const DOCUMENT = path.join(import.meta.dirname, "../docs/benchmarks.md");
const PUBLISHED =
  /(?<=<!-- begin: written by bench-import.mjs, do not edit -->\n).*(?=<!-- end of imports -->)/s;

/** The milliseconds until each message was acknowledged. @type {(user: User, goesOn: (sent: number) => boolean) => Promise<number[]>} */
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

/** The cells of one column, by their row. @type {(program: string, data: string, messages: number) => Promise<Record<string, number>>} */
async function measure(program, data, messages) {
  const { entries, counts } = largeSlack({ messages, ...SHAPE });
  const zip = await writeZip(path.join(data, "export.zip"), entries);
  const begin = (...flags) =>
    new Command(program, ["import", "slack", zip, "--data", data, "--json", ...flags]);
  const user = await signUp("Sender");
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
  while (JSON.parse(await user.http("/search?q=unheard")).lags) await sleep(200);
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

/** @param {number} value */
const format = (value) => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 2 : 0 });

/** @param {string[]} cells */
const row = (cells) => `| ${cells.join(" | ")} |`;

const [program, out, ...words] = process.argv.slice(2);
const sizes = words.map(Number);
if (sizes.length === 0 || !sizes.every((size) => Number.isInteger(size) && size > 0))
  throw new Error("usage: bench-import.mjs PROGRAM OUT MESSAGES…");
const begun = new Date().toISOString().slice(0, 16).replace("T", " ");
const columns = [];
for (const size of sizes) {
  console.error(`import of ${format(size)} messages`);
  columns.push(await withCluster(program, (data) => measure(program, data, size)));
}
const machine = `${cpus().length} cores, ${cpus()[0].model}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
const table = [
  row(["Messages", ...sizes.map(format)]),
  `|---|${"--:|".repeat(sizes.length)}`,
  ...Object.keys(columns[0]).map((name) => row([name, ...columns.map((column) => format(column[name]))])),
  "",
  `From \`make bench SERIES=import\`, begun ${begun} UTC on ${machine}.`,
].join("\n");
console.log(table);
mkdirSync(out, { recursive: true });
writeFileSync(path.join(out, "import.md"), `${table}\n`);
if (process.env.PUBLISH)
  writeFileSync(DOCUMENT, readFileSync(DOCUMENT, "utf8").replace(PUBLISHED, `\n${table}\n\n`));
