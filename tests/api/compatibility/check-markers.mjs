// Code that only serves the rolling upgrade from release X.Y has a comment that begins with `COMPAT(X.Y):`.
// This check fails once X.Y is no longer the previous release, so that the code gets deleted.
//
//   node tests/api/compatibility/check-markers.mjs     checks the repository in the current directory

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { readChangelog } from "./src/changelog.mjs";

const MENTION = /\bCOMPAT\b|\b[Cc]ompat ?\(\d/;
const MARKER = /\bCOMPAT\((\d+\.\d+)\): \S/;

/** @type {(line: string, previous: string) => string | undefined} */
function problemIn(line, previous) {
  // Text in backticks only talks about markers.
  const text = line.replaceAll(/`[^`]*`/g, "code");
  if (!MENTION.test(text)) return undefined;
  const version = MARKER.exec(text)?.[1];
  if (version === undefined) return `malformed marker; write "COMPAT(${previous}): what to delete"`;
  if (version === previous) return undefined;
  return `the previous release is ${previous}, so no rolling upgrade starts from ${version}; delete this code`;
}

const previous = readChangelog(readFileSync("CHANGELOG.md", "utf8")).previousRelease.replace(/\.\d+$/, "");
const grep = spawnSync("git", ["grep", "--untracked", "--no-color", "-Iinz", "compat"], {
  encoding: "utf8",
  maxBuffer: 2 ** 28,
});
// Status 1 means that nothing matches.
if (grep.status !== 0 && grep.status !== 1) throw new Error(`git grep failed: ${grep.error ?? grep.stderr}`);
for (const [, file, number, line] of grep.stdout.matchAll(/^(.*)\0(\d+)\0(.*)$/gm)) {
  const problem = problemIn(line, previous);
  if (problem === undefined) continue;
  console.log(`${file}:${number}: ${problem}`);
  process.exitCode = 1;
}
