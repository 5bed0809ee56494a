// Who may join a cluster, and what a machine hears that may not.

import assert from "node:assert/strict";
import { readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { reservePorts } from "../../support/cluster.mjs";
import { LoopbackServer } from "../../support/loopback-server.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { eventually, until } from "../../support/waiting.mjs";

await MovedClock.requireLibrary();
const first = await LoopbackServer.first("first", { options: ["--replicas", "1"] });
await first.signUpOwner("Ann");
const other = await LoopbackServer.first("other", { options: ["--replicas", "1"] });
const second = await LoopbackServer.create("second");
const names = async (server) => (await server.status()).servers.map(({ name }) => name);

/** Changes one character of a token: one of the CA's pin, or one of the secret at its end. */
const changed = (token, at) => token.slice(0, at) + (token.at(at) === "A" ? "B" : "A") + token.slice(at + 1);

test("a wrong token is rejected with its reason", async () => {
  const [address, token] = await first.invite();
  const [, foreign] = await other.invite();
  for (const [wrong, message] of [
    [token.slice(0, -5), /not a complete join token/],
    [changed(token, token.length - 5), /the token is not valid/],
    [changed(token, 12), /not created by the server at/],
    [foreign, /not created by the server at/],
  ]) {
    const error = await second.join([address, wrong]).error();
    assert.match(error, message);
    assert.ok(!error.includes(wrong), error);
  }
  assert.deepEqual(await names(first), ["first"]);
});

test("an expired or revoked token is rejected", async () => {
  const ids = async () => (await other.run("server", "tokens").output()).match(/^[0-9a-f]{8}/gm);
  const before = await ids();
  const brief = await other.invite("--ttl", "1s");
  await until("the token to expire", async () => (await ids()).length === before.length);
  assert.match(await second.join(brief).error(), /the token has expired/);

  const invitation = await other.invite();
  const id = (await ids()).find((one) => !before.includes(one));
  await other.run("server", "revoke", id).output();
  assert.match(await second.join(invitation).error(), /the token was revoked/);
  assert.deepEqual(await ids(), before);
});

test("a wrong address, port or clock is named", async () => {
  const [address, token] = await first.invite();
  const at = (port) => second.join([`${first.host}:${port}`, token]).error();
  assert.match(await at(first.port + 19), /cannot connect to 127\.0\.0\.\d+:\d+ \(Connection refused/);
  assert.match(await second.join([`127.0.0.1:${first.port}`, token]).error(), /is not the port on which/);

  const clock = await MovedClock.create();
  const late = await LoopbackServer.create("late", clock.env);
  clock.advance(400 * 24 * 60);
  assert.match(await late.join([address, token]).error(), /clock is \d+ ?d.* ahead of that of first/);
  assert.deepEqual(await names(first), ["first"]);
});

test("joining never deletes accounts", async () => {
  const busy = await LoopbackServer.local("busy", { options: ["--replicas", "1"] });
  const ben = await busy.signUpOwner("Ben");
  assert.match(await busy.join(await first.invite()).error(), /has a cluster of its own/);
  assert.equal((await ben.me()).name, "Ben");
  await busy.run("down").output();
  assert.match(await busy.join(await first.invite()).error(), /has a cluster of its own/);
  assert.match(await first.join(await other.invite()).error(), /has a cluster of its own/);
  await rm(path.join(first.data, "server/joining"), { recursive: true });
});

test("a server joins with the token on standard input, and a second join changes nothing", async () => {
  const invitation = await first.invite();
  assert.equal(await second.joinWithInput(invitation), 0);
  const { voter_names } = await second.settled({ first: 2, second: 1 });
  assert.match(await second.join(invitation).output(), /already belongs to the cluster/);
  assert.deepEqual((await first.settled({ first: 2, second: 1 })).voter_names, voter_names);

  const namesake = await LoopbackServer.create("second");
  assert.match(await namesake.join(invitation).error(), /already has the name second/);
});

test("an empty local cluster is replaced, and its machine gets a new key", async () => {
  const third = await LoopbackServer.local("third", { env: { CHATTERBOX_GATEWAY_SENDS_BURST: "7" } });
  const key = (server) => readFile(path.join(server.data, "tls/ca/ca.key"), "utf8");
  const before = await key(third);
  await third.join(await second.invite()).output();
  assert.equal(new Set([before, ...(await Promise.all([first, second, third].map(key)))]).size, 4);
  await eventually(async () => {
    const { issues, survives, cluster_id } = await third.status();
    assert.equal(cluster_id, (await first.status()).cluster_id);
    assert.equal(survives.any_server, true);
    const message = "first and third have different settings: CHATTERBOX_GATEWAY_SENDS_BURST";
    assert.deepEqual(
      issues.map((one) => one.message),
      [message],
    );
  });
  await second.run("set", "sends_burst=8").output();
  assert.match(await third.run("settings").output(), /sends_burst +8 +chatterbox set on second/);
  await eventually(async () => assert.deepEqual((await third.status()).issues, []));
});

test("a token can be revoked on another server, and is stored nowhere", async () => {
  const invitation = await first.invite("--ttl", "9d");
  const id = await until(
    "the token to reach the other server",
    async () => /^(\S+) +first +8 ?d/m.exec(await second.run("server", "tokens").output())?.[1],
  );
  await second.run("server", "revoke", id).output();
  const fourth = await LoopbackServer.create("fourth");
  assert.match(await fourth.join(invitation).error(), /revoked/);

  const secret = Buffer.from(invitation[1].split(".")[1], "base64url").subarray(32);
  for (const folder of ["server", "logs"])
    for (const file of await readdir(path.join(first.data, folder))) {
      const content = await readFile(path.join(first.data, folder, file));
      assert.ok(!content.includes(secret) && !content.includes(invitation[1]), file);
    }
});

test("one of two servers stays if they remove each other at the same moment", async () => {
  const last = await other.add("last");
  await other.settled({ other: 2, last: 1 });
  const removals = [other.run("server", "remove", "last"), last.run("server", "remove", "other")];
  const statuses = (await Promise.all(removals.map(({ ended }) => ended))).map(({ status }) => status);
  assert.deepEqual(statuses.toSorted(), [0, 1]);
  const stays = statuses[0] === 0 ? other : last;
  await stays.settled({ [stays.name]: 3 });
  await stays.invite();
});

test("servers that all changed their addresses find each other by a repeated join", async () => {
  const one = await LoopbackServer.first("one", { options: ["--replicas", "1"] });
  // It has been set up as a first server by mistake, but has no accounts.
  const two = await LoopbackServer.first("two", { options: ["--replicas", "1"] });
  await two.join(await one.invite()).output();
  await one.settled({ one: 2, two: 1 });
  assert.match(await two.join(await first.invite()).error(), /already belongs to a cluster/);

  // On loopback the old hosts still lead to the servers, but the old ports do not.
  await Promise.all([one, two].map((server) => server.run("down").output()));
  for (const server of [one, two]) server.port = await reservePorts();
  await one.run("up", "--port", String(one.port)).output();
  const alone = await two.run("up", "--port", String(two.port), "--timeout", "3").error();
  assert.match(alone, /not ready within 3 s/);
  await two.join(await one.invite()).output();
  await two.settled({ one: 2, two: 1 });

  // A server that was removed while it was off needs only one join, too.
  await two.run("down").output();
  await one.run("server", "remove", "two").output();
  assert.match(await two.join(await one.invite()).output(), /Joining as two/);
  await two.settled({ one: 2, two: 1 });
});
