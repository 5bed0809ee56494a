// `chatterbox up` runs the archiver.

import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

const team = await Team.start();
const { cluster, owner } = team;
const archive = new Archive(team);
const room = await owner.create("plans");
const ON = { CHATTERBOX_ARCHIVE_TO: archive.location, CHATTERBOX_BACKUP_RECIPIENTS: archive.key.recipient };

/** Returns the output of `up`. @type {(env: Record<string, string>) => Promise<string>} */
async function restart(env) {
  await cluster.ctl("down");
  cluster.env = env;
  return cluster.ctl("up");
}

const archiver = async () => (await cluster.state()).processes.find(({ name }) => name === "archiver");

test("up rejects invalid archive settings", async () => {
  await assert.rejects(restart({ ...ON, CHATTERBOX_BACKUP_RECIPIENTS: "" }), /backup keygen/);
  await assert.rejects(restart({ ...ON, CHATTERBOX_ARCHIVE_WINDOW: "soon" }), /soon/);
  await assert.rejects(restart({ ...ON, CHATTERBOX_ARCHIVE_BASE_EVERY: "20d" }), /window/);
});

test("the chat starts even if the archiver cannot, and status reports it", async () => {
  await restart({ ...ON, CHATTERBOX_ARCHIVE_TO: path.join(archive.key.identity, "below-a-file") });
  await owner.post(room, "without an archiver");
  await until("a warning", async () => (await cluster.ctl("status")).includes("chatterbox logs archiver"));
  assert.match(await cluster.ctl("logs", "archiver"), /cannot write to the archive directory/);
  await archive.broken(/no archiver is reporting/);
});

test("a killed archiver restarts, and down archives the last message", async () => {
  assert.match(await restart(ON), /archiving to/);
  await archive.archived();
  await cluster.kill("archiver");
  await archive.archived(await owner.post(room, "after the kill"));
  assert.equal((await archiver()).restarts, 1);
  await owner.post(room, "the last message");
  await cluster.ctl("down");
  const restored = await archive.restore();
  assert.deepEqual((await restored.owner.texts(room)).slice(-2), ["after the kill", "the last message"]);
});

test("archiving goes on without its variables, and ends with an empty one", async () => {
  await restart(ON);
  assert.match(await restart({}), /archiving to/);
  assert.match(await restart({ CHATTERBOX_ARCHIVE_TO: "" }), /Archiving to .* is now off/);
  assert.equal(await archiver(), undefined);
});

test("an archiver without a supervisor is adopted by up, and stopped by down without cluster.json", async () => {
  const killSupervisor = async () => {
    process.kill((await cluster.state()).supervisor, "SIGKILL");
    await until("no supervisor", async () =>
      JSON.stringify(await cluster.status()).includes("no supervisor"),
    );
  };
  await restart(ON);
  const { pid } = await until("the archiver", async () => (await archiver()).pid && archiver());
  await killSupervisor();
  assert.match(await cluster.ctl("up"), /Adopting 4 processes/);
  await until("the same archiver", async () => (await archiver()).pid === pid);
  await killSupervisor();
  await rm(path.join(cluster.data, "cluster.json"));
  assert.match(await cluster.ctl("down"), /Stopped 4 processes/);
});
