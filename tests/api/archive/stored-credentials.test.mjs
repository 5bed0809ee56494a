// A cluster keeps working credentials for its bucket, whatever an operator types or has in the shell.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LoopbackServer } from "../../support/loopback-server.mjs";
import { startBucket } from "./archive.mjs";

const bucket = await startBucket();
const env = { ...bucket.env, CHATTERBOX_REPLICA_FILE_STORAGE: bucket.url("files") };
const server = await LoopbackServer.local("bucket", { env });
const ann = await server.signUpOwner("Ann");
const settings = () => server.run("settings").output();
const before = await settings();

async function assertStoresAFile(text) {
  const count = (await bucket.keys("files")).length;
  await ann.upload("note.txt", Buffer.from(text));
  assert.ok((await bucket.keys("files")).length > count);
  assert.equal(await settings(), before);
}

test("`set` rejects a secret that the bucket rejects", async () => {
  assert.match(
    await server.run("set", "aws_secret_access_key=wrong").error(),
    /nothing was changed.*SignatureDoesNotMatch/s,
  );
  assert.match(await server.run("set", `copy_to=${bucket.url("a//b")}`).error(), /empty folder name/);
  await assertStoresAFile("one");
});

test("a start rejects an empty file storage, and ignores the operator's own AWS variables", async () => {
  await server.run("down").output();
  server.env = { CHATTERBOX_REPLICA_FILE_STORAGE: "" };
  assert.match(await server.run("up").error(), /only in the bucket/);
  server.env = { AWS_PROFILE: "work", AWS_ENDPOINT_URL_S3: "http://127.0.0.1:1" };
  assert.match(await server.run("up").output(), /Using the stored S3 credentials/);
  await assertStoresAFile("two");
});
