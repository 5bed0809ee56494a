// Owners, admins and an uptime checker learn of a problem and of its end. tests/servers/problems.test.mjs causes
// more kinds, on packaged servers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Team } from "../../support/team.mjs";
import { eventually, until } from "../../support/waiting.mjs";

const team = await Team.start({
  replicas: 3,
  gateways: 2,
  mail: true,
  env: { CHATTERBOX_GATEWAY_PROBLEM_AFTER_SECONDS: "5" },
  clients: { retries: true },
});
const { cluster, owner, mail } = team;
await team.confirmAddress(owner, "owner@example.org");
const admin = await team.signUp("Admin", { role: "admin" });
const member = await team.signUp("Member");

const uptime = () => fetch(`${cluster.url}/health/cluster`);
const untilUptime = (status) => until(`status ${status}`, async () => (await uptime()).status === status);
const emailsAbout = (pattern) => mail.emails.items.filter((email) => pattern.test(email.body));

async function messagesOf(client) {
  const rooms = (await client.rooms()).filter(({ kind }) => kind === "direct");
  return (await Promise.all(rooms.map((room) => client.texts(room)))).flat();
}

test("a healthy cluster is silent, and only admins see the list", async () => {
  await sleep(7000);
  assert.deepEqual(await admin.ok("GET", "/problems"), { problems: [] });
  assert.equal((await member.send("GET", "/problems")).status, 403);
  assert.equal((await uptime()).status, 200);
  assert.deepEqual([await messagesOf(owner), mail.emails.items], [[], []]);
});

test("an owner is told once, also by gateways that restart meanwhile", async () => {
  const [follower] = await cluster.followers();
  await cluster.pause(follower);
  const [began, ended] = ["has a problem", "has ended"].map(
    (words) => new RegExp(`${words}: ${follower} at .* not respond`),
  );
  await until("an email", () => emailsAbout(began).length > 0);
  await untilUptime(503);
  assert.doesNotMatch(await (await uptime()).text(), /127\.0\.0\.1/);
  assert.ok((await admin.ok("GET", "/problems")).problems.some(({ id }) => id.startsWith("replica-down:")));

  await eventually(async () => assert.ok((await messagesOf(owner)).some((text) => began.test(text))));
  await cluster.ctl("set", "mail_hours=5");
  await untilUptime(503);
  await sleep(10_000);
  await cluster.resume(follower);
  await untilUptime(200);
  await eventually(async () => {
    const texts = await messagesOf(owner);
    for (const pattern of [began, ended])
      assert.deepEqual(
        [texts.filter((text) => pattern.test(text)).length, emailsAbout(pattern).length],
        [1, 1],
      );
  });
  assert.deepEqual(await messagesOf(admin), []);
});

test("without a quorum the email comes at once, and the message afterwards", async () => {
  const followers = await cluster.followers();
  for (const name of followers) await cluster.pause(name);
  await until("an email", () => emailsAbout(/has a problem: no quorum.*restore\.md/s).length > 0);
  assert.equal((await uptime()).status, 503);
  for (const name of followers) await cluster.resume(name);
  await eventually(async () =>
    assert.match((await messagesOf(owner)).join(), /has a problem: no quorum.*has ended: no quorum/s),
  );
  await untilUptime(200);
});

test("another gateway tells the owner if the first one does not", async (t) => {
  t.after(
    await cluster.addGateway({
      CHATTERBOX_GATEWAY_NAME: "a",
      CHATTERBOX_GATEWAY_PROBLEM_AFTER_SECONDS: "3600",
    }),
  );
  await until("the gateway", async () =>
    (await cluster.status()).gateways.some((one) => one.name === "a" && one.can_send),
  );
  const [follower] = await cluster.followers();
  const told = () => emailsAbout(new RegExp(`has a problem: ${follower} at `)).length;
  const before = told();
  await cluster.pause(follower);
  await until("an email", () => told() > before);
  await cluster.resume(follower);
});
