// Emails, push notifications, webhook calls, reminders and scheduled messages all arrive, while users write
// and the gateways and the leader are killed.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { newCid } from "../../support/credentials.mjs";
import { MINUTE_MS } from "../../support/moved-clock.mjs";
import { directRoom, waitForMessage } from "../features/delivery/src/arrivals.mjs";
import { Browser, Integration } from "../features/delivery/src/recipients.mjs";
import { Scene } from "../features/delivery/src/scene.mjs";
import { column, expectStatus, soon } from "../features/src/checks.mjs";
import { bodies } from "../features/src/steps.mjs";

/** Each round makes 200 jobs of each kind, and kills processes while they are under way. */
const ROUNDS = [0, 1, 2, 3, 4];
const USERS = 200;
const INTEGRATIONS = 10;
const BUILDS = USERS / INTEGRATIONS;
/** For one message, including elections. */
const COMMIT_TIMEOUT_MS = 30_000;

const SETTINGS = {
  CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0",
  CHATTERBOX_GATEWAY_MAIL_HOURS: "0",
  CHATTERBOX_GATEWAY_SIGN_UPS_PER_SECOND: "1000",
  CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS: "10000",
};

/** Sends five messages per second until `signal` aborts, and returns their number. Catches up after outages. */
async function write(user, room, signal) {
  const start = Date.now();
  let count = 0;
  for (; !signal.aborted; count += 1) {
    await sleep(start + count * 200 - Date.now());
    const frame = { t: "send", cid: newCid(), room: room.id, body: `${user.name} ${count}` };
    const deadline = Date.now() + COMMIT_TIMEOUT_MS;
    let reply;
    while (reply === undefined) {
      assert.ok(Date.now() < deadline, `"${frame.body}" was not acknowledged`);
      if (user.socket?.isClosed !== false) user.socket = await sleep(20).then(() => user.connect());
      reply = await user.socket.ask(frame, deadline);
    }
    assert.equal(reply.t, "ack", JSON.stringify(reply));
  }
  return count;
}

/** Sends the same request as each user, 20 at a time. */
async function callAsEach(users, route, body) {
  for (let first = 0; first < users.length; first += 20)
    await Promise.all(users.slice(first, first + 20).map((user) => expectStatus(user, 204, route, body)));
}

/** `mention` causes an email and a push notification for each user. */
async function makeJobs(scene, users, round, mention) {
  const { clock, room } = scene;
  const entry = { room: room.id, at_ms: clock.now() + MINUTE_MS, body: `entry ${round}` };
  await callAsEach(users, "POST /later/scheduled", entry);
  clock.advance(1);
  await callAsEach(users, "POST /reminders", { at_ms: clock.now(), text: `round ${round}` });
  for (let number = round * BUILDS; number < (round + 1) * BUILDS; number += 1)
    await scene.post(`build ${number}`);
  await scene.post(mention);
}

/** A request of a gateway that has died does not count: the next gateway must repeat it. */
async function receivePush(browser, text) {
  for (;;) {
    const request = await browser.next();
    const counts = request.content.payload.body === text && !request.isAbandoned;
    request.respond(201);
    if (counts) return;
  }
}

/** Messages may be repeated, but none may come before an earlier one was answered. */
async function receiveCalls(integration, round) {
  let next = round * BUILDS;
  while (next < (round + 1) * BUILDS) {
    const request = await integration.next();
    const number = Number(/^build (\d+)$/.exec(request.content.text)[1]);
    assert.ok(number <= next, `build ${number} came before build ${next}`);
    if (number === next && !request.isAbandoned) next += 1;
    request.respond();
  }
}

async function receiveEmails(scene, text) {
  const recipients = new Set();
  while (recipients.size < USERS) {
    const email = await scene.nextEmail();
    if (email.body.includes(text)) recipients.add(email.recipient);
  }
}

test("delivers a thousand jobs of each kind while gateways and leaders die", async (t) => {
  const scene = await Scene.alone(t, { replicas: 3, gateways: 2, env: SETTINGS });
  const { cluster, room } = scene;
  const [users, browsers, integrations] = [[], [], []];
  for (let number = 0; number < USERS; number += 1) {
    users.push(await scene.memberWithEmail(`user${number}`));
    browsers.push(await Browser.subscribe(scene, users.at(-1)));
  }
  for (let number = 0; number < INTEGRATIONS; number += 1)
    integrations.push(await Integration.register(scene, `CI ${number}`, { room: room.id, words: ["build"] }));
  const load = new AbortController();
  scene.onEnd(() => load.abort());
  const writers = [await scene.member("flow0"), await scene.member("flow1")];
  const written = Promise.all(writers.map((user) => write(user, room, load.signal)));

  for (const round of ROUNDS) {
    const mention = `@room round ${round}`;
    await makeJobs(scene, users, round, mention);
    // No request has been answered yet. Either gateway may hold the lease, so both die in the even rounds.
    // In the odd rounds, one lives through the change of leader.
    const gateways = { 1: ["gateway-2"], 3: ["gateway-1"] }[round] ?? ["gateway-1", "gateway-2"];
    await cluster.halt([await cluster.leader(), ...gateways]);
    // Respond without waiting for the restart: a gateway that has survived gives up on a webhook after 10 s.
    await Promise.all([
      cluster.revive(),
      ...browsers.map((browser) => receivePush(browser, mention)),
      ...integrations.map((integration) => receiveCalls(integration, round)),
      receiveEmails(scene, mention),
    ]);
  }

  load.abort();
  const [first, second] = await written;
  assert.ok(first + second > 100, "there was hardly any load");
  const reminders = ROUNDS.map((round) => `⏰ round ${round}`);
  for (const user of users) {
    const direct = await directRoom(user, "Reminders");
    await waitForMessage(user, direct, reminders.at(-1));
    assert.deepEqual(await bodies(user, direct), reminders, user.name);
  }
  for (const user of users)
    await soon(async () => assert.deepEqual((await user.ok("GET", "/later")).scheduled, []));
  const history = await scene.owner.messages(room);
  const entries = ROUNDS.map((round) => `entry ${round}`);
  for (const user of users) {
    const own = history.filter((message) => message.author.id === user.id);
    assert.deepEqual(column(own, "body"), entries, user.name);
  }
});
