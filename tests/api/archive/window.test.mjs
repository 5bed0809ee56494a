// What was deleted a window ago is gone from the archive, and everything else can still be restored.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { DAY_MS } from "../../support/moved-clock.mjs";
import { Team } from "../../support/team.mjs";
import { eventually } from "../../support/waiting.mjs";
import { Archive, startBucket } from "./archive.mjs";
import { newKey } from "./objects.mjs";

const bucket = await startBucket();
const WINDOW = ["--shorten-window", "4s"];

/** @type {(archive: Archive) => Promise<string[]>} */
const timelines = async (archive) => [...new Set((await archive.names()).map((name) => name.split("/")[0]))];

/** The markers in all decrypted objects. @type {(archive: Archive) => Promise<string[]>} */
async function markers(archive) {
  const objects = await Promise.all((await archive.names()).map((name) => archive.decrypt(name)));
  return [
    ...new Set(
      Buffer.concat(objects)
        .toString("latin1")
        .match(/secret-(text|name|content)/g),
    ),
  ].sort();
}

for (const [place, options] of Object.entries({ directory: {}, bucket: { bucket } })) {
  test(`a deleted message and its file leave an idle team's ${place}`, async (t) => {
    const team = await Team.start({ t });
    const [archive, { owner }] = [new Archive(team, options), team];
    const room = await owner.create("plans");
    const content = randomBytes(1_100_000);
    const kept = await owner.upload("kept.bin", content);
    await owner.post(room, "kept", { files: [kept] });
    archive.start();
    await archive.archived();
    const chunks = async () => (await archive.names()).filter((name) => name.includes("/files/"));
    const keptChunks = await chunks();
    const files = [await owner.upload("secret-name", Buffer.from("secret-content"))];
    const { seq } = await owner.post(room, "secret-text", { files });
    await archive.stop();
    assert.deepEqual(await markers(archive), ["secret-content", "secret-name", "secret-text"]);

    archive.start(...WINDOW);
    await owner.request({ t: "delete", room: room.id, seq });
    await eventually(async () => assert.deepEqual(await chunks(), keptChunks), 15_000);
    await archive.stop();
    assert.deepEqual(await markers(archive), []);
    const restored = await archive.restore();
    assert.deepEqual(await restored.owner.texts(room), ["kept"]);
    assert.ok(content.equals(await restored.owner.bytes(`/files/${kept}`)));
  });
}

test("a monthly base backup and its file outlast the window, until they are turned off", async (t) => {
  const team = await Team.start({ t });
  const [archive, { owner }] = [new Archive(team), team];
  const room = await owner.create("plans");
  const file = await owner.upload("secret-name", Buffer.from("secret-content"));
  const { seq } = await owner.post(room, "secret-text", { files: [file] });
  archive.start("--window", "2s", "--keep-monthly", "2");
  await archive.healthy();
  await owner.request({ t: "delete", room: room.id, seq });
  const [, time] = await eventually(async () => {
    const listed = await archive.run("archive", "list", archive.location).output();
    return (
      listed.match(/Restorable: slot \d+ \((.*)\), a monthly base backup\n +Restorable/) ?? assert.fail()
    );
  });
  await archive.stop();
  const restored = await archive.restore("--to-time", time, "--keep-access");
  assert.deepEqual(await restored.owner.texts(room), ["secret-text"]);
  assert.equal(`${await restored.owner.bytes(`/files/${file}`)}`, "secret-content");
  await archive.run("archive", "check", archive.location).output();

  archive.start("--keep-monthly", "0");
  await eventually(async () => assert.deepEqual(await markers(archive), []));
});

test("a new key gets its own copy of everything, and the old timeline expires", async (t) => {
  const team = await Team.start({ t });
  const archive = new Archive(team, { bucket });
  const file = await team.owner.upload("plan.txt", Buffer.from("content"));
  archive.start();
  await archive.archived();
  await archive.stop();
  const [old] = await timelines(archive);
  archive.key = newKey(team.path("key.txt"));
  archive.start(...WINDOW);
  await eventually(async () => assert.ok(!(await timelines(archive)).includes(old)));
  await archive.stop();
  assert.equal(`${await (await archive.restore()).owner.bytes(`/files/${file}`)}`, "content");
});

test("a new cluster at the same address spares the old timeline, and a restored one replaces it", async (t) => {
  const team = await Team.start({ t });
  const [archive, { cluster }] = [new Archive(team), team];
  const size = ["--replicas", "1", "--port", String(cluster.port)];
  archive.start(...WINDOW);
  await archive.archived();
  await archive.archived(await team.owner.post(await team.owner.create("plans"), "hello"));
  const [original] = await timelines(archive);

  await cluster.ctl("down");
  for (const name of ["r1", "membership", "logs", "cluster.json"])
    await rm(path.join(cluster.data, name), { recursive: true });
  await cluster.ctl("up", ...size);
  await archive.archived();
  const firstBase = (await archive.names()).find((name) => !name.startsWith(original));
  await eventually(async () => assert.ok(!(await archive.names()).includes(firstBase)));

  const source = [archive.location, "--identity", archive.key.identity, "--timeline", original];
  await cluster.ctl("restore", ...source, "--yes");
  await eventually(async () => assert.ok(!(await timelines(archive)).includes(original)));
  await archive.stop();
  assert.equal((await timelines(archive)).length, 2);
});

test("a forgotten or shorter setting keeps the window, also after a restore", async (t) => {
  const team = await Team.start({ t });
  const archive = new Archive(team);
  const window = async (cluster) => (await cluster.status()).backups.archive?.window_ms / DAY_MS;
  const bases = async () => (await archive.names()).filter((name) => name.includes("/base/"));
  archive.start("--window", "90d");
  await eventually(async () => assert.equal(await window(team.cluster), 90));
  await archive.archived(await team.owner.post(await team.owner.create("plans"), "hello"));
  await archive.stop();
  const [first] = await bases();

  archive.start("--window", "2s", "--base-every", "1s");
  await eventually(async () => assert.ok((await bases()).length >= 5));
  assert.match((await archive.stop()).stderr, /the window stays at .* --shorten-window/);
  assert.equal((await bases())[0], first);

  // A test copy that shares the location, even if the original is down for longer than its window.
  const { cluster: copy } = await archive.restore();
  assert.equal(await window(copy), 90);
  archive.start("--shorten-window", "2s");
  await eventually(async () => assert.ok(!(await bases()).includes(first)));
  await archive.stop();
  const [original, { cluster_id: id }] = [await archive.names(), await copy.status()];
  const run = ["archive", "run", "--to", archive.location, "--recipient", archive.key.recipient];
  const archiver = archive.run(...run, "--data", copy.data, "--work", team.path(), "--shorten-window", "2s");
  const own = await eventually(
    async () => (await bases()).find((name) => name.startsWith(id)) ?? assert.fail(),
  );
  await eventually(async () => assert.ok(!(await bases()).includes(own)));
  await archiver.kill("SIGTERM");
  assert.deepEqual(
    (await archive.names()).filter((name) => !name.startsWith(id)),
    original,
  );
});
