// Backups that share the chunks of uploaded files, on the disk and in a bucket.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { readdir, readFile, rename, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { afterEach, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { Team } from "../../support/team.mjs";
import { until, upTo } from "../../support/waiting.mjs";
import { startBucket } from "./archive.mjs";
import { newKey } from "./objects.mjs";

const DENIED = { status: 403, body: "<Error><Code>AccessDenied</Code><Message>no</Message></Error>" };
const LONG_AGO = "2020-01-01T03-00-00Z";

const bucket = await startBucket();
const team = await Team.start();
const { owner } = team;
const { cluster_id: cluster } = await team.cluster.status();
const [key, otherKey] = [1, 2].map(() => newKey(team.path("key.txt")));
const room = await owner.create("files");
await share(randomBytes(2_500_000));
afterEach(() => Object.assign(bucket, { intercept: undefined }));

/** @type {(...args: string[]) => Command} */
function run(...args) {
  const command = new Command(CHATTERBOX, args, { env: { ...process.env, ...bucket.env } });
  team.onStop(() => command.kill());
  return command;
}

/** Posts a file, and returns a function that deletes it. @param {Buffer} content */
async function share(content) {
  const { seq } = await owner.post(room, "", { files: [await owner.upload("file.bin", content)] });
  return () => owner.request({ t: "delete", room: room.id, seq });
}

/** The paths of a directory's files, relative to it. @param {string} directory */
async function filesIn(directory) {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return files.map((entry) => path.relative(directory, path.join(entry.parentPath, entry.name)));
}

class Series {
  into = team.path("backups");
  folder = randomUUID();
  store = `${this.folder}/shared-files/${cluster}`;

  /** @param {{recipient: string}} [encryptFor] */
  constructor(encryptFor) {
    this.key = encryptFor;
  }

  start(keep = 1) {
    const places = ["--data", team.cluster.data, "--into", this.into, "--copy-to", bucket.url(this.folder)];
    const encryption = this.key ? ["--recipient", this.key.recipient] : ["--copy-unencrypted"];
    return run("backup", ...places, "--keep", String(keep), ...encryption);
  }

  /** Returns the backup, and the number of requests that have written or read a chunk. */
  async backUp(keep = 1) {
    const before = bucket.requests.length;
    const command = this.start(keep);
    await command.output();
    const requests = bucket.requests.slice(before).filter((request) => request.includes("/chunks/"));
    const [uploads, downloads] = ["PUT", "GET"].map(
      (method) => requests.filter((request) => request.startsWith(method)).length,
    );
    return { ...(await command.ended), ...(await this.newest()), uploads, downloads };
  }

  async newest() {
    const name = (await readdir(this.into)).sort().at(-1);
    return { directory: path.join(this.into, name), copy: `${this.folder}/${name}` };
  }

  chunks() {
    return bucket.keys(`${this.store}/chunks`);
  }
}

/** Fetches a copy, and compares it with the local backup. */
async function assertFetches({ copy, directory }) {
  const fetched = team.path("fetched");
  await run("backup", "fetch", bucket.url(copy), fetched).output();
  execFileSync("diff", ["--recursive", directory, fetched]);
  return fetched;
}

/** Changes a chunk as a failing disk would, without a sign in its metadata. Returns its path in the backup. */
async function rot(directory) {
  const name = (await filesIn(directory)).find((one) => one.startsWith("files/"));
  const [chunk, times] = [path.join(directory, name), await team.write("times", "")];
  execFileSync("touch", ["--reference", chunk, times]);
  await writeFile(chunk, randomBytes((await stat(chunk)).size));
  execFileSync("touch", ["--reference", times, chunk]);
  return name;
}

