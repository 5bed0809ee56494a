// Backups and archives in buckets that protect objects from deletion: S3's Object Lock and R2's bucket locks.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { afterEach, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { DAY_MS } from "../../support/moved-clock.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive, startBucket } from "./archive.mjs";

const bucket = await startBucket();
const team = await Team.start();
const { owner } = team;
const room = await owner.create("files");
afterEach(() => Object.assign(bucket, { intercept: undefined }));

/** @type {(code: string) => {status: number, body: string}} */
const refusal = (code) => ({ status: 403, body: `<Error><Code>${code}</Code><Message>no</Message></Error>` });

/** Posts a file, and returns a function that deletes it. @param {string} content */
async function share(content) {
  const { seq } = await owner.post(room, "", { files: [await owner.upload("a.txt", Buffer.from(content))] });
  return () => owner.request({ t: "delete", room: room.id, seq });
}

/** Returns a function that starts the next backup of a series. @param {string} url */
function newSeries(url) {
  const archive = new Archive(team, { bucket });
  const options = ["--into", team.path("backups"), "--keep", "1", "--recipient", archive.key.recipient];
  return () => archive.run("backup", "--data", team.cluster.data, "--copy-to", url, ...options);
}

/** Sends a signed request to SeaweedFS. @type {(method: string, path: string, body?: string, header?: string) => Promise<string>} */
async function s3(method, path, body = "", header = "accept: */*") {
  const { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = bucket.env;
  const sum = (name, encoding) => createHash(name).update(body).digest(encoding);
  const headers = [
    header,
    `content-md5: ${sum("md5", "base64")}`,
    `x-amz-content-sha256: ${sum("sha256", "hex")}`,
  ];
  const signed = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `${id}:${secret}`];
  const request = ["-X", method, ...headers.flatMap((one) => ["-H", one]), ...(body ? ["-d", body] : [])];
  return (await promisify(execFile)("curl", ["-fsS", ...signed, ...request, `${url}/${path}`])).stdout;
}

test("Object Lock protects the older files of the newest backup and of the archive", async () => {
  const lockFor = (days) =>
    s3(
      "PUT",
      "locked?object-lock=",
      `<ObjectLockConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>${days}</Days></DefaultRetention></Rule></ObjectLockConfiguration>`,
    );
  const uploaded = (part) =>
    bucket.requests.find((one) => one.startsWith("PUT /locked/") && one.includes(part));
  const daysLeft = async (part) => {
    const xml = await s3("GET", `${uploaded(part).slice("PUT /".length)}?retention=`);
    return (Date.parse(xml.match(/<RetainUntilDate>(.*?)</)[1]) - Date.now()) / DAY_MS;
  };
  await s3("PUT", "locked", "", "x-amz-bucket-object-lock-enabled: true");
  await lockFor(1);
  await share("old");
  const backUp = newSeries("s3://locked/backups");
  const archive = Object.assign(new Archive(team, { bucket }), { location: "s3://locked/archive" });
  await backUp().output();
  archive.start();
  await archive.healthy();
  await archive.stop();

  // A longer default leaves the stored files behind, as the passing of time does.
  await lockFor(40);
  await sleep(1_000);
  await share("new");
  bucket.intercept = ({ url }) => /[?&]retention/.test(url) && refusal("AccessDenied");
  assert.match(await backUp().error(), /s3:PutObjectRetention/);
  bucket.intercept = undefined;
  await backUp().output();
  assert.ok((await daysLeft("/chunks/")) >= 40);
  archive.start();
  await until("the archive's extension", async () => (await daysLeft("/files/")) >= 40);
  await archive.stop();

  const count = () => bucket.requests.filter((one) => one === uploaded("/chunks/")).length;
  const before = count();
  await backUp().output();
  assert.equal(count(), before, "an old file is not extended by every backup");
  await lockFor(2);
  await backUp().output();
  assert.ok((await daysLeft("/chunks/")) >= 40);
});

/** Refuses to delete or overwrite the objects that are written from now on, until they are `ms` old. */
function lockBucket(ms) {
  const written = new Map();
  bucket.intercept = ({ method, url }) => {
    const [key] = url.split("?");
    if (method !== "PUT" && method !== "DELETE") return false;
    if (Date.now() - written.get(key) < ms) return refusal("ObjectLockedByBucketPolicy");
    if (method === "PUT") written.set(key, Date.now());
    return false;
  };
}

test("--keep succeeds under a bucket lock, and deletes the rest later", async () => {
  const folder = randomUUID();
  const backUp = newSeries(bucket.url(folder));
  const count = async (part) => (await bucket.keys(folder)).filter((key) => key.includes(part)).length;
  const remove = await share("short-lived");
  lockBucket(Infinity);
  await backUp().output();
  const chunks = await count("/chunks/");
  await remove();
  const output = await backUp().output();
  assert.match(output, /a bucket lock still protects an old backup/);
  assert.doesNotMatch(output, /Waiting/);
  assert.deepEqual([await count("backup.json"), await count("/chunks/")], [2, chunks]);
  bucket.intercept = undefined;
  await backUp().output();
  assert.deepEqual(await Promise.all(["backup.json", "/chunks/", "/locks/"].map(count)), [1, chunks - 1, 0]);
});

test("the archiver prunes what a bucket lock that outlasts its window has released", async () => {
  const archive = new Archive(team, { bucket });
  const remove = await share("short-lived");
  lockBucket(6_000);
  archive.start("--shorten-window", "2s");
  await archive.archived();
  const files = async () => (await archive.names()).filter((name) => name.includes("/files/")).length;
  const before = await files();
  await remove();
  await until("the deletion of the file", async () => (await files()) < before);
  await archive.healthy(await owner.post(room, "last"));
  assert.doesNotMatch((await archive.stop()).stderr, /cannot prune/);
  assert.equal((await (await archive.restore()).owner.texts(room)).at(-1), "last");
});
