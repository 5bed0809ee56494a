// A bucket that reports success without storing anything, or that cannot deliver some objects.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive, startBucket } from "./archive.mjs";

const bucket = await startBucket();
const team = await Team.start();
const { owner } = team;
const archive = new Archive(team, { bucket });
const room = await owner.create("plans");
const file = await owner.upload("plan.txt", Buffer.from("content"));
await owner.post(room, "one", { files: [file] });
archive.start();
await archive.healthy();
afterEach(() => Object.assign(bucket, { intercept: undefined }));

const COLD = { status: 403, body: "<Error><Code>InvalidObjectState</Code><Message>cold</Message></Error>" };
/** @type {(part: string) => void} */
const freeze = (part) =>
  Object.assign(bucket, { intercept: ({ method, url }) => method === "GET" && url.includes(part) && COLD });

test("a proxy's web page does not count as a stored segment", async () => {
  let pages = 0;
  bucket.intercept = () => ++pages && { status: 200, body: "<html>Back soon</html>" };
  const message = await owner.post(room, "two");
  await until("a repeated request", () => pages > 1);
  assert.ok((await team.cluster.status()).backups.archive.slot < message.slot);
  bucket.intercept = undefined;
  await archive.archived(message);
});

test("a bucket that confirms writes but drops them is reported as broken until it is repaired", async () => {
  bucket.intercept = ({ method }) => method === "PUT" && { status: 200, headers: { etag: '"dropped"' } };
  await owner.post(room, "three");
  await archive.broken(/has a gap after slot/);
  bucket.intercept = undefined;
  const last = await owner.post(room, "four");
  await archive.healthy(last);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), ["one", "two", "three", "four"]);
});

test("--allow-missing-files skips files in cold storage", async () => {
  freeze("/files/");
  const dryRun = archive.run("restore", archive.location, "--identity", archive.key.identity, "--dry-run");
  assert.match(await dryRun.error(), /--allow-missing-files/);
  assert.match((await dryRun.ended).stderr, /cannot be read: InvalidObjectState/);
  assert.equal((await (await archive.restore("--allow-missing-files")).owner.texts(room))[0], "one");
});

test("a restore falls back to an older base backup if the newest is in cold storage", async () => {
  const bases = async () => (await archive.names()).filter((name) => name.includes("/base/"));
  const count = (await bases()).length;
  await archive.stop();
  archive.start("--base-every", "20s");
  await until("another base backup", async () => (await bases()).length > count);
  await archive.archived(await owner.post(room, "five"));
  await archive.stop();
  freeze((await bases()).at(-1));
  assert.deepEqual(await (await archive.restore()).owner.texts(room), await owner.texts(room));
});

test("a folder with // is rejected, and one with /./ is found again", async () => {
  const other = new Archive(team, { bucket });
  other.location = bucket.url(`${other.folder}//below`);
  assert.match(await other.start().error(), /replace `\/\/` with `\/`/);
  other.location = bucket.url(`./${other.folder}`);
  other.start();
  await other.archived();
  await other.stop();
  assert.match(await other.run("archive", "list", other.location).output(), /Base backups: 1\n/);
});

test("a backup's copy does not upload unchanged files again, and is complete without the earlier one", async () => {
  const [url, into] = [bucket.url("copies"), team.path("backups")];
  const options = ["--data", team.cluster.data, "--into", into, "--keep", "1", "--copy-to", url];
  const backUp = () => archive.run("backup", ...options, "--recipient", archive.key.recipient).output();
  await backUp();
  const added = await owner.upload("new.txt", Buffer.from("new"));
  const uploads = [];
  bucket.intercept = ({ method, url: target }) => {
    if (method === "PUT") uploads.push(/\/chunks\/0*(\d+)/.exec(target)?.[1]);
    return false;
  };
  const [, copy] = /copied to (\S+)/.exec(await backUp());
  assert.deepEqual(uploads.filter(Boolean), [String(added)]);
  assert.match(await archive.run("backup", "fetch", copy, team.path("fetched")).output(), /verified/);

  freeze(`0${file}-`);
  const fetch = archive.run("backup", "fetch", copy, team.path("cold"));
  assert.match(await fetch.error(), /missing or corrupt files in .*: 1 /);
});