for (const [kind, encryptFor] of Object.entries({ plain: undefined, encrypted: key })) {
  test(`${kind}: only new chunks are uploaded, and only unused ones are deleted`, async () => {
    const series = new Series(encryptFor);
    assert.equal((await series.backUp(2)).uploads, 3);
    const unchanged = await series.backUp(2);
    assert.equal(unchanged.uploads, 0);
    assert.match(unchanged.stdout, /Files uploaded: 0 B/);

    const remove = await share(Buffer.from("short-lived"));
    const withFile = await series.backUp(2);
    assert.equal(withFile.uploads, 1);
    await remove();
    await series.backUp(2);
    await assertFetches(withFile);
    const last = await series.backUp(2);
    assert.equal((await series.chunks()).length, 3);
    const fetched = await assertFetches(last);
    const check = run("backup", "check", fetched, "--identity", key.identity);
    assert.match(await check.output(), /restored and started/);
  });

  test(`${kind}: missing, truncated and overwritten chunks are uploaded again`, async () => {
    const series = new Series(encryptFor);
    const first = await series.backUp(2);
    const [missing, truncated, overwritten] = await series.chunks();
    await bucket.remove(missing);
    await bucket.write(truncated, randomBytes(10));
    await bucket.write(overwritten, randomBytes((await bucket.read(overwritten)).length));
    const { uploads, stdout } = await series.backUp(2);
    assert.equal(uploads, 3);
    assert.match(stdout, /Corrupt or unreadable objects in .*: 2\./);
    await assertFetches(first);
  });

  test(`${kind}: a local backup reads an old chunk only when it is due`, async () => {
    const series = new Series(encryptFor);
    const chunk = await rot((await series.backUp()).directory);
    const second = await series.backUp();
    assert.doesNotMatch(second.stdout, /Corrupt/);
    assert.match(await run("backup", "check", second.directory).error(), /missing or corrupt/);

    await rename(second.directory, path.join(series.into, LONG_AGO));
    // The bucket still has the old name.
    await sleep(1_000);
    const third = await series.backUp(2);
    assert.match(third.stdout, /Corrupt files in .*: 1 /);
    const links = async (name) => (await stat(path.join(third.directory, name))).nlink;
    for (const name of await filesIn(third.directory))
      assert.equal(await links(name), name.startsWith("files/") && name !== chunk ? 2 : 1, name);
    await assertFetches(third);
  });

  test(`${kind}: a corrupt local chunk is never uploaded, and the next backup replaces it`, async () => {
    const series = new Series(encryptFor);
    await rot((await series.backUp()).directory);
    await bucket.remove(series.store);
    assert.match(await series.start().error(), /is corrupt: check this disk/);
    assert.equal((await series.chunks()).length, 2);
    await assertFetches(await series.backUp());
  });

  test(`${kind}: a copy in the layout of 1.0.0 is fetched and pruned`, async () => {
    const series = new Series(encryptFor);
    const { directory } = await series.backUp();
    const copy = `${series.folder}/${LONG_AGO}`;
    await bucket.remove(series.folder);
    await bucket.write(`${copy}/cluster-id.txt`, Buffer.from(`${cluster}\n`));
    for (const name of await filesIn(directory))
      await bucket.write(`${copy}/${name}`, await readFile(path.join(directory, name)));
    await assertFetches({ copy, directory });
    assert.doesNotMatch((await series.backUp(2)).stderr, /missing or corrupt/);
    await assertFetches({ copy, directory });
    await assertFetches(await series.backUp(2));
    assert.deepEqual(await bucket.keys(copy), []);
  });
}

test("an old chunk in the bucket is downloaded only when it is due", async () => {
  const series = new Series(key);
  await series.backUp();
  // The bucket's times are in seconds.
  await sleep(1_100);
  await series.backUp();
  const { copy, downloads } = await series.backUp();
  assert.equal(downloads, 0);

  await bucket.write(`${series.folder}/${LONG_AGO}/backup.json`, await bucket.read(`${copy}/backup.json`));
  await bucket.remove(copy);
  const [rotten] = await series.chunks();
  bucket.intercept = ({ method, url }) => method === "GET" && url.includes(rotten) && { status: 200 };
  assert.equal((await series.backUp()).uploads, 1);
});

test("after a change of recipients, each copy keeps the chunks for its own key", async () => {
  const series = new Series(key);
  const old = await series.backUp(2);
  series.key = otherKey;
  const changed = await series.backUp(2);
  assert.equal(changed.uploads, 3);
  await run("backup", "check", await assertFetches(old), "--identity", key.identity).output();
  await run("backup", "check", await assertFetches(changed), "--identity", otherKey.identity).output();
  await series.backUp(2);
  assert.equal((await series.chunks()).length, 3);
});

test("an interrupted copy's chunks are reused", async () => {
  const series = new Series(key);
  bucket.intercept = ({ method, url }) => method === "PUT" && url.includes("state.db") && DENIED;
  await series.start().error();
  bucket.intercept = undefined;
  const resumed = await series.backUp();
  assert.equal(resumed.uploads, 0);
  await assertFetches(resumed);
});

/** Starts a backup with a file that is deleted afterwards, and stops it before it uploads its database. */
async function holdBackup(series, object = "state.db") {
  const remove = await share(Buffer.from("only in the slow backup"));
  const slow = Object.assign(new Series(), { folder: series.folder });
  const command = slow.start(9);
  await new Promise((held) => {
    bucket.intercept = ({ method, url }) => {
      if (method !== "PUT" || !url.includes(object)) return false;
      command.child.kill("SIGSTOP");
      held();
      return { status: 503 };
    };
  });
  bucket.intercept = undefined;
  await remove();
  // The next backup needs another name.
  await sleep(1_000);
  return { command, ...(await slow.newest()) };
}

test("--keep spares the chunks of a backup that is still running", async () => {
  const series = new Series();
  const slow = await holdBackup(series);
  await series.backUp();
  slow.command.resume();
  await slow.command.output();
  await assertFetches(slow);
});

