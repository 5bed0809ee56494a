// A notification appears once although the leader and the gateways die right after the message.
//
// PEOPLE=30 ROUNDS=35 node --test outages/push-failover.test.mjs measures how many arrive twice. A message
// mentions at most 32 people.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { PushService, signUp } from "../../support/servers/push-service.mjs";
import { ServiceWorker } from "../src/service-worker.mjs";
import { setUp } from "../src/setup.mjs";

const ROUNDS = Number(process.env.ROUNDS ?? 2);
const PEOPLE = Number(process.env.PEOPLE ?? 1);
const { cluster, users } = await setUp({
  chromium: { full: true },
  cluster: { replicas: 3, gateways: 2, env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1" } },
  users: [["ann", { permissions: ["notifications"] }]],
});
const service = await PushService.start();
after(() => service.stop());

/** Repeats a request, as clients do, until a gateway answers. */
async function insist(call) {
  for (;;) {
    const answer = await call().catch(() => undefined);
    if (answer?.ok) return answer.json().catch(() => undefined);
    await new Promise((done) => setTimeout(done, 50));
  }
}

test("notifies once although the leader and all gateways are killed", async () => {
  const worker = await ServiceWorker.of(users[0].page, cluster.url);
  const names = Array.from({ length: PEOPLE }, (_, index) => `Cy${index}`);
  for (const [index, name] of names.entries()) {
    const person = await signUp(cluster.url, name);
    await person.notifications();
    await insist(() => person.call("PUT", "me/push", service.subscription(index)));
  }
  const bob = await signUp(cluster.url, "Bob");
  let received = 0;
  let alerts = 0;
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const message = { cid: bob.cid(), body: `${names.map((name) => `@${name}`).join(" ")} round ${round}` };
    const { seq } = await insist(() => bob.call("POST", "rooms/1/messages", message));
    const sent = Date.now();
    const leader = await cluster.leader();
    await Promise.all([leader, "gateway-1", "gateway-2"].map((name) => cluster.kill(name)));
    const waiting = new Set(names.keys());
    while (waiting.size > 0) {
      const { to, payload } = await service.next();
      received += 1;
      // One browser stands for all people, so each has a room of their own there.
      const room = Number(to);
      await worker.deliver({ ...payload, room });
      const { silent } = (await worker.notifications()).find((shown) => shown.room === room);
      if (!silent) alerts += 1;
      if (payload.seq === seq) waiting.delete(room);
    }
    times.push(Date.now() - sent);
  }
  times.sort((a, b) => a - b);
  const expected = ROUNDS * PEOPLE;
  const middle = times[times.length >> 1];
  console.log(`${expected} notifications, ${received - expected} delivered again, ${alerts - expected} with a sound`);
  console.log(`${middle} ms median until the last one of a round, ${times.at(-1)} ms at most`);
  assert.equal(alerts, expected, "a repeated notification replaces the first one silently");
});
