// The archiver keeps up through failures of the replicas, of its storage and of itself.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Team } from "../../support/team.mjs";
import { eventually, until, upTo } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";
import { lastSlot } from "./objects.mjs";

/** @type {(t: import("node:test").TestContext, options?: object) => Promise<Record<string, any>>} */
async function start(t, options) {
  const team = await Team.start({ t, clients: { retries: true }, ...options });
  const archive = new Archive(team);
  const room = await team.owner.create("plans");
  archive.start();
  await archive.archived();
  return { team, archive, room, owner: team.owner, cluster: team.cluster };
}

/** @type {(archive: Archive, part: string) => Promise<string[]>} */
const named = async (archive, part) => (await archive.names()).filter((name) => name.includes(part));

test("messages and files arrive within 5 s while membership and any one replica hang", async (t) => {
  const { archive, room, owner, cluster } = await start(t, { replicas: 3 });
  const files = new Map();
  await cluster.pause("membership");
  for (const replica of cluster.replicas) {
    const content = randomBytes(1_100_000);
    const file = await owner.upload("plan.bin", content);
    files.set(file, content);
    await cluster.pause(replica);
    const message = await owner.post(room, replica, { files: [file] });
    const acknowledged = Date.now();
    await until("the message", async () => lastSlot(await archive.names()) >= message.slot);
    const delay = Date.now() - acknowledged;
    t.diagnostic(`archived after ${delay} ms without ${replica}`);
    await cluster.resume(replica);
    assert.ok(delay < 5_000);
  }
  await cluster.resume("membership");
  await archive.stop("SIGKILL");
  const restored = await archive.restore();
  assert.deepEqual(await restored.owner.texts(room), cluster.replicas);
  for (const [file, content] of files)
    assert.ok(content.equals(await restored.owner.bytes(`/files/${file}`)));
  assert.equal((await named(archive, "/base/")).length, 1);
});

test("the archiver follows a voter that joined after its start", async (t) => {
  const { archive, room, owner, cluster } = await start(t);
  await cluster.addStandby();
  const standby = await until("the standby", async () =>
    (await cluster.status()).replicas.find(({ name }) => /^r\d{4}/.test(name)),
  );
  await eventually(() => cluster.node("replace", "r1", standby.name), 20_000);
  await owner.post(room, "replaced");
  for (const name of ["membership", "r1"]) await cluster.pause(name);
  const { slot } = await owner.post(room, "alone");
  await eventually(async () => assert.ok(lastSlot(await archive.names()) >= slot), 5_000);
  for (const name of ["membership", "r1"]) await cluster.resume(name);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["replaced", "alone"]);
  assert.equal((await named(archive, "/base/")).length, 1);
});

test("a restart fills a hole in the log, and SIGTERM archives the last message", async (t) => {
  const { archive, room, owner } = await start(t);
  for (const text of ["one", "two"]) await archive.archived(await owner.post(room, text));
  await archive.stop("SIGKILL");
  await rm(path.join(archive.folder, (await named(archive, "/log/")).at(-2)));
  const missed = await owner.post(room, "three");
  archive.start();
  await archive.archived(missed);
  await owner.post(room, "four");
  assert.equal((await archive.stop()).status, 0);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["one", "two", "three", "four"]);
  assert.equal((await named(archive, "/base/")).length, 1);
});

test("deleted and lost files do not block the archive", async (t) => {
  const { archive, room, owner, cluster } = await start(t, { deepCheck: false });
  await archive.stop();
  const deleted = await owner.upload("deleted.bin", randomBytes(100));
  const lost = await owner.upload("lost.bin", randomBytes(100));
  const { seq } = await owner.post(room, "mistake", { files: [deleted] });
  await owner.request({ t: "delete", room: room.id, seq });
  await rm(path.join(cluster.data, "r1", "files"), { recursive: true });
  archive.start();
  await archive.archived(await owner.post(room, "later"));
  assert.match(`${await named(archive, `/${deleted}-`)}`, /-deleted-/);
  assert.match(`${await named(archive, `/${lost}-`)}`, /-lost-/);
});

test("a restore drops a file that was deleted before it was archived, instead of reporting it as lost", async (t) => {
  const { archive, room, owner, cluster } = await start(t);
  await archive.stop();
  const file = await owner.upload("deleted.bin", randomBytes(100));
  const { seq, slot } = await owner.post(room, "mistake", { files: [file] });
  await owner.request({ t: "delete", room: room.id, seq });
  await until("the deletion", () => !existsSync(path.join(cluster.data, "r1", "files", String(file))));
  archive.start();
  await archive.archived(await owner.post(room, "later"));
  const restored = await archive.restore("--to-slot", String(slot));
  assert.deepEqual(await restored.owner.texts(room), ["mistake"]);
  assert.match(`${await named(archive, `/${file}-`)}`, /-deleted-/);
  assert.equal((await restored.owner.send("GET", `/files/${file}`)).status, 404);
  await restored.cluster.ctl("verify", "--deep");
  await restored.owner.request({ t: "delete", room: room.id, seq });
});

test("a storage outage that outlasts the replicas' logs ends with a new base backup", async (t) => {
  const { archive, room, owner } = await start(t, { env: { CHATTERBOX_REPLICA_KEEP_LOG_MIB: "1" } });
  await rename(archive.folder, `${archive.folder}.away`);
  await writeFile(archive.folder, "");
  const filler = await owner.create("filler");
  for (const _ of upTo(100)) await Promise.all(upTo(8).map(() => owner.post(filler, "x".repeat(16_000))));
  const missed = await owner.post(room, "during");
  await sleep(5_000);
  archive.archiver.child.kill("SIGSTOP");
  await rm(archive.folder);
  await rename(`${archive.folder}.away`, archive.folder);
  archive.archiver.resume();
  await archive.archived(missed);
  await owner.post(room, "after");
  assert.match((await archive.stop()).stderr, /will retry.*continues from a new base backup/s);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["during", "after"]);
});

test("bad settings fail at once", async (t) => {
  const archive = new Archive(await Team.start({ t, owner: null }));
  const run = (...options) =>
    archive.run("archive", "run", "--data", archive.team.cluster.data, ...options).error();
  const key = ["--recipient", archive.key.recipient];
  assert.match(await archive.start("--window", "14").error(), /such as 12h or 14d/);
  assert.match(await archive.start("--window", "6m").error(), /`6m`.*minutes or months/);
  assert.match(await archive.start("--base-every", "14d").error(), /shorter than the window/);
  assert.match(await run("--to", archive.folder), /always encrypted/);
  assert.match(await run(...key, "--to", "file:///archive"), /a directory or s3:/);
  assert.match(await run(...key, "--to", archive.key.identity), /cannot write to the archive directory/);
  assert.match(await run(...key, "--to", archive.folder, "--work", archive.folder), /outside the archive/);
});
