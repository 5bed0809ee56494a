// Push notifications reach the browsers of users who have closed the web app.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HOUR_MS } from "../../../../support/moved-clock.mjs";
import { assertFields, assertStarts, column, expectStatus, soon } from "../../src/checks.mjs";
import { changeAccount, connect, createToken } from "../../src/steps.mjs";
import { forbiddenUrls } from "../src/addresses.mjs";
import { sendAndAwaitPresence } from "../src/arrivals.mjs";
import { Browser } from "../src/recipients.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock, cluster } = team;

const isSubscribed = async (user) => (await user.ok("GET", "/me/notifications")).subscribed === true;
const setPreferences = (user, preferences) =>
  expectStatus(user, 204, "PUT /me/notifications", { preferences });

/** A scene with one subscribed user. `atCy` mentions that user. */
async function start(t) {
  const scene = await Scene.on(t, team);
  const cy = await scene.member("Cy");
  assert.equal(await isSubscribed(cy), false);
  const browser = await Browser.subscribe(scene, cy);
  return { scene, room: scene.room.id, cy, browser, atCy: `@${cy.name}` };
}

test("notifies of what concerns the user and follows the preferences", async (t) => {
  const { scene, room, cy, browser, atCy } = await start(t);
  assert.equal(await isSubscribed(cy), true);
  // A notification for Wes shows that the gateway has handled a message that mentions both.
  const wes = await scene.member("Wes");
  const witness = await Browser.subscribe(scene, wes);
  const atBoth = `${atCy} @${wes.name}`;

  const board = await owner.create(scene.name("board"), { private: true });
  await scene.post(`${atCy} is not in this room`, { room: board });
  await scene.post("nothing for anyone");
  await scene.post(`${atCy} a note to myself`, { as: cy });
  const shown = { title: `Olga · #${scene.room.name}`, body: `${atCy} the **disk** is full` };
  const data = { room, seq: await scene.post(shown.body) };
  const mention = await browser.expect(shown.body);
  const notification = { ...shown, lang: "en", tag: `room-${room}`, data };
  assert.deepEqual(mention.content.payload, { ...data, ...shown, count: 1, notification });
  assert.equal(mention.headers.urgency, "high");

  const direct = await scene.directRoomWith(cy);
  await scene.post("psst", { room: direct });
  assertFields((await browser.expect("psst")).content.payload, { room: direct.id, title: "Olga" });

  await setPreferences(cy, { hide_text: true, keywords: ["lunch"] });
  const lunch = await scene.post("Lunch!");
  const hidden = await browser.expect("");
  assertFields(hidden.content.payload, { seq: lunch, title: "" });
  assert.equal(hidden.headers.urgency, "normal");

  await setPreferences(cy, { paused_until_ms: clock.now() + HOUR_MS });
  await scene.post(`${atBoth} in the pause`);
  await witness.expect(`${atBoth} in the pause`);
  // The VAPID token also expires within a day, so the gateway has to sign a new one.
  clock.advance(24 * 60);
  await scene.post(`${atCy} after the pause`);
  await browser.expect(`${atCy} after the pause`);

  // An open web app notifies by itself, unless its user is away.
  const socket = await connect(t, cy);
  await sendAndAwaitPresence(socket, { t: "watch", people: [cy.id] }, "online");
  const seq = await scene.post(`${atBoth} on the page`);
  await witness.expect(`${atBoth} on the page`);
  await socket.request({ t: "read", room, seq });
  await sendAndAwaitPresence(socket, { t: "away", away: true }, "away");
  await scene.post(`${atCy} away`);
  await browser.expect(`${atCy} away`);

  // A user who leaves without reading a message is notified after all.
  await sendAndAwaitPresence(socket, { t: "away", away: false }, "online");
  await scene.post(`${atBoth} unseen`);
  await witness.expect(`${atBoth} unseen`);
  assert.equal(browser.unread, 0);
  await sendAndAwaitPresence(socket, { t: "away", away: true }, "away");
  clock.advance(1);
  await browser.expect(`${atBoth} unseen`);
});

