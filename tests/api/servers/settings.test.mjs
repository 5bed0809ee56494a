// Settings have one home: `set` validates and stores them, and no start or restore forgets them.

import assert from "node:assert/strict";
import { readdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { LoopbackServer } from "../../support/loopback-server.mjs";
import { MailServer } from "../../support/servers/mail-server.mjs";

const mail = await MailServer.start();
after(() => mail.stop());
const server = await LoopbackServer.local("home", { env: { CHATTERBOX_GATEWAY_MAIL_HOURS: "5" } });
const storage = (await LoopbackServer.create("storage")).data;
const ann = await server.signUpOwner("Ann");

const set = (...assignments) => server.run("set", ...assignments);
const settings = (one = server) => one.run("settings").output();
const pids = async () =>
  Object.fromEntries((await server.state()).processes.map(({ name, pid }) => [name, pid]));
const sendsEmail = async (client) =>
  (await client.ok("POST", "/jobs/test-mail", { email: "ann@example.org" })).sent;

async function restart(env) {
  await server.run("down").output();
  server.env = env;
  await server.run("up").output();
}

test("an invalid value changes nothing, and its error names the cause", async () => {
  const before = [await settings(), await pids()];
  for (const [assignments, message] of [
    [["sends_burst=many"], /sends_burst.*many/s],
    [["mail_hours=6", "smtp_uri=x"], /did you mean `smtp_url`/],
    [["smtp_url=smtps://ann:hunter2@mail.example.org"], /mail_from/],
    [["listen=0.0.0.0:80"], /the supervisor chooses/],
    [["metrics=127.0.0.1:9"], /gateway\.metrics/],
    [["public_tls=/nowhere"], /public_tls.*tls\.crt/s],
    [["archive_to=/mnt/archive"], /backup keygen/],
    [["file_storage=s3://bucket/files"], /credentials/],
    [["copy_to=s3:/typo"], /s3:\/\/BUCKET/],
    [["archive_window=banana"], /banana/],
    [["aws_acess_key_id=hunter2"], /did you mean `aws_access_key_id`/],
    [["domain=192.0.2.1"], /DNS name/],
  ]) {
    const error = await set(...assignments).error();
    assert.match(error, message);
    assert.doesNotMatch(error, /hunter2/);
  }
  assert.deepEqual([await settings(), await pids()], before);
});

test("a change restarts only the service that has the setting, and no secret is shown", async () => {
  const before = await pids();
  const values = [`smtp_url=${mail.url}`, "mail_from=chat@example.org", `public_url=${server.url}`];
  assert.match(
    await set(...values, "turn_secret=hunter2", "turn_urls=turn:localhost").output(),
    /Applied on/,
  );
  assert.equal(await sendsEmail(ann), true);
  const now = await pids();
  assert.deepEqual(
    Object.keys(now).filter((name) => now[name] !== before[name]),
    ["gateway-1"],
  );
  const shown = await settings();
  assert.match(shown, /gateway\.smtp_url +\(hidden\) +chatterbox set on /);
  assert.match(shown, /gateway\.mail_hours +5 +the environment of /);
  assert.match(shown, /replica\.readers +2 +default/);
  assert.doesNotMatch(shown + (await server.run("log", "r1", "--decode").output()), /hunter2/);
});

test("replicas restart one at a time", async () => {
  const before = await pids();
  await set("readers=3").output();
  const now = await pids();
  for (const name of ["r1", "r2", "r3"]) assert.notEqual(now[name], before[name]);
  assert.equal((await server.status()).up, 3);
});

test("a start changes a setting only by a variable that is new", async () => {
  await set("mail_hours=6").output();
  for (const [env, hours] of [
    [server.env, 6],
    [{}, 6],
    [{ CHATTERBOX_GATEWAY_MAIL_HOURS: "7" }, 7],
    [{ CHATTERBOX_GATEWAY_MAIL_HOURS: "" }, 4],
  ]) {
    await restart(env);
    assert.match(await settings(), new RegExp(`mail_hours +${hours} `));
  }
  assert.equal(await sendsEmail(ann), true);
});

test("a backup uses the stored keys, and its restore has the settings but does not write to the archive", async () => {
  const [key, backup] = [path.join(storage, "key.txt"), path.join(storage, "backup")];
  const keygen = (option) => new Command(CHATTERBOX, ["backup", "keygen", option, key]).output();
  await keygen("--output");
  const recipient = (await keygen("--confirm")).trim();
  await set(`backup_recipients=${recipient}`, `archive_to=${path.join(storage, "archive")}`).output();
  await server.run("backup", backup).output();
  assert.ok(!(await readdir(backup)).includes("state.db"));

  const restored = await LoopbackServer.create("restored");
  await restored
    .run("restore", backup, "--identity", key, "--keep-access", "--port", String(restored.port))
    .output();
  await restored.run("up").output();
  assert.equal(await sendsEmail(restored.client(ann)), true);
  assert.match(await settings(restored), /archive_to +- .*backup_recipients +age1/s);

  await set("archive_to=").output();
  assert.equal((await server.status()).backups.archive, null);
});

test("a server gets its settings back from its replicas if its roster is lost or damaged", async () => {
  const roster = path.join(server.data, "server/roster.pb");
  for (const lose of [() => rm(roster), () => writeFile(roster, Buffer.alloc(500))]) {
    await server.run("down").output();
    await lose();
    assert.match(await server.run("up").output(), /Using the settings that the data contains/);
    assert.equal(await sendsEmail(ann), true);
  }
});

test("a command that finds no cluster fails", async () => {
  for (const words of [["down"], ["purge", "--yes"], ["settings"], ["set", "mail_hours=1"]])
    await new Command(CHATTERBOX, [...words, "--data", path.join(storage, "nothing")]).error();
});
