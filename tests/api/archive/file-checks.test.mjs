// A replica compares its files with its state: at each start, and daily.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until, upTo } from "../../support/waiting.mjs";
import { startBucket } from "./archive.mjs";

const DAY_MS = 24 * 3_600_000;
const bucket = await startBucket();

/** Posts small files, and returns their ids in ascending order. @type {(team: Team, tens: number) => Promise<string[]>} */
async function postFiles({ owner }, tens) {
  const [room, ids] = [await owner.create("files"), []];
  for (const message of upTo(tens)) {
    const files = await Promise.all(
      upTo(10).map((n) => owner.upload("a.txt", Buffer.from(`${message} ${n}`))),
    );
    await owner.post(room, "", { files });
    ids.push(...files);
  }
  return ids.sort((a, b) => a - b);
}

test("a start finds exactly the missing and the unused chunks in a bucket with several pages", async (t) => {
  const env = { ...bucket.env, CHATTERBOX_REPLICA_FILE_STORAGE: bucket.url("files") };
  const team = await Team.start({ t, replicas: 1, env });
  const ids = await postFiles(team, 110);
  // The bucket and the state sort ids of different lengths differently.
  assert.ok(ids[0].length < ids.at(-1).length);
  const keys = await bucket.keys("files");
  const folder = path.dirname(path.dirname(keys[0]));
  const keyOf = (id) => keys.find((key) => key.startsWith(`${folder}/${id}/`));
  const longer = ids.findIndex((id) => id.length === ids.at(-1).length);
  const missing = [0, longer - 1, longer, 600, ids.length - 1].map((index) => keyOf(ids.at(index)));

  await team.cluster.halt(["r1"]);
  for (const key of missing) {
    const onDisk = path.join(team.cluster.data, "r1/files", path.relative(folder, key));
    await mkdir(path.dirname(onDisk), { recursive: true });
    await writeFile(onDisk, await bucket.read(key));
    await bucket.remove(key);
  }
  for (const id of [7, ids[5], ids.at(-5)])
    await bucket.write(`${folder}/${id}/${"0".repeat(64)}`, Buffer.from("x"));
  const before = bucket.requests.length;
  await team.cluster.revive();
  await until(
    "an empty disk",
    async () => (await readdir(path.join(team.cluster.data, "r1/files"))).length === 0,
  );
  const asked = bucket.requests.slice(before).filter((request) => request.startsWith("HEAD"));
  assert.deepEqual(asked.map((request) => request.slice(request.indexOf(folder))).sort(), missing.sort());
  assert.deepEqual(await bucket.keys("files"), keys);
});

test("the daily check keeps its due time and its position across restarts", async (t) => {
  const team = await Team.start({ t, replicas: 1 });
  const ids = await postFiles(team, 25);
  const bookmark = path.join(team.cluster.data, "r1/files-check.position");
  const read = async () => (await readFile(bookmark, "utf8")).split(" ").map(Number);
  const restart = async (whileStopped) => {
    await team.cluster.halt(["r1"]);
    await whileStopped();
    await team.cluster.revive();
  };
  const chunkOf = async (id) => {
    const directory = path.join(team.cluster.data, "r1/files", id);
    return path.join(directory, (await readdir(directory))[0]);
  };

  const [due] = await read();
  await restart(() => {});
  assert.ok(Math.abs((await read())[0] - due) < 100);

  await restart(() => writeFile(bookmark, `${Date.now() - 1} 0 0\n`));
  await until("a saved position", async () => (await read())[1] > 0);
  const [passed, ahead] = [await chunkOf(ids[0]), await chunkOf(ids.at(-1))];
  const contents = [await readFile(passed), await readFile(ahead)];
  await restart(() => Promise.all([passed, ahead].map((chunk) => writeFile(chunk, "corrupt"))));
  await until("the end of the check", async () => (await read())[0] > Date.now() + DAY_MS / 2);
  assert.deepEqual([existsSync(passed), existsSync(ahead), (await read())[1]], [true, false, 0]);
  await writeFile(passed, contents[0]);
  await writeFile(ahead, contents[1]);
});