test("retries a busy service and stops for ended subscriptions", async (t) => {
  const { scene, cy, browser } = await start(t);
  const { subscription } = browser;
  for (const endpoint of await forbiddenUrls(t)) {
    const { error } = await expectStatus(cy, 400, "PUT /me/push", { ...subscription, endpoint });
    assertStarts(error.message, "endpoint: ");
  }
  await expectStatus(cy, 400, "PUT /me/push", {
    ...subscription,
    keys: { ...subscription.keys, p256dh: "AAAA" },
  });
  await expectStatus(await scene.bot("Robot"), 403, "PUT /me/push", subscription);

  const [unsubscribed, signedOut] = [await scene.signIn(cy), await scene.signIn(cy)];
  const deactivated = await scene.member("Dan");
  const ended = [];
  for (const user of [unsubscribed, signedOut, deactivated]) ended.push(await Browser.subscribe(scene, user));
  await scene.post("@room first");
  for (const one of [...ended, browser]) await one.expect("@room first");
  await expectStatus(unsubscribed, 204, "DELETE /me/push");
  await expectStatus(signedOut, 204, "POST /sign-out");
  await changeAccount(team, deactivated, { active: false });

  await scene.post("@room second");
  (await browser.hold("@room second")).respond(429, { "retry-after": "1" });
  const retry = await browser.hold("@room second");
  assert.deepEqual(column(ended, "unread"), [0, 0, 0]);

  assert.equal(await isSubscribed(cy), true);
  retry.respond(410);
  await soon(async () => assert.equal(await isSubscribed(cy), false));
});

test("repeats a notification that a crash interrupted so that it replaces the first", async (t) => {
  const { scene, browser, atCy } = await start(t);
  await scene.post(`${atCy} one`);
  const interrupted = await browser.hold(`${atCy} one`);

  // Moving the clock ends the lease of the gateway that was sending.
  await cluster.crash();
  clock.advance(1);
  const repeated = await browser.expect(`${atCy} one`);
  assert.deepEqual(repeated.content.payload, interrupted.content.payload);
  assert.ok(interrupted.headers.topic);
  assert.equal(repeated.headers.topic, interrupted.headers.topic);

  await scene.post(`${atCy} two`);
  await browser.expect(`${atCy} two`);
});

test("keeps a waiting notification for each room while it is due", async (t) => {
  const { scene, room, cy, browser, atCy } = await start(t);
  const wes = await scene.member("Wes");
  const witness = await Browser.subscribe(scene, wes);
  const direct = await scene.directRoomWith(cy);

  // The others wait behind this request.
  await scene.post(`${atCy} first`);
  const inFlight = await browser.hold(`${atCy} first`);
  await scene.post("psst", { room: direct });
  await scene.post(`${atCy} second`);
  await scene.post(`${atCy} third`);
  const seq = await scene.post(`${atCy} @${wes.name} a mistake`);
  await witness.expect(`${atCy} @${wes.name} a mistake`);
  await owner.request({ t: "delete", room, seq });
  inFlight.respond();

  await browser.expect("psst");
  const merged = await browser.next();
  merged.respond();
  assertFields(merged.content.payload, { room, body: `${atCy} third`, count: 2 });
});

test("does not retry after a deletion, a sign-out or the end of a token", async (t) => {
  const { scene, room, cy, browser, atCy } = await start(t);
  const seq = await scene.post(`${atCy} a mistake`);
  const mistake = await browser.hold(`${atCy} a mistake`);
  await owner.request({ t: "delete", room, seq });
  mistake.respond(503, { "retry-after": "0" });
  // A retry would come before the next notification.
  await scene.post(`${atCy} corrected`);
  await browser.expect(`${atCy} corrected`);

  const session = await scene.signIn(cy);
  const token = await createToken(team, cy, "all", { until_ms: clock.now() + HOUR_MS });
  const ended = [await Browser.subscribe(scene, session), await Browser.subscribe(scene, token)];
  await scene.post(`${atCy} everywhere`);
  const requests = await Promise.all(ended.map((one) => one.hold(`${atCy} everywhere`)));
  const witnessed = await browser.hold(`${atCy} everywhere`);
  await expectStatus(session, 204, "POST /sign-out");
  clock.advance(60);
  // With their jitter, the others would be retried within one second. This one is retried after two.
  for (const request of requests) request.respond(503, { "retry-after": "0" });
  witnessed.respond(503, { "retry-after": "2" });
  await scene.post(`${atCy} afterwards`);
  await browser.expect(`${atCy} everywhere`);
  await browser.expect(`${atCy} afterwards`);
  assert.deepEqual(column(ended, "unread"), [0, 0]);
});

test("retries for hours unless the service names a later date", async (t) => {
  const { scene, browser, atCy } = await start(t);
  await scene.post(`${atCy} one`);
  for (let attempt = 0; attempt < 10; attempt += 1) {
    const request = await browser.hold(`${atCy} one`);
    // A pause counts from the start of the attempt, so this ends it.
    clock.advance(30);
    request.respond(503);
  }
  (await browser.hold(`${atCy} one`)).respond(429, { "retry-after": "Fri, 31 Dec 9999 23:59:59 GMT" });
  // A retry would come before the next notification.
  await scene.post(`${atCy} two`);
  await browser.expect(`${atCy} two`);
});
