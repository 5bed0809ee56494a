// Tests that cannot run on this machine. They are marked as skipped, and listed in the file that the
// variable NOT_RUN_FILE names, so that a green run does not hide them.

import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";

/** The running test file, such as `messages/webhooks.test.mjs`. */
export const TEST_FILE = path.relative(path.resolve(import.meta.dirname, ".."), process.argv[1]);

/** The path of a program; undefined if it is not installed. */
export function findProgram(name) {
  try {
    return execFileSync("sh", ["-c", 'command -v "$1"', "sh", name], { encoding: "utf8" }).trim();
  } catch {
    return undefined;
  }
}

function skip(name, listedAs, reason) {
  const list = process.env.NOT_RUN_FILE;
  if (list) appendFileSync(list, `${listedAs}: ${reason}\n`);
  return test(name, { skip: reason });
}

/** Declares a test that starts another program. */
export function testWith(program, name, run) {
  if (findProgram(program) !== undefined) return test(name, run);
  return skip(name, `tests/browser/${TEST_FILE} (${name})`, `${program} is not installed`);
}

/** Skips all tests of the running file. Never returns, because the rest of the file must not run. */
export async function skipFile(reason) {
  await skip(TEST_FILE, `tests/browser/${TEST_FILE}`, reason);
  // Without an exit code, Node reports a module that never finishes as a failure.
  process.exitCode ??= 0;
  await new Promise(() => {});
}
