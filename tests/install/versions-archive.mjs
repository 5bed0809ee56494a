// A step of `make test SUITE=versions`: an archive follows a cluster through a rolling upgrade. The old version
// begins the archive.
//
//   node tests/install/versions-archive.mjs OLD_BINARY

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { copyFile, rename, stat } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Archive } from "../api/archive/archive.mjs";
import { CHATTERBOX } from "../support/cluster.mjs";
import { newCid } from "../support/credentials.mjs";
import { Team } from "../support/team.mjs";
import { eventually, until } from "../support/waiting.mjs";

/** @typedef {import("../support/cluster.mjs").Cluster} Cluster */

const OLD = process.argv[2];

/** Running processes keep their version. @type {(cluster: Cluster, binary: string) => Promise<void>} */
async function install(cluster, binary) {
  cluster.program = path.join(cluster.data, "chatterbox");
  await copyFile(binary, `${cluster.program}.new`);
  await rename(`${cluster.program}.new`, cluster.program);
}

/** Has the supervisor restart a process with the installed binary. @type {(cluster: Cluster, name: string) => Promise<void>} */
async function upgrade(cluster, name) {
  const pid = async () => (await cluster.state()).processes.find((one) => one.name === name).pid;
  process.kill(await pid(), "SIGTERM");
  await eventually(async () => {
    assert.equal((await stat(`/proc/${await pid()}/exe`)).ino, (await stat(cluster.program)).ino);
    const { replicas } = await cluster.status();
    assert.deepEqual(replicas.map(({ role }) => role).sort(), ["follower", "follower", "leader"]);
  });
}

test("an archive that spans a rolling upgrade has every message and file", async (t) => {
  const team = await Team.start({ t, replicas: 3, prepare: (cluster) => install(cluster, OLD) });
  const { cluster, owner } = team;
  const room = await owner.create("plans");
  const sent = [];
  const post = async () => {
    const [text, cid, content] = [`message ${sent.length}`, newCid(), randomBytes(20_000)];
    const file = await eventually(() => owner.upload("plan.bin", content));
    const { slot } = await eventually(() => owner.post(room, text, { cid, files: [file] }));
    sent.push({ text, file, content, slot });
  };
  /** @type {(step: Promise<unknown>) => Promise<void>} */
  const postDuring = async (step) => {
    const done = step.then(() => sleep(1_000, true));
    while (!(await Promise.race([done, sleep(50, false)]))) await post();
    await archive.archived(sent.at(-1));
  };

  const startArchiver = () => archive.start().ended.then(({ stdout, stderr }) => console.log(stdout, stderr));
  const checkRestore = async () => {
    // A second base backup would hide a gap.
    assert.match(await archive.run("archive", "check", archive.location).output(), /Base backups: 1$/m);
    const restored = await archive.restore();
    assert.deepEqual(
      await restored.owner.texts(room),
      sent.map(({ text }) => text),
    );
    for (const { file, content } of sent)
      assert.ok(content.equals(await restored.owner.bytes(`/files/${file}`)));
    await restored.cluster.ctl("down");
    t.diagnostic(`restored ${sent.length} messages with their files`);
  };

  await post();
  const archive = new Archive(team);
  archive.program = OLD;
  startArchiver();
  await postDuring(archive.archived());
  await archive.stop();
  archive.program = CHATTERBOX;
  await checkRestore();
  startArchiver();
  await postDuring(archive.archived());
  await install(cluster, CHATTERBOX);
  for (const name of [...(await cluster.followers()), await cluster.leader(), "gateway-1", "membership"])
    await postDuring(upgrade(cluster, name));
  await until(
    "the archive's status",
    async () => (await owner.ok("GET", "/admin/overview")).archive?.newest_ms,
  );
  await archive.stop("SIGKILL");
  await checkRestore();
});
