// A backup and a restore continue after an interruption.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, rm, stat, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { Team } from "../../support/team.mjs";
import { upTo } from "../../support/waiting.mjs";

const team = await Team.start();
const slack = new SlackExport();
const hanna = slack.user("Hanna");
const general = slack.channel("general", [hanna]);
// Much more than the buffers of a connection hold.
for (const number of upTo(10_000)) slack.post(general, hanna, `${number} ${"-".repeat(3_500)}`);
await team.run("import", "slack", await slack.writeFolder(team.path("slack"))).output();
await team.owner.post({ id: 1 }, "", {
  files: [await team.owner.upload("file.bin", randomBytes(2_500_000))],
});

/** Returns the output of a backup whose replica is killed once `part` exists in it, and restarted after `meanwhile`. */
async function backUpAcrossCrash(part, meanwhile) {
  await team.owner.post({ id: 1 }, "needs a new snapshot");
  const target = team.path("backup");
  const backup = team.run("backup", target);
  await backup.holdWhen(async () => existsSync(`${target}.partial/${part}`));
  await team.cluster.halt(["r1"]);
  await meanwhile?.(backup);
  backup.resume();
  await team.cluster.revive();
  return backup.output();
}

test("continues a backup where it was when its replica was killed", async () => {
  assert.doesNotMatch(await backUpAcrossCrash("state.db.part"), /Starting again/);
  const log = await readFile(path.join(team.cluster.data, "logs", "r1.log"), "utf8");
  assert.equal(new Set(log.match(/(?<=sending a snapshot.*slot\W+)\w+/g)).size, 1);
  assert.equal(log.match(/sending a snapshot/g).length, 2);
});

test("starts a backup again if its replica has lost the snapshot", async () => {
  const lose = () => rm(path.join(team.cluster.data, "r1", "snapshot"), { recursive: true });
  assert.match(await backUpAcrossCrash("state.db.part", lose), /Starting again.*; verified/s);
});

test("waits for a replica that restarts before it has sent the files", async () => {
  // The replica is still down when the backup first connects to it for the files.
  const stayDown = (backup) => {
    backup.resume();
    return sleep(5_000);
  };
  assert.doesNotMatch(await backUpAcrossCrash("state.db", stayDown), /skipped/);
});

test("drops the files of an interrupted restore of another backup", async () => {
  const [backup, data] = [team.path("backup"), team.path("restored")];
  await team.run("backup", backup).output();
  await mkdir(path.join(data, "r1/.new/files/999999999"), { recursive: true });
  await new Command(CHATTERBOX, ["restore", backup, "--data", data, "--replicas", "1"]).output();
  assert.ok(!existsSync(path.join(data, "r1/files/999999999")));
});

test("keeps the whole chunks of an interrupted restore, and replaces a torn one", async () => {
  const [backup, data] = [team.path("backup"), team.path("restored")];
  await team.run("backup", backup).output();
  const staging = path.join(data, "r1", ".new");
  await cp(backup, staging, { recursive: true });
  const [sha256] = /^\w+(?= +state.db$)/m.exec(await readFile(path.join(backup, "SHA256SUMS"), "utf8"));
  await writeFile(path.join(staging, "source.sha256"), sha256);
  const entries = await readdir(path.join(backup, "files"), { recursive: true });
  const [torn, whole] = entries
    .filter((name) => /[0-9a-f]{64}$/.test(name))
    .map((name) => path.join("files", name));
  await truncate(path.join(staging, torn), 100);
  const { ino } = await stat(path.join(staging, whole));

  const restore = new Command(CHATTERBOX, ["restore", backup, "--data", data, "--replicas", "1"]);
  await restore.output();
  assert.match(
    (await restore.ended).stderr,
    /Verifying the backup.*preparing the state.*Copying the data to/s,
  );
  assert.equal((await stat(path.join(data, "r1", whole))).ino, ino);
  assert.deepEqual(await readFile(path.join(data, "r1", torn)), await readFile(path.join(backup, torn)));
});
