// A server's own backups, and `chatterbox restore` on the server whose cluster it replaces.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { GENERAL } from "../../support/client.mjs";
import { newSecret, PASSWORD } from "../../support/credentials.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";
import { newKey } from "./objects.mjs";

const team = await Team.start({ replicas: 3, trial: false, owner: null });
const { cluster } = team;
const inData = (...names) => path.join(cluster.data, ...names);
const backups = () => readdir(inData("backups")).catch(() => []);
const daily = () => team.run("backup", "--daily", "--once");
const problems = async () => {
  const { issues, risks } = await cluster.status();
  return [...issues, ...risks].map(({ id }) => id.split(":")[0]);
};
const archive = new Archive(team);
const key = ["--identity", archive.key.identity];
let owner, phone, beforeRestores;

async function signedIn() {
  const client = team.visitor();
  assert.equal(await client.signIn("Owner", PASSWORD), "signed_in");
  return client;
}

async function lose(...replicas) {
  await cluster.ctl("down");
  for (const name of replicas) await rm(inData(name), { recursive: true });
}

test("a backup is due once there is an account, and then not for a day", async () => {
  await daily().output();
  assert.deepEqual(await backups(), []);
  owner = await team.visitor().signUp("Owner", await cluster.setupSecret());
  await owner.post({ id: GENERAL }, "in the backup");
  await daily().output();
  await daily().output();
  assert.equal((await backups()).length, 1);
  assert.deepEqual(await problems(), ["single-machine", "no-off-site-backup"]);
});

test("a failed backup is a problem until one succeeds", async () => {
  await cluster.ctl("set", `backups=${await team.write("file", "")}/below`);
  await team.run("backup").error();
  assert.ok((await problems()).includes("backup-failed"));
  await cluster.ctl("set", "backups=", "keep=2");
  await cluster.ctl("backup");
  await cluster.ctl("backup");
  assert.equal((await backups()).length, 2);
  assert.ok(!(await problems()).includes("backup-failed"));
});

test("a working cluster is not restored without a source, or without an answer", async () => {
  await owner.post({ id: GENERAL }, "after the backup");
  const { supervisor } = await cluster.state();
  assert.match(await team.run("restore").error(), /has a quorum/);
  assert.match(await team.run("restore", inData("backups")).error(), /nothing was restored/);
  const drill = team.run("restore", inData("backups"), "--test-copy", "--yes");
  assert.match(await drill.error(), /a test copy must not replace/);
  assert.equal((await cluster.state()).supervisor, supervisor);
  await cluster.ctl("down");
  assert.match(await team.run("restore").error(), /a majority of the replicas is intact/);
});

test("one replica of three brings back every message", async () => {
  await lose("r1", "r3");
  assert.match(await team.run("restore", "--yes").output(), /Reading the replica \S+r2 .*Ready/s);
  assert.equal((await owner.send("GET", "/me")).status, 401);
  owner = await signedIn();
  assert.deepEqual(await owner.texts("general"), ["in the backup", "after the backup"]);
  assert.match(await cluster.ctl("settings"), /^keep +2 /m);
  const [aside] = (await readdir(cluster.data)).filter((name) => name.startsWith("replaced-"));
  assert.ok(existsSync(inData(aside, "r2", "log.db")));
});

test("going back to a backup keeps the sessions, because the replicas know the revocations", async () => {
  phone = await signedIn();
  await cluster.ctl("backup");
  const stolen = phone.copy();
  await phone.ok("POST", "/sign-out", {});
  await owner.post({ id: GENERAL }, "a mistake");
  await team.run("restore", inData("backups"), "--yes").output();
  assert.deepEqual(await owner.texts("general"), ["in the backup", "after the backup"]);
  assert.equal((await stolen.send("GET", "/me")).status, 401);
});

test("without a replica, a damaged backup gives way to the one before", async () => {
  await cluster.ctl("backup");
  await owner.post({ id: GENERAL }, "only in the damaged backup");
  await cluster.ctl("backup");
  const state = inData("backups", (await backups()).sort().at(-1), "state.db");
  await writeFile(state, (await readFile(state)).fill(7, 9000, 9100));
  await lose("r1", "r2", "r3");
  assert.match(await team.run("up").error(), /run `chatterbox restore/);
  assert.match(await team.run("restore", "--yes").output(), /WARNING: cannot restore .* is corrupt.*Ready/s);
  owner = await signedIn();
  assert.deepEqual(await owner.texts("general"), ["in the backup", "after the backup"]);
});

test("the archive is newer than the backups, needs its key, and goes on after the restore", async () => {
  const turnedOn = await cluster.ctl("backup", "to", archive.location, "--recipient", archive.key.recipient);
  assert.match(turnedOn, /The first copy is complete/);
  await cluster.ctl("backup");
  phone = await signedIn();
  beforeRestores = await owner.post({ id: GENERAL }, "only in the archive");
  await archive.archived(beforeRestores);
  await lose("r1", "r2", "r3");
  assert.match(await team.run("restore", "--yes").error(), /the archive .* is encrypted.*--identity/);
  const stranger = ["--identity", newKey(team.path()).identity];
  assert.match(await team.run("restore", ...stranger, "--yes").error(), /different key/);
  await rename(archive.folder, `${archive.folder}-unmounted`);
  assert.match(await team.run("restore", ...key, "--yes").error(), /may have newer data/);
  await rename(`${archive.folder}-unmounted`, archive.folder);
  await team.run("restore", ...key, "--yes").output();
  await archive.healthy(await owner.post({ id: GENERAL }, "in the second timeline"));

  await lose("r1", "r2", "r3");
  await team.run("restore", ...key, "--yes").output();
  await until("the gateway", async () => (await owner.send("GET", "/me")).status === 200);
  assert.deepEqual((await owner.texts("general")).slice(2), [
    "only in the archive",
    "in the second timeline",
  ]);
});

test("a point before earlier restores keeps the revocations that came after them", async () => {
  const stolen = phone.copy();
  await phone.ok("POST", "/sign-out", {});
  const output = await team
    .run("restore", ...key, "--to-slot", String(beforeRestores.slot), "--yes")
    .output();
  assert.match(output, /restored later.*stays revoked/s);
  assert.equal((await owner.texts("general")).at(-1), "only in the archive");
  assert.equal((await stolen.send("GET", "/me")).status, 401);
});

test("one replica keeps the sessions if a current archive ends no later", async () => {
  await archive.healthy(await owner.post({ id: GENERAL }, "the last one"));
  await lose("r1", "r2");
  await team.run("restore", ...key, "--yes").output();
  assert.equal((await owner.texts("general")).at(-1), "the last one");
});

test("an erased account gets its password back, unless the user had changed it", async () => {
  const secret = newSecret();
  await owner.ok("POST", "/invitations", { secret, role: "member", uses: 2 });
  const users = [await team.visitor().signUp("Ida", secret), await team.visitor().signUp("Eve", secret)];
  const backup = team.path("before-the-erasures");
  await team.run("backup", backup).output();
  await users[1].ok("POST", "/me/password", { current: PASSWORD, password: `new ${PASSWORD}` });
  for (const { id } of users) await owner.ok("POST", `/people/${id}/erase`, { messages: true });
  await team.run("restore", backup, ...key, "--yes").output();
  for (const { id } of users) await owner.ok("PATCH", `/people/${id}`, { active: true });
  assert.equal(await team.visitor().signIn("Ida", PASSWORD), "signed_in");
  assert.notEqual(await team.visitor().signIn("Eve", PASSWORD), "signed_in");
});
