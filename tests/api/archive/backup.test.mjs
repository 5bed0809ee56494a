// Encrypted backups, on the disk and in a bucket. Only a restore gets a private key.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, stat, truncate } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX, Cluster } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { Team } from "../../support/team.mjs";
import { startBucket } from "./archive.mjs";
import { newKey } from "./objects.mjs";

/** @typedef {import("./objects.mjs").Key} Key */

const bucket = await startBucket();
const team = await Team.start({ owner: "MarkerOwner" });
const { owner } = team;
const [first, second, stranger] = [1, 2, 3].map(() => newKey(team.path("key.txt")));
const work = team.path("work");
await mkdir(work);

const room = await owner.create("marker-room");
const content = Buffer.concat([Buffer.from("marker content"), randomBytes(1_200_000)]);
const file = await owner.upload("marker-name.bin", content);
await owner.post(room, "marker text", { files: [file] });
const chunk = `files/${file}/0.age`;

/** @type {(...args: string[]) => Command} */
const run = (...args) =>
  new Command(CHATTERBOX, args, { env: { ...process.env, ...bucket.env, TMPDIR: work } });
/** @type {(input: Buffer, key: Key) => Buffer} */
const decrypt = (input, key) =>
  execFileSync("age", ["-d", "-i", key.identity], { input, maxBuffer: Infinity });
/** @type {(bytes: Buffer) => string} */
const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");

/** The key of the shared object for a backup's `chunk`. */
async function sharedKey({ directory, copy }) {
  const sum = sha256(await readFile(path.join(directory, chunk)));
  return (await bucket.keys(path.dirname(copy))).find((key) => key.endsWith(sum));
}

/** Returns a function that makes the next backup of a new series, with a copy in the bucket. */
function newSeries() {
  const [into, folder] = [team.path("backups"), randomUUID()];
  const options = [
    "--data",
    team.cluster.data,
    "--into",
    into,
    "--keep",
    "2",
    "--copy-to",
    bucket.url(folder),
  ];
  /** @param {Key[]} keys */
  return async (...keys) => {
    const encryption = keys.flatMap((key) => ["--recipient", key.recipient]);
    const command = run("backup", ...options, ...(keys.length > 0 ? encryption : ["--copy-unencrypted"]));
    await command.output();
    const name = (await readdir(into)).sort().at(-1);
    return { ...(await command.ended), directory: path.join(into, name), copy: `${folder}/${name}` };
  };
}

test("the age tool decrypts a backup that reveals nothing without a key", async () => {
  const { directory, copy, stderr } = await newSeries()(first, second);
  assert.equal(stderr, "");
  assert.deepEqual(await readdir(work), []);
  execFileSync("sha256sum", ["--check", "--strict", "SHA256SUMS"], { cwd: directory });
  const state = decrypt(await bucket.read(`${copy}/state.db.age`), first);
  const start = decrypt(await bucket.read(await sharedKey({ directory, copy })), second);
  assert.ok(start.equals(content.subarray(0, start.length)));

  const stored = [];
  for (const key of await bucket.keys(path.dirname(copy)))
    stored.push(Buffer.from(key), await bucket.read(key));
  for (const name of await readdir(directory, { recursive: true })) {
    const local = path.join(directory, name);
    if ((await stat(local)).isFile()) stored.push(Buffer.from(name), await readFile(local));
  }
  const markers = [
    "marker text",
    "marker-name",
    "marker-room",
    "MarkerOwner",
    "marker content",
    "$argon2id$",
  ];
  for (const marker of markers) assert.ok(state.includes(marker) || start.includes(marker), marker);
  const secrets = [...markers, sha256(start), sha256(state), first.recipient];
  assert.deepEqual(
    secrets.filter((secret) => stored.some((bytes) => bytes.includes(secret))),
    [],
  );
});

test("a fetched backup restores with a recipient's key, and with no other", async () => {
  const { copy } = await newSeries()(first, second);
  const fetched = team.path("fetched");
  await run("backup", "fetch", bucket.url(copy), fetched).output();
  assert.match(await run("backup", "check", fetched).output(), /all checksums match.*add --identity/);
  const cluster = await Cluster.start({
    prepare: async ({ data, port }) => {
      const restore = (...keys) =>
        run(
          "restore",
          "--keep-access",
          fetched,
          "--data",
          data,
          "--port",
          String(port),
          "--replicas",
          "1",
          ...keys.flatMap((key) => ["--identity", key.identity]),
        );
      assert.match(await restore().error(), /is encrypted: .*--identity FILE/);
      assert.match(await restore(stranger).error(), /encrypted for a different key/);
      await restore(stranger, second).output();
    },
  });
  team.onStop(() => cluster.stop());
  const restored = Object.assign(owner.copy(), { url: cluster.url });
  assert.deepEqual(await restored.texts(room), ["marker text"]);
  assert.ok(content.equals(await restored.bytes(`/files/${file}`)));
  assert.deepEqual(await readdir(work), []);
});