test("a running backup fails if its copy was deleted as abandoned", async () => {
  const slow = await holdBackup(new Series());
  await bucket.remove(slow.copy);
  slow.command.resume();
  assert.match(await slow.command.error(), /has deleted this unfinished copy/);
  assert.ok(!(await bucket.keys(slow.copy)).includes(`${slow.copy}/backup.json`));
});

test("a running backup fails if another one has claimed its name", async () => {
  const slow = await holdBackup(new Series(), "shared-files.txt");
  await bucket.write(
    `${slow.copy}/cluster-id.txt`,
    Buffer.from(`${cluster}\nshared-files\n${randomUUID()}\n`),
  );
  slow.command.resume();
  assert.match(await slow.command.error(), /another backup of this cluster has the same name/);
  assert.ok(!(await bucket.keys(slow.copy)).includes(`${slow.copy}/state.db`));
});

test("a copy that is being replaced no longer counts as finished", async () => {
  const folder = randomUUID();
  const places = ["--data", team.cluster.data, "--copy-to", bucket.url(folder), "--copy-unencrypted"];
  const backUp = () => run("backup", path.join(team.path("named"), "nightly"), ...places);
  const isFinished = async () => (await bucket.keys(folder)).includes(`${folder}/nightly/backup.json`);
  await backUp().output();
  bucket.intercept = ({ method, url }) => method === "PUT" && url.includes("/state.db") && DENIED;
  assert.match(await backUp().error(), /cannot upload state\.db/);
  assert.equal(await isFinished(), false);
  bucket.intercept = undefined;
  await backUp().output();
  assert.equal(await isFinished(), true);
});

test("a backup waits while another deletes chunks, and then uploads what it needs", async () => {
  const series = new Series();
  await series.backUp();
  const locks = ["one", "other"].map((name) => `${series.store}/locks/${name}`);
  for (const lock of locks) await bucket.write(lock, Buffer.from("1"));
  const urls = [];
  bucket.intercept = ({ url }) => urls.push(decodeURIComponent(url)) && false;
  const command = series.start();
  const isPolled = (lock) => urls.filter((url) => url.includes(lock)).length > 1;
  await until("the wait", () => locks.every(isPolled));
  assert.equal((await bucket.keys(`${series.store}/locks`)).length, 2, "it waits for both locks at once");
  await bucket.remove(`${series.store}/chunks`);
  for (const lock of locks) await bucket.remove(lock);
  assert.match(await command.output(), /Waiting for another backup/);
  await assertFetches(await series.newest());
});

test("the next backup finishes an interrupted deletion, once the lock has expired", async () => {
  const series = new Series();
  const remove = await share(Buffer.from("short-lived"));
  await series.backUp();
  await remove();
  bucket.intercept = ({ method, url }) => method === "DELETE" && url.includes("/chunks/") && DENIED;
  assert.match(await series.start().error(), /cannot delete unused files/);
  bucket.intercept = undefined;
  assert.equal((await bucket.keys(`${series.store}/locks`)).length, 1);
  await assertFetches(await series.backUp());
  assert.deepEqual(await bucket.keys(series.store), await series.chunks());
  assert.equal((await series.chunks()).length, 3);
});

test("no chunk is deleted while a copy's list is corrupt or missing", async () => {
  const series = new Series();
  const remove = await share(Buffer.from("only in the first backup"));
  const first = await series.backUp(9);
  await remove();
  const list = `${first.copy}/shared-files.txt`;
  const shortened = (await bucket.read(list)).subarray(0, 86);
  for (const damage of [() => bucket.write(list, shortened), () => bucket.remove(list)]) {
    await damage();
    assert.match((await series.backUp(9)).stderr, /shared-files\.txt is missing or corrupt/);
    await assertFetches(first);
  }
});

test("credentials that may only write make a self-contained copy", async () => {
  const series = new Series(key);
  bucket.intercept = ({ method }) => method !== "PUT" && DENIED;
  const places = ["--data", team.cluster.data, "--into", series.into, "--copy-to", bucket.url(series.folder)];
  const command = run("backup", ...places, "--recipient", key.recipient);
  await command.output();
  assert.match((await command.ended).stderr, /may not list/);
  bucket.intercept = undefined;
  assert.deepEqual(await series.chunks(), []);
  await assertFetches(await series.newest());
});

test("backups with more chunks than fit on a page are incremental and complete", async () => {
  for (const message of upTo(110)) {
    const files = await Promise.all(
      upTo(10).map((n) => owner.upload("a.txt", Buffer.from(`${message} ${n}`))),
    );
    await owner.post(room, "", { files });
  }
  for (const series of [new Series(), new Series(key)]) {
    assert.equal((await series.backUp()).uploads, 1_103);
    const second = await series.backUp();
    assert.equal(second.uploads, 0);
    await assertFetches(second);
  }
});
