// The series `team` of `make bench`: a large organisation whose clients behave like the web app. Linux only.
//
//   PEOPLE=1000 STEPS=day,restart node tests/bench/team/bench.mjs target/release/chatterbox target/bench
//
// docs/benchmark-method.md lists the steps and the variables.

import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import path from "node:path";

import { Cluster } from "../../support/cluster.mjs";
import { populate, SET_UP } from "./organisation.mjs";
import { secondsSince } from "./pacing.mjs";
import { untilIdle } from "./processes.mjs";
import { STEPS } from "./steps.mjs";
import { Team } from "./team.mjs";

/** @type {(name: string, fallback: number, least?: number) => number} */
function setting(name, fallback, least = 1) {
  const value = Number(process.env[name] || fallback);
  if (!Number.isInteger(value) || value < least)
    throw new Error(`${name} must be a whole number of at least ${least}`);
  return value;
}

const { BASELINE, CACHE, QUICK } = process.env;
const [program, out] = process.argv.slice(2);
if (!out) throw new Error("usage: bench.mjs PROGRAM OUT");
const steps = process.env.STEPS ? process.env.STEPS.split(",") : Object.keys(STEPS);
if (!steps.every((step) => Object.hasOwn(STEPS, step))) throw new Error(`STEPS takes ${Object.keys(STEPS)}`);
const people = setting("PEOPLE", QUICK ? 1_000 : 10_000, 20);
const port = setting("PORT", 1470);
const options = {
  // The replicated log contains the replicas' ports, so a copy needs the same ones.
  cache: path.resolve(CACHE || path.join(out, "team-data"), `${people}-${port}`),
  connected: setting("CONNECTED", Math.floor(people / 2)),
  seconds: setting("WINDOW", QUICK ? 6 : 30),
  patience: setting("PATIENCE", QUICK ? 30 : 60),
};
const binaries = { program, ...(BASELINE && { baseline: BASELINE }) };
const begun = new Date().toISOString().slice(0, 16).replace("T", " ");
const machine = `${cpus().length} cores, ${cpus()[0].model}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
/** By step and binary. @type {Record<string, Record<string, import("./team.mjs").Figures>>} */
const results = Object.fromEntries(steps.map((step) => [step, {}]));

/** Stops the servers that are running. @type {(() => Promise<unknown>) | undefined} */
let cleanUp;
for (const event of ["SIGINT", "SIGTERM", "uncaughtException"])
  process.once(event, async (cause) => {
    console.error(cause);
    await cleanUp?.();
    process.exit(1);
  });

/** @type {(binary: string, folder: string) => Parameters<typeof Cluster.start>[0]} */
const clusterOptions = (binary, folder) => ({
  program: path.resolve(binary),
  data: path.join(options.cache, folder),
  port,
  replicas: 3,
  production: true,
});

/** The older binary writes the data, because only the newer one can read both formats. */
async function fillCache() {
  const file = path.join(options.cache, "organisation.json");
  if (existsSync(file)) return;
  rmSync(options.cache, { recursive: true, force: true });
  mkdirSync(options.cache, { recursive: true });
  const cluster = await Cluster.start({
    ...clusterOptions(BASELINE || program, "data"),
    env: SET_UP,
    prepare(starting) {
      cleanUp = () => starting.ctl("down");
    },
  });
  const organisation = await populate(cluster, people, {
    progress: (done) => console.error(`${format(secondsSince(0))} s: ${done}`),
  });
  await untilIdle(cluster, 600);
  await cleanUp();
  writeFileSync(file, JSON.stringify(organisation));
}

/** @param {number | string | undefined} value */
const format = (value) => value?.toLocaleString("en", { maximumFractionDigits: value < 100 ? 1 : 0 }) ?? "";

function table() {
  const names = Object.keys(binaries).reverse();
  const rows = Object.entries(results).flatMap(([step, columns]) => {
    const figures = [...new Set(Object.values(columns).flatMap(Object.keys))].filter(
      (figure) => figure !== "details",
    );
    return figures.map((figure, index) => [
      index ? "" : `\`${step}\``,
      figure,
      ...names.map((name) => format(columns[name]?.[figure])),
    ]);
  });
  const lines = [["Step", "Figure", ...names], ["---", "---", ...names.map(() => "--:")], ...rows];
  const source = `From \`make bench SERIES=team PEOPLE=${people} CONNECTED=${options.connected}\`, begun ${begun} UTC on ${machine}.`;
  return `${lines.map((cells) => `| ${cells.join(" | ")} |\n`).join("")}\n${source}\n`;
}

mkdirSync(out, { recursive: true });
await fillCache();
for (const [name, binary] of Object.entries(binaries)) {
  const logs = path.join(out, "team-logs", name);
  const team = new Team(clusterOptions(binary, `run-${process.pid}`), { ...options, logs });
  cleanUp = () => team.shutDown();
  for (const step of steps) {
    const start = performance.now();
    team.wrongMax = 0;
    const figures = await STEPS[step](team).catch((error) => {
      console.error(error);
      team.isHealthy = false;
      return { failed: String(error).split("\n")[0] };
    });
    results[step][name] = figures;
    const rounded = (_, value) => (typeof value === "number" ? Math.round(value * 100) / 100 : value);
    console.log(JSON.stringify({ binary: name, step, took: secondsSince(start), ...figures }, rounded));
    writeFileSync(
      path.join(out, "team.json"),
      JSON.stringify({ begun, machine, people, ...options, binaries, results }, rounded, 2),
    );
    writeFileSync(path.join(out, "team.md"), table());
  }
  await cleanUp();
}
console.log(`\n${table()}`);
const hasFailed = Object.values(results).some(
  ({ program }) => program.failed || program["lost, duplicated or reordered"] > 0,
);
process.exit(hasFailed ? 1 : 0);
