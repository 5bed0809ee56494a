// A backup and a restore continue after an interruption.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { cp, readdir, readFile, stat, truncate } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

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

test("continues a backup where it was when its replica was killed", async () => {
  const target = team.path("backup");
  const backup = team.run("backup", target);
  const received = () =>
    stat(`${target}.partial/state.db.part`).then(
      ({ size }) => size > 0,
      () => false,
    );
  await backup.holdWhen(received);
  await team.cluster.halt(["r1"]);
  await team.cluster.revive();
  backup.resume();
  assert.match(await backup.output(), /; verified/);
  assert.match(
    await readFile(path.join(team.cluster.data, "logs", "r1.log"), "utf8"),
    /sending a snapshot.*offset\W+[1-9]/,
  );
});

test("keeps the whole chunks of an interrupted restore, and replaces a torn one", async () => {
  const [backup, data] = [team.path("backup"), team.path("restored")];
  await team.run("backup", backup).output();
  const staging = path.join(data, "r1", ".new");
  await cp(backup, staging, { recursive: true });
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
