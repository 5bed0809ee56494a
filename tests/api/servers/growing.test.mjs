// A cluster grows, loses servers and shrinks again, while a user writes. The tests build on each other.

import assert from "node:assert/strict";
import { cp, readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { GENERAL } from "../../support/client.mjs";
import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { newCid } from "../../support/credentials.mjs";
import { LoopbackServer } from "../../support/loopback-server.mjs";
import { eventually, until } from "../../support/waiting.mjs";

const run = (...words) => new Command(CHATTERBOX, words);
const storage = (await LoopbackServer.create("storage")).data;
const [archive, key] = [path.join(storage, "archive"), path.join(storage, "key.txt")];
await run("backup", "keygen", "--output", key).output();
const recipient = (await run("backup", "keygen", "--confirm", key).output()).trim();

const a = await LoopbackServer.first("a", { options: ["--archive-to", archive, "--recipient", recipient] });
const ann = await a.signUpOwner("Ann");
const file = Buffer.from("a file that must move with the voters");
const fileId = await ann.upload("plan.txt", file);
await ann.post({ id: GENERAL }, "0", { files: [fileId] });
const servers = { a };

// Sends numbered messages, each to any gateway that answers.
const acknowledged = ["0"];
let isWriting = true;
const writing = (async () => {
  while (isWriting) {
    const message = { cid: newCid(), body: String(acknowledged.length) };
    for (let attempt = 0; isWriting; attempt += 1) {
      const all = Object.values(servers);
      const client = Object.assign(all[attempt % all.length].client(ann), { retries: false });
      const reply = await client.send("POST", `/rooms/${GENERAL}/messages`, message).catch(() => {});
      await sleep(100);
      if (reply?.status < 300 && acknowledged.push(message.body)) break;
    }
  }
})();
after(() => {
  isWriting = false;
});

async function keepsWriting() {
  const count = acknowledged.length;
  await until("further messages", () => acknowledged.length > count + 2);
}

const replicaDirectories = async ({ data }) => (await readdir(data)).filter((name) => /^r\d$/.test(name));
const running = (status, duty) => status.servers.filter((one) => one[duty]).map(({ name }) => name);

test("three servers get one voter each, and a fourth is a standby", async () => {
  servers.b = await a.add("b");
  servers.c = await servers.b.add("c");
  assert.equal((await servers.c.settled({ a: 1, b: 1, c: 1 })).survives.any_server, true);
  servers.d = await a.add("d");
  const status = await servers.d.settled({ a: 1, b: 1, c: 1, d: 0 });
  assert.deepEqual([running(status, "membership"), running(status, "archiver")], [["a"], ["a"]]);
  await until("the surplus replicas to be deleted", async () => (await replicaDirectories(a)).length === 1);
  for (const server of Object.values(servers))
    assert.doesNotMatch(await server.run("up").output(), /not ready/, server.name);
  await keepsWriting();
});

test("the first server's voter, membership service and archiver fail over", async () => {
  await a.crash();
  const { slot } = await servers.b.client(ann).post(await servers.b.client(ann).create("later"), "archived?");
  await eventually(async () => {
    const status = await servers.c.status();
    const states = status.servers.map((one) => `${one.name} ${one.state} ${one.voters.length}`);
    assert.deepEqual(states, ["a down 0", "b up 1", "c up 1", "d up 1"]);
    assert.deepEqual([running(status, "membership"), running(status, "archiver")], [["b"], ["b"]]);
    assert.ok(status.backups.archive.slot >= slot, JSON.stringify(status.backups));
    assert.match(status.issues.map((one) => one.remedy).join(), /chatterbox server remove a/);
  });
  await keepsWriting();
});

test("a server that was removed while it was off has no access, and stops", async () => {
  const stolen = path.join(storage, "stolen");
  await cp(path.join(a.data, "tls/operator"), stolen, { recursive: true });
  const replica = `${servers.b.host}:${servers.b.port + 11}`;
  const readLog = () => run("log", replica, "--tls", stolen, "--data", storage).ended;
  assert.equal((await readLog()).status, 0);
  await servers.c.run("server", "remove", "a").output();
  await until("the certificate to be rejected", async () => (await readLog()).status === 1);

  assert.match(await a.run("up").error(), /this server was removed/);
  await until("its services to stop", async () => (await a.state()).processes.length === 0);
  assert.match(await a.run("up").error(), /this server was removed/);
  assert.match((await a.status()).words, /this server was removed/);
  await servers.b.settled({ b: 1, c: 1, d: 1 });
});

test("a removed server can join again, and a forced removal ends its open connections", async () => {
  await a.join(await servers.d.invite()).output();
  await servers.b.settled({ b: 1, c: 1, d: 1, a: 0 });
  // Without its supervisor, the server does not stop by itself. A thief would not stop it either.
  const { supervisor } = await a.state();
  process.kill(supervisor, "SIGKILL");
  delete servers.a;
  const onA = async () => {
    const replica = ["--replica", `${a.host}:${a.port + 11}`, "--tls", path.join(a.data, "tls/operator")];
    const { replicas } = JSON.parse((await run("status", "--json", ...replica).ended).stdout);
    return replicas.find(({ address }) => address.startsWith(`${a.host}:`));
  };
  await servers.b.run("server", "remove", "a", "--force").output();
  await until("the others to be out of its reach", async () => {
    const { decided } = await onA();
    await keepsWriting();
    await sleep(2000);
    return (await onA()).decided === decided;
  });
  await a.run("down").output();
});

test("kill takes the replica's name from status", async () => {
  const [voter] = (await servers.c.status()).servers.find(({ name }) => name === "c").voters;
  await eventually(async () => assert.match(await servers.c.run("kill", voter).output(), /^killed r\d{4}/));
  assert.match(await servers.c.run("kill", "r1").error(), /r1 is not on this server/);
  await servers.c.settled({ b: 1, c: 1, d: 1 });
});

test("a copy of a running server does not start", async () => {
  const copy = await LoopbackServer.create("copy");
  for (const name of ["cluster.json", "server", "tls"])
    await cp(path.join(servers.c.data, name), path.join(copy.data, name), { recursive: true });
  assert.match(await copy.run("up", "--port", String(copy.port)).error(), /is a copy of the server c/);
});

test("a server restores a roster that was deleted while it runs", async () => {
  const roster = path.join(servers.c.data, "server/roster.pb");
  await rm(roster);
  await eventually(() => readFile(roster));
  await servers.c.settled({ b: 1, c: 1, d: 1 });
});

test("the cluster restarts as a whole, and shrinks to one server", async () => {
  const { b, c, d } = servers;
  await Promise.all([b, c, d].map((server) => server.crash()));
  await Promise.all([b, c, d].map((server) => server.run("up").output()));
  await b.settled({ b: 1, c: 1, d: 1 });

  assert.match(await b.run("server", "remove", "b").output(), /Removed b.*does not tolerate a failure/s);
  await d.settled({ c: 2, d: 1 });
  assert.doesNotMatch(await d.run("up").output(), /not ready/);
  await c.crash();
  await eventually(async () => assert.match(await d.run("up").output(), /it is not ready/));
  assert.match(await d.run("server", "remove", "c").error(), /no quorum without c/);
  assert.match(await d.run("server", "remove", "c", "--force").error(), /no quorum without c/);
  await c.run("up").output();
  await d.settled({ c: 2, d: 1 });
  await d.run("server", "remove", "c").output();
  await d.settled({ d: 3 });
  assert.match(await d.run("server", "remove", "d").error(), /last server/);
  await keepsWriting();
});

test("nothing was lost, and a backup has no private key", async () => {
  isWriting = false;
  await writing;
  const client = servers.d.client(ann);
  assert.deepEqual((await client.texts("general")).slice(0, acknowledged.length), acknowledged);
  assert.deepEqual(await client.bytes(`/files/${fileId}/plan.txt`), file);
  await servers.d.run("verify", "--deep").output();

  const backup = path.join(storage, "backup");
  await servers.d.run("backup", path.join(storage, "encrypted")).output();
  assert.ok(!(await readdir(path.join(storage, "encrypted"))).includes("state.db"), "the copied key is used");
  await servers.d.run("backup", backup, "--recipient", "").output();
  assert.ok((await readdir(backup)).includes("state.db"));
  for (const entry of await readdir(backup, { recursive: true, withFileTypes: true }))
    if (entry.isFile())
      assert.ok(
        !(await readFile(path.join(entry.parentPath, entry.name))).includes("PRIVATE KEY"),
        entry.name,
      );
});
