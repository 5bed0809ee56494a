// Declarative push messages, test notifications, and the language of emails and push messages.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { PushService } from "../../support/servers/push-service.mjs";
import { Team } from "../../support/team.mjs";

const APP = "https://chat.example.org/team/";
const push = await PushService.start();
after(() => push.stop());
const team = await Team.start({ mail: true, env: { CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0" } });
const { owner, mail } = team;

/** @type {(body: string, more?: object) => Promise<number>} */
const post = async (body, more) => (await owner.ok("POST", "/rooms/1/messages", { body, ...more })).seq;

test("an installed app gets a link and a count, next to the fields for released service workers", async () => {
  const ann = await team.signUp("Ann");
  await ann.ok("PUT", "/me/push", { ...push.subscription("ann"), app_url: APP });
  assert.equal((await ann.ok("GET", "/me/notifications")).app_url, APP);
  const root = await post("for nobody");
  const message = { room: 1, seq: await post("@Ann hello") };
  const texts = { title: "Owner · #general", body: "@Ann hello" };
  const { to, payload } = await push.next();
  assert.equal(to, "ann", "the push service does not learn the app's URL");
  const navigate = `${APP}#/rooms/1/${message.seq}`;
  const notification = {
    ...texts,
    navigate,
    lang: "en",
    tag: "room-1",
    data: message,
    renotify: true,
    app_badge: 1,
  };
  assert.deepEqual(payload, { ...message, ...texts, count: 1, web_push: 8030, app_badge: 1, notification });

  await post("@Ann in a thread", { reply_to: root });
  assert.equal((await push.next()).payload.app_badge, 2);
});

test("the count leaves out a blocked person's messages, and hidden conversations", async () => {
  const [bea, blocked] = [await team.signUp("Bea"), await team.signUp()];
  await blocked.stayConnected();
  const { room } = await blocked.request({ t: "direct", people: [bea.id, owner.id] });
  await bea.ok("PUT", `/me/blocked/${blocked.id}`, { blocked: true });
  await bea.ok("PUT", "/me/push", { ...push.subscription("bea"), app_url: APP });
  await blocked.post({ id: room }, "unwanted");
  await post("@Bea first");
  assert.equal((await push.next()).payload.app_badge, 1);

  await bea.ok("PUT", `/rooms/${room}/hidden`, { hidden: true });
  await blocked.post({ id: room }, "hidden");
  // The job must have passed the hidden message before the block ends.
  await post("@Bea second");
  assert.equal((await push.next()).payload.body, "@Bea second");
  await bea.ok("PUT", `/me/blocked/${blocked.id}`, { blocked: false });
  await post("@Bea third");
  const { body, app_badge } = (await push.next()).payload;
  assert.deepEqual([body, app_badge], ["@Bea third", 3]);
});

test("rejects an invalid app URL or language", async () => {
  for (const app_url of ["/team/", "javascript:1", `${APP}#/`, APP + "x".repeat(256)])
    await assert.rejects(
      owner.ok("PUT", "/me/push", { ...push.subscription("x"), app_url }),
      /app_url: must/,
    );
  await assert.rejects(owner.ok("PUT", "/me/language", { language: "de_DE" }), /such as de or pt-BR/);
});

test("a test notification reports how far it got, and tells only admins the cause", async () => {
  assert.equal((await owner.ok("POST", "/me/push/test")).result, "not_subscribed");
  for (const [client, status, expected] of [
    [await team.signUp(), 410, { result: "expired" }],
    [await team.signUp(), 503, { result: "unreachable" }],
    [owner, 403, { result: "rejected", error: "The push service 127.0.0.1 returned 403 Forbidden." }],
  ]) {
    await client.ok("PUT", "/me/push", push.subscription("test"));
    push.answers = [{ status }];
    assert.deepEqual(await client.ok("POST", "/me/push/test"), { ...expected, quiet: false });
  }
  await assert.rejects(owner.ok("POST", "/me/push/test"), /try again in a few seconds/);
});

test("emails and push messages follow the user's language", async () => {
  const zoe = await team.signUp("Zoe", { email: "zoe@example.org" });
  await zoe.ok("PUT", "/me/language", { language: "fr-CA" });
  await zoe.ok("PUT", "/me/notifications", { preferences: { hide_text: true } });
  await zoe.ok("PUT", "/me/push", push.subscription("zoe"));
  await post("@Zoe hello");
  assert.equal((await push.next()).payload.notification.title, "Nouveau message");
  const unread = await mail.next();
  assert.match(unread, /^Subject: Vous avez 1 message non lu$/m);
  const page = await fetch(/^Se désabonner.*: (\S+)$/m.exec(unread)[1]);
  assert.match(await page.text(), /lang=fr.*<button>Se désabonner</);

  await zoe.ok("PUT", "/me/language", { language: "pt-BR" });
  await team.visitor().ok("POST", "/sign-in/forgot", { name: "Zoe" });
  assert.match(await mail.next(), /redefinir a senha de Zoe em Chatterbox/);
});
