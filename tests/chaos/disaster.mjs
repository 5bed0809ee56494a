// `make disaster`: runs rounds of tests/chaos's `disaster` against SeaweedFS, and searches the bucket for
// private data after each.
//
//   ROUNDS=20 SEED=1 OUT=folder node tests/chaos/disaster.mjs target/debug/disaster [OPTION…]

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

import { newKey } from "../api/archive/objects.mjs";
import { Command } from "../support/command.mjs";
import { SeaweedFs } from "../support/servers/seaweedfs.mjs";

/** @typedef {{kind: string, words: string}} Violation */
/** @typedef {{violations: Violation[], loss_seconds?: number} & Record<string, any>} Outcome */

const ROUNDS = Number(process.env.ROUNDS || 20);
const FIRST_SEED = Number(process.env.SEED || 1);
const MINUTES = process.env.MINUTES || "0.4";
const OUT = process.env.OUT || "target/disaster";
/** No faults that stop the clients, and an archiver that dies too early. */
const CONTROL = ["--minutes", "0.4", "--faults", "delay", "--kill-archiver-early-ms", "6500"];

assert.ok(Number.isInteger(ROUNDS) && ROUNDS > 0, "ROUNDS must be a positive whole number");
assert.ok(Number.isInteger(FIRST_SEED) && FIRST_SEED >= 0, "SEED must be a whole number");
const [program, ...options] = process.argv.slice(2);
mkdirSync(OUT, { recursive: true });
const results = mkdtempSync(path.join(OUT, `${FIRST_SEED}-`));
const key = newKey(path.join(results, "key.txt"));
const interruption = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interruption.abort());
const bucket = await SeaweedFs.start();

/**
 * No object or name may contain a marker. The search counts only if it finds every marker after decryption.
 * @type {(archive: string, markers: Record<string, number[]>) => Promise<Violation[]>}
 */
async function findLeaks(archive, markers) {
  const markersIn = (bytes) =>
    Object.keys(markers).filter((name) => bytes.includes(Buffer.from(markers[name])));
  const unseen = new Set(Object.keys(markers));
  const leaks = [];
  for (const object of await bucket.keys(archive)) {
    const input = await bucket.read(object);
    for (const name of [Buffer.from(object), input].flatMap(markersIn))
      leaks.push({ kind: "leaked", words: `${name} in ${object}` });
    const plain = execFileSync("age", ["--decrypt", "--identity", key.identity], {
      input,
      maxBuffer: Infinity,
    });
    for (const name of markersIn(plain)) unseen.delete(name);
  }
  return [
    ...leaks,
    ...[...unseen].map((name) => ({ kind: "incomplete", words: `no ${name} after decryption` })),
  ];
}

/** @type {(name: string, seed: number, flags: string[]) => Promise<Outcome>} */
async function runRound(name, seed, flags) {
  const folder = path.join(results, name);
  const env = {
    ...process.env,
    ...bucket.env,
    CHATTERBOX_BACKUP_RECIPIENTS: key.recipient,
    // Odd seeds replay the whole log. Even seeds make base backups during the faults.
    CHATTERBOX_ARCHIVE_BASE_EVERY: seed % 2 === 0 ? "7s" : "1d",
  };
  const archive = ["--archive", bucket.url(name), "--identity", key.identity];
  const args = [...archive, "--seed", String(seed), "--out", folder, ...flags];
  const { status, stderr } = await new Command(program, args, { env, signal: interruption.signal }).ended;
  if (status !== 0) return { violations: [{ kind: "failed", words: stderr.trim() }] };
  const outcome = JSON.parse(readFileSync(path.join(folder, "outcome.json"), "utf8"));
  outcome.violations.push(...(await findLeaks(name, outcome.markers)));
  console.log(
    `${name}: restored ${outcome.messages} messages and ${outcome.files} files,`,
    `lost ${outcome.loss_seconds.toFixed(1)} s; active faults: ${outcome.active_faults.join(", ") || "none"}`,
  );
  return outcome;
}

/** Copies a round's archive to its results, where `chatterbox restore` can read it. @param {string} name */
async function keepArchive(name) {
  for (const object of await bucket.keys(name)) {
    const file = path.join(results, name, "archive", path.relative(name, object));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, await bucket.read(object));
  }
}

try {
  console.log(`The logs are in ${results}. The control round must lose more than 5 s.`);
  const { violations: detected } = await runRound("control", 1, CONTROL);
  assert.deepEqual(
    detected.map(({ kind }) => kind),
    ["lost"],
    `the control round found ${JSON.stringify(detected)}`,
  );
  let [passed, worst] = [0, 0];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + ROUNDS; seed += 1) {
    const name = `seed-${seed}`;
    const { violations, loss_seconds: loss = 0 } = await runRound(name, seed, [
      "--minutes",
      MINUTES,
      ...options,
    ]);
    worst = Math.max(worst, loss);
    for (const { kind, words } of violations) console.log(`${name}: VIOLATION ${kind}: ${words}`);
    if (violations.length > 0) {
      await keepArchive(name);
    } else {
      passed += 1;
      for (const large of ["clients", "restored"])
        rmSync(path.join(results, name, large), { recursive: true });
    }
  }
  console.log(`${passed} of ${ROUNDS} rounds passed. The worst loss was ${worst.toFixed(1)} s.`);
  if (passed < ROUNDS) process.exitCode = 1;
} finally {
  await bucket.stop();
}
