// The samples are in backticks, so that the check does not take them for markers of this repository.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

/** Checks a repository that has these changelog headings and one comment. Returns the error, if any. */
function check(headings, comment) {
  const cwd = mkdtempSync(path.join(tmpdir(), "chatterbox-markers-"));
  try {
    execFileSync("git", ["init", "--quiet"], { cwd });
    const sections = headings.map((heading) => `## ${heading}\n\n### Sign-in\n\n`);
    writeFileSync(path.join(cwd, "CHANGELOG.md"), `# Changelog\n\n${sections.join("")}`);
    writeFileSync(path.join(cwd, "main.rs"), `fn main() {\n    // ${comment}\n}\n`);
    const script = path.join(import.meta.dirname, "check-markers.mjs");
    const { status, stdout, stderr } = spawnSync(process.execPath, [script], { cwd, encoding: "utf8" });
    return status === 0 ? undefined : stdout + stderr;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const DEVELOPING = ["Unreleased", "1.1.0", "1.0.0"];
const marker = (version) => `COMPAT(${version}): delete this arm.`;

test("accepts a marker of the previous release until work starts after the next one", () => {
  assert.equal(check(DEVELOPING, marker("1.1")), undefined);
  assert.equal(check(["1.2.0", "1.1.0"], marker("1.1")), undefined);
  assert.equal(check(["Unreleased", "1.1.1", "1.1.0"], marker("1.1")), undefined);
  assert.match(
    check(["Unreleased", "1.2.0", "1.1.0"], marker("1.1")),
    /^main\.rs:2: .* is 1\.2, .* from 1\.1/,
  );
});

test("rejects a marker of any other version", () => {
  for (const version of ["1.0", "1.2", "1.10", "0.1"])
    assert.match(check(DEVELOPING, marker(version)), /previous release is 1\.1/, version);
});

test("rejects a malformed marker", () => {
  const rests = [": why", "(1.1) why", "(1.1):", "(1.1.0): why", "(v1.1): why", " (1.1): why", "(X.Y): why"];
  for (const comment of [...rests.map((rest) => `COMPAT${rest}`), `compat(1.1): why`])
    assert.match(check(DEVELOPING, comment), /^main\.rs:2: malformed/, comment);
});

test("ignores a quoted marker and other words", () => {
  for (const comment of ["See `COMPAT(X.Y):`.", "S3_COMPATIBLE, stream.compat()", "nothing"])
    assert.equal(check(DEVELOPING, comment), undefined, comment);
});

test("fails if the changelog names no previous release", () => {
  assert.match(check(["Unreleased"], "nothing"), /second section of CHANGELOG\.md/);
});
