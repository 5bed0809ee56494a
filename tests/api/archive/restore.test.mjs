// Restores to a chosen point, as docs/operate/restore.md describes it.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rename } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { SlackExport } from "../../support/exports/slack.mjs";
import { runImport } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";
import { newKey } from "./objects.mjs";

const team = await Team.start();
const { owner } = team;
const archive = new Archive(team);
const source = [archive.location, "--identity", archive.key.identity];
const dryRun = (...options) => archive.run("restore", ...source, "--dry-run", ...options);
archive.start();
await archive.archived();
const room = await owner.create("notes");
const posted = [];
for (const text of ["one", "two", "three"]) {
  posted.push(await owner.post(room, text));
  await archive.archived(posted.at(-1));
}

test("undoes a wrong retention policy, with the files that it deleted", async () => {
  const slack = new SlackExport();
  const [ada, content] = [slack.user("Ada"), randomBytes(2_500_000)];
  slack.post(slack.channel("contracts", [ada]), ada, "Signed", { files: [slack.upload("a.bin", content)] });
  await runImport(team, slack);
  const contracts = await owner.room("contracts");
  const [{ files }] = await owner.messages(contracts);
  await archive.archived(await owner.post(room, "before"));
  await owner.ok("PUT", `/rooms/${contracts.id}/retention`, { days: 1 });
  await until("the deletion", async () => (await owner.texts(contracts)).length === 0);
  assert.equal((await owner.send("GET", `/files/${files[0].id}`)).status, 404);
  await owner.post(room, "after", { files: [await owner.upload("new.txt", Buffer.from("new"))] });
  await archive.archived(await owner.post(room, "last"));

  const listed = await archive.run("archive", "list", ...source, "--audit").output();
  const [, id] = /^(\d+) +\S+Z +Owner +retention_changed +contracts, 1$/m.exec(listed) ?? assert.fail(listed);
  assert.equal(id, (await team.lastAudit("retention_changed")).id);
  const [work, data] = [team.path("work"), team.path("data")];
  const report = await dryRun("--before-audit", id, "--work", work, "--data", data).output();
  assert.match(report, /retention_changed.*the last \d.*messages: 2\n {2}files: 1\n {2}audit entries: 1\n/s);
  assert.deepEqual([await readdir(work), existsSync(data)], [[], false]);
  assert.match(await dryRun("--before-audit", String(Number(id) + 500)).error(), /has no entry/);

  const restored = (await archive.restore("--before-audit", id)).owner;
  assert.deepEqual(await restored.texts(contracts), ["Signed"]);
  assert.ok(content.equals(await restored.bytes(`/files/${files[0].id}`)));
  assert.equal((await restored.texts(room)).at(-1), "before");
  assert.deepEqual((await restored.ok("GET", "/audit?action=retention_changed")).entries, []);
});

test("restores to a time in any zone, to a slot and to the latest point", async () => {
  const { ts } = (await owner.messages(room))[1];
  const inIndia = (ms) => new Date(ms + 5.5 * 3_600_000).toISOString().replace("Z", "+05:30");
  for (const [options, expected] of [
    [
      ["--to-time", inIndia(ts)],
      ["one", "two"],
    ],
    [["--to-time", inIndia(ts - 1)], ["one"]],
    [
      ["--to-slot", String(posted[1].slot)],
      ["one", "two"],
    ],
    [[], await owner.texts(room)],
  ])
    assert.deepEqual(await (await archive.restore(...options)).owner.texts(room), expected);
});

test("explains a target or a key that it cannot use", async () => {
  assert.match((await dryRun("--to-time", "2026-12-20T14:30:00").ended).stderr, /UTC offset/);
  assert.match((await dryRun("--to-slot", "1", "--before-audit", "1").ended).stderr, /cannot be used with/);
  assert.match(await dryRun("--work", archive.location).error(), /--work must be outside the archive/);
  for (const [options, expected] of [
    [["--to-time", "2001-01-01T00:00Z"], /outside the archive's window/],
    [["--before-audit", "0"], /outside the archive's window/],
    [["--to-time", "2201-01-01T00:00Z"], /after the end/],
    [["--to-slot", "18446744073709551615"], /after the end/],
  ]) {
    const error = await dryRun(...options).error();
    assert.match(error, expected);
    await dryRun(.../--to-slot \d+/.exec(error)[0].split(" ")).output();
  }
  const fails = (...args) => archive.run("restore", ...args, "--dry-run").error();
  assert.match(await fails(archive.location), /--identity/);
  assert.match(await fails(archive.location, "--identity", newKey(team.path()).identity), /different key/);
  assert.match(await fails(team.path()), /contains no backup, and no archive/);
});

test("records a test restore, but not a check without the key", async () => {
  const tested = async () => (await team.cluster.status()).backups.restore_tested_ms;
  assert.match(await team.run("archive", "check", archive.location).output(), /All \d+ objects match/);
  assert.ok(!(await tested()));
  assert.match(await team.run("archive", "check", ...source).output(), /Restored and started/);
  await until("the record", tested);
});

test("never chooses between clusters, and exceeds all their restore generations", async () => {
  const { cluster } = await archive.restore("--to-slot", String(posted[0].slot));
  const [old, drill] = [(await team.cluster.status()).cluster_id, (await cluster.status()).cluster_id];
  const target = ["--to", archive.location, "--recipient", archive.key.recipient];
  const archiver = archive.run("archive", "run", ...target, "--data", cluster.data, "--work", team.path());
  const base = await until("the second cluster's base backup", async () =>
    (await archive.names()).find((name) => name.startsWith(drill) && name.includes("/base/")),
  );
  await archiver.kill();
  // As if the clock had been far ahead during that restore.
  const file = path.join(archive.folder, base);
  await rename(file, file.replace(/\d+(?=-\w+\.age$)/, "9000000000"));

  const error = await dryRun().error();
  for (const id of [old, drill]) assert.ok(error.includes(`--timeline ${id}`), error);
  assert.match(await dryRun("--timeline", "x").error(), /has no timeline x/);
  const restored = await archive.restore("--timeline", old, "--keep-access");
  assert.match(restored.output, /restore generation 9000000001,/);
  assert.deepEqual(await restored.owner.texts(room), await owner.texts(room));
});

test("names an invalid FAILPOINTS instead of panicking", async () => {
  const [original] = (await team.cluster.status()).cluster_id.split("-");
  archive.env = { FAILPOINTS: "step=nonsense" };
  assert.match(
    await dryRun("--timeline", original).error(),
    /FAILPOINTS has the invalid entry 'step=nonsense'/,
  );
});
