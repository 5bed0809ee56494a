// Without a leader, a replica cannot learn of revoked sessions. After 30 s it serves nobody, but signs nobody out.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Client } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { until } from "../../support/waiting.mjs";
import { checkMessages, meet } from "../src/conversation.mjs";
import { setUp } from "../src/setup.mjs";
import { untilStored } from "../src/storage.mjs";

const { cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["alice", "bob"] });
const [alice, bob] = users;

test("confirms no session without a leader, while the web app keeps its history and outbox", async () => {
  await meet(alice, bob, "alone");
  await bob.send("before the outage");
  await untilStored(alice, "before the outage");
  const carol = await new Client(cluster.url).signUp("carol");
  const token = new Client(cluster.url, { token: await carol.newToken("read") });
  const socket = await carol.connect();
  const readStatuses = async () => {
    const replies = [await carol.send("GET", "/rooms/1/events"), await token.mcp("tools/list")];
    return replies.map(({ status }) => status);
  };

  const [leader, followers] = [await cluster.leader(), await cluster.followers()];
  for (const name of followers) await cluster.pause(name);
  assert.deepEqual(await readStatuses(), [200, 200], "a short outage stops no read");
  await alice.send("during the outage");
  await until("the gateway to close the socket", () => socket.isClosed);
  assert.equal(socket.closeCode, 4409);
  assert.deepEqual(await readStatuses(), [503, 503]);

  await cluster.kill(leader);
  await until("the replica to restart", async () => {
    const { replicas } = await carol.ok("GET", "/cluster");
    return replicas.some(({ role }) => role === "follower" || role === "candidate");
  });
  assert.deepEqual(await readStatuses(), [503, 503], "a restart gives no more time");

  await expect(alice.id("banner")).toContainText("Sending is paused: 2 of 3 servers are down.");
  await alice.page.reload();
  await alice.sees("before the outage");
  await alice.sees("during the outage");
  await expect(alice.id("banner")).toContainText("Sending is paused: 2 of 3 servers are down.");

  for (const name of followers) await cluster.resume(name);
  await bob.sees("during the outage", 60_000);
  await checkMessages(alice, bob, ["before the outage", "during the outage"]);
  assert.deepEqual(await readStatuses(), [200, 200]);
});
