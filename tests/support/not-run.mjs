// Tests that cannot run on this machine. They are marked as skipped, and listed in the file that the
// variable NOT_RUN_FILE names, so that a green run does not hide them.

import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";

/** The running test file, such as `browser/messages/webhooks.test.mjs`. */
export const TEST_FILE = path.relative(path.resolve(import.meta.dirname, ".."), process.argv[1]);

/** `make setup` puts the programs that Debian lacks here. */
const TOOLS = path.resolve(import.meta.dirname, "../../target/tools/bin");

/** The path of a program; undefined if it is not installed. */
export function findProgram(name) {
  const env = { ...process.env, PATH: `${process.env.PATH}:${TOOLS}:/usr/sbin` };
  try {
    return execFileSync("sh", ["-c", 'command -v "$1"', "sh", name], { encoding: "utf8", env }).trim();
  } catch {
    return undefined;
  }
}

function skip(name, listedAs, reason) {
  const list = process.env.NOT_RUN_FILE;
  if (list) appendFileSync(list, `${listedAs}: ${reason}\n`);
  return test(name, { skip: reason });
}

/** Declares a test that starts another program, or a list of them. */
export function testWith(programs, name, run) {
  const missing = [programs].flat().find((program) => findProgram(program) === undefined);
  if (missing === undefined) return test(name, run);
  return skip(name, `tests/${TEST_FILE} (${name})`, `${missing} is not installed`);
}

/** Skips all tests of the running file. Never returns, because the rest of the file must not run. */
export async function skipFile(reason) {
  await skip(TEST_FILE, `tests/${TEST_FILE}`, reason);
  // Without an exit code, Node reports a module that never finishes as a failure.
  process.exitCode ??= 0;
  await new Promise(() => {});
}
