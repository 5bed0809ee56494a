// Emails about unread messages go to confirmed addresses, until their owners unsubscribe. By default an email
// is sent after 10 minutes, and at most one in 4 hours.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PASSWORD } from "../../../../support/credentials.mjs";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../support/moved-clock.mjs";
import { assertIncludes, assertStarts, expectStatus, soon } from "../../src/checks.mjs";
import { changeAccount, connect, createToken, postRaw } from "../../src/steps.mjs";
import { localUrl, PUBLIC_URL } from "../../src/team.mjs";
import { startCall } from "../src/calls.mjs";
import { addressOf, enterAddress, follow } from "../src/emails.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock, cluster } = team;

const mentions = (...users) => users.map(({ name }) => `@${name}`).join(" ");
const footer = (link) => `Open Chatterbox: ${PUBLIC_URL}/\n\n--\nUnsubscribe from these emails: ${link}`;

test("ends a link with the address, the password or the session", async (t) => {
  const scene = await Scene.on(t, team);
  const ann = await scene.member("ann");
  const annsLink = await enterAddress(scene, ann);
  assert.equal(await follow(annsLink), 200);
  assert.equal(await follow(annsLink), 200, "a second click");
  await expectStatus(ann, 204, "DELETE /me/email");
  assert.equal(await follow(annsLink), 404);
  assert.equal(await addressOf(ann), null);

  const bob = await scene.member("bob");
  const bobsLink = await enterAddress(scene, bob);
  assert.equal(await follow(bobsLink), 200);
  await expectStatus(owner, 204, `POST /people/${bob.id}/password`, { password: PASSWORD });
  assert.equal(await follow(bobsLink), 404);
  assert.equal(await addressOf(await scene.signIn(bob)), null);

  const cy = await scene.member("cy");
  const cysLink = await enterAddress(scene, cy);
  await expectStatus(cy, 204, "POST /sign-out");
  assert.equal(await follow(cysLink), 404);

  const expiring = await createToken(team, owner, "all", { until_ms: clock.now() + HOUR_MS });
  await expectStatus(expiring, 403, "PUT /me/email", { email: "olga@example.org" });
});

/** Adds users who have preferences, or whose mail server greylists, and mentions them. */
async function mentionSpecialCases(scene) {
  const users = {};
  for (const name of ["muted", "paused", "asleep", "hidden", "greylisted", "busy"])
    users[name] = await scene.memberWithEmail(name);
  scene.mail.greylist(users.greylisted.email);
  const now = clock.now();
  const wish = { t: "wish", room: scene.room.id, level: "mentions", favourite: false };
  await users.muted.request({ ...wish, muted_until_ms: now + DAY_MS });
  const betweenRounds = now + 15 * MINUTE_MS;
  const minute = (ms) => Math.floor((ms % DAY_MS) / MINUTE_MS);
  for (const [user, preferences] of [
    [users.paused, { paused_until_ms: betweenRounds }],
    [
      users.asleep,
      { quiet_from: minute(now - HOUR_MS), quiet_until: minute(betweenRounds), time_zone: "UTC" },
    ],
    [users.hidden, { hide_text: true }],
  ])
    await expectStatus(user, 204, "PUT /me/notifications", { preferences });
  await scene.post(`${mentions(...Object.values(users))} the secret plan`);
  return users;
}

