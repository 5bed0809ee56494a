// The archiver notices when its storage loses something, reports it, and repairs it.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

/** Archives a message with a file. @type {(t: import("node:test").TestContext) => Promise<Record<string, any>>} */
async function start(t) {
  const team = await Team.start({ t });
  const [archive, { owner }] = [new Archive(team), team];
  const room = await owner.create("plans");
  archive.start();
  await archive.healthy();
  const file = await owner.upload("plan.txt", Buffer.from("content"));
  await archive.archived(await owner.post(room, "one", { files: [file] }));
  return { archive, owner, room, file };
}

for (const [lost, part, cause] of [
  ["a segment", "/log/", /has a gap after slot \d+/],
  ["a file", "/files/", /a part of file \d+ is missing/],
  ["the base backup", "/base/", /base backup has disappeared/],
])
  test(`${lost} that disappears is replaced without a restart`, async (t) => {
    const { archive, owner, room, file } = await start(t);
    const matching = async () => (await archive.names()).filter((name) => name.includes(part));
    const victim = (await matching()).at(-1);
    await rm(path.join(archive.folder, victim));
    const last = await owner.post(room, "two");
    await archive.archived(last);
    const removed = Date.now();
    await until("a check", async () => (await archive.healthy(last)).verified_ms > removed);
    assert.match((await archive.stop()).stderr, new RegExp(`${cause.source}.*complete again`, "s"));
    const restored = await archive.restore();
    assert.deepEqual(await restored.owner.texts(room), ["one", "two"]);
    assert.equal(`${await restored.owner.bytes(`/files/${file}`)}`, "content");
  });

test("a file that disappears while the archiver is stopped is copied again", async (t) => {
  const { archive, file } = await start(t);
  await archive.stop();
  const chunk = async () => (await archive.names()).find((name) => name.includes(`/${file}-0-`));
  await rm(path.join(archive.folder, await chunk()));
  archive.start();
  await until("the file", chunk);
  assert.equal(`${await (await archive.restore()).owner.bytes(`/files/${file}`)}`, "content");
});

test("an unmounted disk is an outage, even for a restarted archiver", async (t) => {
  const { archive, owner, room } = await start(t);
  const disk = `${archive.folder}.unmounted`;
  await rename(archive.folder, disk);
  await owner.post(room, "two");
  await archive.broken(/has disappeared: mount its disk/);
  assert.ok(!existsSync(archive.folder));

  // A real mount point stays behind as an empty directory.
  await mkdir(archive.folder);
  await archive.broken(/no longer contains the archive/);
  await archive.stop("SIGKILL");
  archive.start();
  await until("the new archiver", async () => !(await archive.team.cluster.status()).backups.archive.problem);
  await archive.broken(/no longer contains the archive/);
  assert.deepEqual(await readdir(archive.folder), []);

  await rename(disk, archive.folder);
  await archive.healthy(await owner.post(room, "three"));
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["one", "two", "three"]);
  assert.equal((await archive.names()).filter((name) => name.includes("/base/")).length, 1);

  await rename(archive.folder, disk);
  await mkdir(archive.folder);
  await archive.team.run("archive", "off").output();
  await archive.archived(await owner.post(room, "on a new disk"));
});

test("a check and an export fail while the cluster has lost a file", async (t) => {
  const own = await Team.start({ t, replicas: 1 });
  const [lacking, room] = [new Archive(own), await own.owner.create("plans")];
  const file = await own.owner.upload("plan.txt", Buffer.from("content"));
  await own.owner.post(room, "", { files: [file] });
  await rm(path.join(own.cluster.data, "r1/files", file), { recursive: true });
  lacking.start();
  await lacking.archived();
  const check = lacking.run("archive", "check", lacking.location);
  await check.error();
  assert.match((await check.ended).stderr, new RegExp(`lost file ${file} `));
  assert.match(await own.run("export", own.path()).error(), /incomplete.*plan\.txt/s);
});
