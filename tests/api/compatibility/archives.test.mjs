// The archives of old releases restore whole. `make test SUITE=versions` tests that of the previous release.
// src/record-archive.mjs adds one.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { PASSWORD } from "../../support/credentials.mjs";
import { Team } from "../../support/team.mjs";
import { ARCHIVES, contents } from "./src/archives.mjs";

for (const version of ["1.0.0"]) {
  test(`the archive of ${version} has every event and file`, async (t) => {
    const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-archive-"));
    t.after(() => rm(folder, { recursive: true }));
    execFileSync("tar", ["-xzf", path.join(ARCHIVES, `${version}.tar.gz`), "-C", folder]);
    const source = [path.join(folder, "archive"), "--identity", path.join(folder, "key.txt")];
    const prepare = ({ data, port }) => {
      const target = ["--data", data, "--port", String(port), "--replicas", "1"];
      return new Command(CHATTERBOX, ["restore", "--keep-access", ...source, ...target]).output();
    };
    const owner = (await Team.start({ t, owner: null, prepare })).visitor();
    assert.equal(await owner.signIn("Owner", PASSWORD), "signed_in");
    const recorded = JSON.parse(await readFile(path.join(folder, "contents.json"), "utf8"));
    assert.equal(Object.keys(recorded.files).length, 2);
    assert.deepEqual(await contents(owner), recorded);
  });
}
