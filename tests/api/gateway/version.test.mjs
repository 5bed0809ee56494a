// Operators and admins see the same version and commit everywhere. Visitors and members do not see the commit.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Team } from "../../support/team.mjs";

const SERVICES = ["replica", "gateway", "membership"];

/** @type {(cluster: { port: number }, service: string) => string} */
const metricsAddress = ({ port }, service) => `127.0.0.1:${port + 14 + SERVICES.indexOf(service)}`;

const team = await Team.start({
  env: (cluster) =>
    Object.fromEntries(
      SERVICES.map((name) => [`CHATTERBOX_${name.toUpperCase()}_METRICS`, metricsAddress(cluster, name)]),
    ),
});
const { version, commit } = await team.owner.ok("GET", "/admin/overview");

/** @type {(argv0: string, ...args: string[]) => string} */
const run = (argv0, ...args) => execFileSync(CHATTERBOX, args, { argv0, encoding: "utf8" });

test("--version adds the commit under every name, and -V keeps the released format", () => {
  assert.match(commit, /^[0-9a-f]{7,12}$/);
  const build = CHATTERBOX.endsWith("/debug/chatterbox") ? ", quick build" : "";
  for (const name of ["chatterbox", "chatterctl", ...SERVICES]) {
    assert.equal(run(name, "--version"), `${name} ${version} (commit ${commit})${build}\n`);
    assert.equal(run(name, "-V"), `${name} ${version}\n`);
  }
  for (const name of SERVICES) assert.equal(run("chatterbox", name, "--version"), run(name, "--version"));
});

test("every service has the build_info metric", async () => {
  for (const name of SERVICES) {
    const response = await fetch(`http://${metricsAddress(team.cluster, name)}/metrics`);
    const sample = `chatterbox_${name}_build_info{version="${version}",commit="${commit}"} 1\n`;
    assert.ok((await response.text()).includes(sample), sample);
  }
});

test("hides the commit from visitors and members", async () => {
  for (const route of ["admin/overview", "cluster", "settings", "openapi.json"]) {
    const response = await fetch(`${team.cluster.url}/api/v1/${route}`);
    assert.notEqual(response.status, 404, route);
    assert.ok(!`${[...response.headers]}${await response.text()}`.includes(commit), route);
  }
  const member = await team.signUp();
  await assert.rejects(member.ok("GET", "/admin/overview"), /forbidden/);
});
