// The steps of `make bench`, which reads its variables from the environment. Run it in the repository's root.
//
//   main.mjs list       checks the variables, and prints the selected series
//   main.mjs measure    measures them, and publishes if PUBLISH is set
//   main.mjs publish    publishes the results in OUT without measuring

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

import { measure, originOf } from "./measure.mjs";
import { SERIES, selectSeries } from "./plan.mjs";
import { publish, requireOneSet } from "./publish.mjs";
import { sections } from "./report.mjs";

const { env } = process;
const OUT = env.OUT || "target/bench";
const RESULTS = path.join(OUT, "results.json");
const TABLES = path.join(OUT, "tables.md");

/** @returns {import("./report.mjs").Results} */
function readResults() {
  const stored = existsSync(RESULTS) ? JSON.parse(readFileSync(RESULTS, "utf8")) : {};
  return Object.fromEntries(Object.entries(stored).filter(([series]) => series in SERIES));
}

function list() {
  if (env.PROGRAM && !existsSync(env.PROGRAM))
    throw new Error(
      `PROGRAM=${env.PROGRAM} does not exist; 'make programs' builds target/release/chatterbox`,
    );
  console.log(selectSeries(env).join(" "));
}

function publishResults() {
  console.log(`Published: ${publish(readResults(), ".").join(", ")}`);
}

/** Saves the results after each series, so that a failure costs only that series. */
function measureSelected() {
  mkdirSync(OUT, { recursive: true });
  const results = readResults();
  const selected = selectSeries(env);
  const program = path.resolve(env.PROGRAM || "target/release/chatterbox");
  if (env.PUBLISH) {
    const planned = selected.map((series) => [series, originOf(series, program)]);
    requireOneSet({ ...results, ...Object.fromEntries(planned) });
  }
  const failed = [];
  for (const series of selected) {
    console.log(`\n=== ${series}`);
    const run = measure(series, program, OUT);
    if (!run || run.problems.length > 0) failed.push(series);
    if (!run) continue;
    results[series] = run;
    writeFileSync(RESULTS, JSON.stringify(results));
    const tables = Object.entries(sections(results)).map(([name, text]) => `## ${name}\n\n${text}\n`);
    writeFileSync(TABLES, tables.join("\n"));
    console.log(`Written: ${TABLES}`);
  }
  if (failed.length > 0)
    throw new Error(`some measurements failed (see above); repeat them with SERIES=${failed}`);
  if (env.PUBLISH) publishResults();
}

try {
  const step = { list, measure: measureSelected, publish: publishResults }[process.argv[2]];
  if (!step) throw new Error("usage: main.mjs list|measure|publish");
  step();
} catch (error) {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
}