// The emails come in two rounds, after 10 and after 20 minutes. An email that must not come would be due
// before the last ones, and so would arrive among them.
test("emails messages that stay unread for ten minutes", async (t) => {
  const scene = await Scene.on(t, team);
  const { paused, asleep, hidden, greylisted, busy } = await mentionSpecialCases(scene);
  const unconfirmed = await scene.member("unconfirmed");
  await enterAddress(scene, unconfirmed);
  const reader = await scene.memberWithEmail("reader");
  const removed = await scene.memberWithEmail("removed");
  const deactivated = await scene.memberWithEmail("deactivated");
  const online = await scene.memberWithEmail("online");
  const later = await scene.memberWithEmail("later");
  const ann = await scene.memberWithEmail("ann");
  const last = await scene.memberWithEmail("last");

  const seq = await scene.post(`${mentions(unconfirmed, reader, removed, deactivated, online)} hello`);
  await scene.post(`@${ann.name} the **bücher** are here`);
  await reader.request({ t: "read", room: scene.room.id, seq });
  await expectStatus(removed, 204, "DELETE /me/email");
  await changeAccount(team, deactivated, { active: false });
  clock.advance(3);
  await scene.post(`${mentions(later, busy)} hello`);
  // These are more events than the gateway examines, and must not hide the mentions before them.
  for (let count = 0; count < 101; count += 1) await scene.post("chatter");

  await cluster.restart();
  const socket = await connect(t, online);
  clock.advance(7);
  const [toHidden, , toBusy, toAnn] = await scene.expectEmails(hidden, greylisted, busy, ann);
  assert.equal(toHidden.body.trimEnd(), `You have an unread message\n\n${footer(toHidden.link)}`);
  // A second mention has not postponed this email.
  assert.equal(toBusy.header("Subject"), "You have 2 unread messages");
  assert.equal(toAnn.header("Subject"), "You have an unread message");
  const quote = `#${scene.room.name} (1)\n  Olga: @${ann.name} the **bücher** are here`;
  assert.equal(toAnn.body.trimEnd(), `${quote}\n\n${footer(toAnn.link)}`);
  assert.equal(toAnn.header("List-Unsubscribe"), `<${toAnn.link}>`);
  assert.equal(toAnn.header("List-Unsubscribe-Post"), "List-Unsubscribe=One-Click");

  socket.send({ t: "away", away: true });
  await scene.post(`@${ann.name} within four hours`);
  const room = await scene.directRoomWith(last);
  for (const text of ["one", "two"]) await scene.post(text, { room });
  clock.advance(10);
  const [toLast, , , ...postponed] = await scene.expectEmails(
    last,
    online,
    later,
    paused,
    asleep,
    greylisted,
  );
  for (const email of postponed) assertIncludes(email.body, "the secret plan");
  assert.equal(toLast.header("Subject"), "You have 2 unread messages");
  assertStarts(toLast.body, "Direct messages (2)\n  Olga: one\n  Olga: two\n");

  const unsubscribe = localUrl(team, toAnn.link);
  await changeAccount(team, ann, { active: false });
  assert.match(await postRaw(unsubscribe), /^409 .*deactivated/s);
  await changeAccount(team, ann, { active: true });
  const annAgain = await scene.signIn(ann);
  assert.equal(await addressOf(annAgain), ann.email);
  assert.equal(await follow(unsubscribe), 200);
  assert.equal(await follow(unsubscribe), 200, "a second click");
  assert.equal(await addressOf(annAgain), null);
  assert.equal(await addressOf(last), last.email);
});

test("names a missed call", async (t) => {
  const scene = await Scene.on(t, team);
  const user = await scene.memberWithEmail("called");
  const { id } = await scene.directRoomWith(user);
  await (await startCall(owner, id)).hangUp();
  clock.advance(10);
  const [email] = await scene.expectEmails(user);
  assertStarts(email.body, "Direct messages (1)\n  Olga: Missed call\n");
});

test("keeps a rejected email and its link through an outage of the replicas", async (t) => {
  const scene = await Scene.on(t, team);
  const user = await scene.memberWithEmail("greylisted");
  await scene.post(`@${user.name} hello`);
  let refuse;
  scene.mail.greylist(
    user.email,
    new Promise((resolve) => {
      refuse = resolve;
    }),
  );
  clock.advance(10);
  const [refused] = await scene.expectEmails(user);
  const unsubscribe = localUrl(team, refused.link);

  await cluster.halt(["r1"]);
  refuse();
  await soon(() => assertIncludes(scene.log("gateway-1"), "transient error (451)"));
  const status = await follow(unsubscribe);
  assert.ok(status >= 500, `${status} calls a valid link invalid`);

  cluster.resumeRestarts();
  clock.advance(5);
  const email = await scene.nextEmail();
  assertIncludes(email.body, `Olga: @${user.name} hello`);
  assert.equal(email.header("Message-ID"), refused.header("Message-ID"));
  assert.equal(await follow(unsubscribe), 200);
  assert.equal(await addressOf(user), null);
});
