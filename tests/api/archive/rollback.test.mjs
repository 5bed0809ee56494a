// A cluster whose disks return to an earlier state, as after the rollback of a virtual machine.

import assert from "node:assert/strict";
import { cp, rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until, upTo } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

/** Archives messages that `rollBack` abandons. @type {(t: import("node:test").TestContext) => Promise<Record<string, any>>} */
async function start(t) {
  const team = await Team.start({ t, clients: { retries: true } });
  const [archive, { owner, cluster }] = [new Archive(team), team];
  const [disk, snapshot] = [path.join(cluster.data, "r1"), team.path("snapshot")];
  const room = await owner.create("plans");
  archive.start();
  await archive.healthy(await owner.post(room, "common"));
  await cluster.ctl("down");
  await cp(disk, snapshot, { recursive: true });
  await cluster.ctl("up");
  for (const _ of upTo(20)) await owner.post(room, "abandoned");
  const last = await owner.post(room, "abandoned");
  await archive.healthy(last);
  const rollBack = async () => {
    await cluster.ctl("down");
    await rm(disk, { recursive: true });
    await cp(snapshot, disk, { recursive: true });
    await cluster.ctl("up");
    return Object.assign(owner.copy(), { id: owner.id });
  };
  return { team, archive, room, last, rollBack };
}

/** @type {(archive: Archive) => Promise<unknown>} */
const newTimeline = (archive) =>
  until("a new timeline", async () => (await archive.names()).some((name) => name.includes(".1/base/")));

test("a running archiver starts a new timeline, and the abandoned one can still be restored", async (t) => {
  const { archive, room, rollBack } = await start(t);
  const [abandoned] = (await archive.names())[0].split("/");
  const owner = await rollBack();
  await owner.post(room, "real");
  await newTimeline(archive);
  assert.match((await archive.stop()).stderr, /were rolled back/);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["common", "real"]);
  assert.equal(
    (await (await archive.restore("--timeline", abandoned, "--keep-access")).owner.texts(room)).at(-1),
    "abandoned",
  );
});

test("a check fails, and a later archiver notices although the cluster has passed the archive", async (t) => {
  const { team, archive, room, last, rollBack } = await start(t);
  await archive.stop();
  const owner = await rollBack();
  const check = () => team.run("archive", "check", archive.location, "--identity", archive.key.identity);
  assert.match(await check().error(), /is from another history/);
  while ((await owner.post(room, "real")).slot < last.slot + 5);
  assert.match(await check().error(), /is from another history/);
  assert.equal((await team.cluster.status()).backups.restore_tested_ms, null);

  archive.start();
  await newTimeline(archive);
  await archive.healthy(await owner.post(room, "last"));
  assert.deepEqual(await (await archive.restore()).owner.texts(room), await owner.texts(room));
  await check().output();
});