test("a test restore starts no gateway, which would send the backup's pending notifications", async () => {
  const { directory } = await newSeries()(first);
  // A gateway cannot start with this setting.
  const env = { ...process.env, TMPDIR: work, CHATTERBOX_GATEWAY_SOCKETS: "invalid" };
  const args = ["backup", "check", directory, "--identity", first.identity];
  assert.match(await new Command(CHATTERBOX, args, { env }).output(), /restored and started/);
});

test("files are reused only if they are intact and have the same recipients", async () => {
  const backup = newSeries();
  const links = async ({ directory }) => (await stat(path.join(directory, chunk))).nlink;
  await backup(first, second);
  assert.equal(await links(await backup(second, first)), 2);
  const changed = await backup(first);
  assert.equal(await links(changed), 1);

  await truncate(path.join(changed.directory, chunk), 1000);
  assert.ok(
    (await run("backup", "check", changed.directory).error()).includes(`${chunk} is missing or corrupt`),
  );
  const repaired = await backup(first);
  assert.match(repaired.stdout, /Corrupt files in .*: 1 /);
  assert.match(
    await run("backup", "check", repaired.directory, "--identity", first.identity).output(),
    /restored and started/,
  );
  assert.deepEqual(await readdir(work), []);
});

test("--keep counts plain and encrypted backups, and a plain copy needs a flag", async () => {
  const backup = newSeries();
  const made = [await backup(), await backup(first), await backup(), await backup(first)];
  const folder = randomUUID();
  const plain = run(
    "backup",
    team.path("plain"),
    "--data",
    team.cluster.data,
    "--copy-to",
    bucket.url(folder),
  );
  assert.match(await plain.error(), /was not copied .* because it is not encrypted/);
  assert.deepEqual(await bucket.keys(folder), []);
  for (const [index, { directory, copy }] of made.entries()) {
    assert.equal(existsSync(directory), index >= 2, directory);
    assert.equal((await bucket.keys(copy)).length > 0, index >= 2, copy);
  }
  const { stderr } = await team.run("backup", "--into", path.dirname(made[0].directory)).ended;
  assert.match(stderr, /not encrypted, unlike the previous one/);
});

test("a fetch survives a damaged upload, but not a damaged database", async () => {
  const { directory, copy } = await newSeries()(first);
  const [partly, failed] = [team.path("partly"), team.path("failed")];
  await bucket.write(await sharedKey({ directory, copy }), randomBytes(100));
  assert.match(await run("backup", "fetch", bucket.url(copy), partly).error(), /without these files/);
  assert.equal(await readFile(path.join(partly, "files/lost.txt"), "utf8"), `${file}\n`);
  assert.match(await run("backup", "check", partly).error(), /incomplete: it lacks 1 file/);
  await run("restore", partly, "--identity", first.identity, "--data", team.path("data")).output();

  await bucket.write(`${copy}/state.db.age`, randomBytes(100));
  assert.match(
    await run("backup", "fetch", bucket.url(copy), failed).error(),
    /state\.db\.age is missing or corrupt/,
  );
  assert.ok(!existsSync(failed) && !existsSync(`${failed}.partial`));
});

test("an interrupted check leaves neither its cluster nor decrypted data behind", async () => {
  const backup = team.path("backup");
  await team.run("backup", backup, "--recipient", first.recipient).output();
  const check = run("backup", "check", backup, "--identity", first.identity);
  const replica = async () => {
    const name = (await readdir(work, { recursive: true })).find((one) => one.endsWith("cluster.json"));
    const state = name && JSON.parse(await readFile(path.join(work, name), "utf8"));
    return state?.processes.find((one) => one.name === "r1").pid;
  };
  await check.holdWhen(replica);
  const pid = await replica();
  assert.match((await check.kill("SIGINT")).stderr, /interrupted/);
  assert.deepEqual([await readdir(work), existsSync(`/proc/${pid}`)], [[], false]);
});
