// Runs one series, and records the binary and the machine with its figures.

import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, cpus, totalmem } from "node:os";
import path from "node:path";

import { variablesOf } from "./plan.mjs";

/**
 * @typedef {object} Run
 * @property {string} version the output of `chatterbox --version`
 * @property {string} sha256 of the binary, because one commit has several builds
 * @property {string} program the binary's path, without the part that is specific to the machine
 * @property {string} machine
 * @property {string} begun
 * @property {import("./plan.mjs").Variables} variables
 * @property {string[]} problems what failed or could not be measured
 * @property {any} data the figures, in the format of the series
 */

/** The command that writes `file`. @type {(series: string, program: string, file: string) => string[]} */
function commandOf(series, program, file) {
  // A larger young generation saves the generator most of its garbage collections.
  if (series === "team")
    return ["node", "--max-semi-space-size=64", "tests/bench/team/bench.mjs", program, path.dirname(file)];
  if (series === "history") return ["node", "tests/bench/history/bench.mjs", program, file];
  if (series === "import" || series === "archive")
    return ["node", `tests/bench/${series}.mjs`, program, file];
  const { QUICK, ...variables } = variablesOf(series, process.env);
  if (QUICK) variables.ROUNDS ??= "3";
  const flags = Object.entries(variables).map(([name, value]) => `--${name.toLowerCase()}=${value}`);
  return ["target/release/load", series, program, "--out", file, ...flags];
}

/** What is known before a run starts. @type {(series: string, program: string) => Omit<Run, "problems" | "data">} */
export function originOf(series, program) {
  return {
    version: execFileSync(program, ["--version"], { encoding: "utf8" }).trim(),
    sha256: createHash("sha256").update(readFileSync(program)).digest("hex"),
    program: /target\/[^/]+\/chatterbox$/.exec(program)?.[0] ?? path.basename(program),
    machine: `${availableParallelism()} cores, ${cpus()[0].model}, ${Math.round(totalmem() / 2 ** 30)} GiB`,
    begun: new Date().toISOString().slice(0, 16).replace("T", " "),
    variables: variablesOf(series, process.env),
  };
}

/** Returns nothing if the series wrote no results. @type {(series: string, program: string, out: string) => Run | undefined} */
export function measure(series, program, out) {
  const origin = originOf(series, program);
  const file = path.join(out, `${series}.json`);
  rmSync(file, { force: true });
  const [command, ...args] = commandOf(series, program, file);
  // The child inherits the limit of open files, which Node.js has raised to the hard limit.
  const { status, error } = spawnSync(command, args, { stdio: "inherit" });
  if (error) throw error;
  if (!existsSync(file)) return undefined;
  const { problems = [], ...data } = JSON.parse(readFileSync(file, "utf8"));
  if (status !== 0) problems.push("the run ended with an error");
  return {
    ...origin,
    // The further lines of a problem are a server's output.
    problems: problems.map((problem) => problem.split("\n")[0]),
    data: series === "team" ? data.results : data,
  };
}
