// Users run the commands of integrations, which respond at once or later.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret } from "../../../../support/credentials.mjs";
import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { bodies, changeAccount, createToken, postJson } from "../../src/steps.mjs";
import { localUrl } from "../../src/team.mjs";
import { refusingUrl } from "../src/addresses.mjs";
import { directRoom } from "../src/arrivals.mjs";
import { run } from "../src/commands.mjs";
import { Integration } from "../src/recipients.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock, cluster } = team;

const forRoom = (text) => ({ response_type: "in_channel", text });

async function start(t) {
  const scene = await Scene.on(t, team);
  const deploy = await Integration.register(scene, "Deploy bot", {
    command: "/Deploy",
    description: "Deploys",
  });
  return { scene, room: scene.room, deploy };
}

/** Runs `/deploy` without an immediate response, and returns the URL for later ones. */
async function responseUrl(scene, deploy, user = owner) {
  const running = run(scene, user, "/deploy");
  const request = await deploy.next();
  request.respond();
  assert.deepEqual(await running, { name: deploy.name });
  return localUrl(team, request.content.response_url);
}

const directTexts = async (user, bot) => bodies(user, await directRoom(user, bot.name));

test("shows the answer to the caller or posts it for the room", async (t) => {
  const { scene, room, deploy } = await start(t);
  const [zoe, guest] = [await scene.member("Zoë"), await scene.member("Gus", "guest")];
  assert.deepEqual(await guest.ok("GET", "/commands"), {
    commands: [{ name: "deploy", description: "Deploys" }],
  });

  const asking = run(scene, zoe, "/deploy größe & <b>*4*</b>  now");
  const request = await deploy.hold("größe & <b>*4*</b>  now");
  assertFields(request.content, {
    command: "/deploy",
    user_id: String(zoe.id),
    user_name: zoe.name,
    channel_id: String(room.id),
    channel_name: room.name,
    team_domain: "chatterbox",
  });
  for (const name of ["team_id", "trigger_id"]) assert.ok(request.content[name], name);
  request.respond(200, {}, "*Which* service?");
  assert.deepEqual(await asking, { name: deploy.name, text: "**Which** service?" });

  // A guest cannot add the bot to the room, so the response stays private.
  const asGuest = run(scene, guest, "/deploy web");
  (await deploy.hold("web")).reply(forRoom("Deploying *web*"));
  assertFields(await asGuest, { text: "Deploying **web**", not_posted: "forbidden" });
  assert.deepEqual(await bodies(zoe, room), []);

  const asMember = run(scene, zoe, "/deploy web");
  (await deploy.hold("web")).reply(forRoom("Deploying *web*"));
  assert.deepEqual(await asMember, { name: deploy.name });
  const messages = await guest.messages(room);
  assert.deepEqual(column(messages, "body"), ["Deploying **web**"]);
  assert.deepEqual(column(messages, "shown_name"), [deploy.name]);
});

test("gives each extra response to its own audience", async (t) => {
  const { scene, room, deploy } = await start(t);
  const guest = await scene.member("Gus", "guest");
  const response = { ...forRoom("*one* `**`"), extra_responses: [{ text: "secret" }, forRoom("two")] };
  // A guest cannot add the bot to the room, and so is the only one to see everything.
  for (const [user, privateText] of [
    [guest, "**one** `**`\ntwo\nsecret"],
    [owner, "secret"],
  ]) {
    const running = run(scene, user, "/deploy");
    (await deploy.next()).reply(response);
    assert.equal((await running).text, privateText);
  }
  assert.deepEqual(await bodies(guest, room), ["**one** `**`", "two"]);
});

test("accepts five later answers for half an hour while the command exists", async (t) => {
  const { scene, room, deploy } = await start(t);
  const [url, unused] = [await responseUrl(scene, deploy), await responseUrl(scene, deploy)];

  const atOnce = [1, 2, 3].map((step) => postJson(url, forRoom(`step ${step}`)));
  assert.deepEqual(await Promise.all(atOnce), Array(3).fill("200 ok"));
  assert.equal(await postJson(url, {}), "400 no_text");
  assert.equal(await postJson(url, { text: "for Olga" }), "200 ok");
  assert.deepEqual(await directTexts(owner, deploy), ["for Olga"]);

  // The last character belongs to the signature.
  const altered = unused.slice(0, -1) + (unused.endsWith("A") ? "Q" : "A");
  assert.equal(await postJson(altered, forRoom("x")), "404 expired_url");

  await cluster.restart();
  clock.advance(25);
  assert.equal(await postJson(url, forRoom("step 5")), "200 ok");
  assert.equal(await postJson(url, forRoom("x")), "404 expired_url");
  clock.advance(5);
  assert.equal(await postJson(unused, forRoom("x")), "404 expired_url");

  const fresh = await responseUrl(scene, deploy);
  await expectStatus(owner, 204, `DELETE /hooks/${deploy.id}`);
  assert.equal(await postJson(fresh, forRoom("x")), "404 expired_url");
  await expectStatus(owner, 404, `POST /rooms/${room.id}/commands`, { text: "/deploy" });
  assert.deepEqual(await owner.ok("GET", "/commands"), { commands: [] });
  assert.deepEqual((await bodies(owner, room)).sort(), ["step 1", "step 2", "step 3", "step 5"]);
});

test("posts later answers only while the caller is in the room", async (t) => {
  const { scene, room, deploy } = await start(t);
  const zoe = await scene.member("Zoe");
  const url = await responseUrl(scene, deploy, zoe);
  assert.equal(await postJson(url, forRoom("as a member")), "200 ok");

  await owner.request({ t: "remove", room: room.id, user: zoe.id });
  assert.equal(await postJson(url, forRoom("removed")), "200 ok");
  assert.deepEqual(await directTexts(zoe, deploy), ["removed"]);

  await owner.request({ t: "invite", room: room.id, user: zoe.id });
  await changeAccount(team, zoe, { active: false });
  assert.equal(await postJson(url, forRoom("deactivated")), "404 expired_url");
  assert.deepEqual(await bodies(owner, room), ["as a member"]);
});

test("answers a guest later once the bot shares a room", async (t) => {
  const { scene, deploy } = await start(t);
  const guest = await scene.member("Gus", "guest");
  const url = await responseUrl(scene, deploy, guest);
  assert.equal(await postJson(url, { text: "for Gus" }), "403 action_prohibited");

  assert.equal(await postJson(await responseUrl(scene, deploy), forRoom("for all")), "200 ok");
  assert.equal(await postJson(url, { text: "for Gus" }), "200 ok");
  assert.deepEqual(await directTexts(guest, deploy), ["for Gus"]);
});

test("reports how an integration failed and does not call it again", async (t) => {
  const { scene, room, deploy } = await start(t);
  for (const [status, body, expected] of [
    [502, "<html>", { failure: "refused", status: 502 }],
    [307, "", { failure: "refused", status: 307 }],
    [200, "<!doctype html><h1>", { failure: "unreadable" }],
    [200, "x".repeat(1_000_000), { failure: "unreadable" }],
  ]) {
    const running = run(scene, owner, "/deploy");
    (await deploy.next()).respond(status, { location: "/x" }, body);
    assertFields(await running, expected);
  }

  const unanswered = run(scene, owner, "/deploy");
  await deploy.next();
  assert.equal((await unanswered).failure, "timed_out");
  assert.equal(deploy.unread, 0);

  await scene.addHook({ name: scene.name("Down"), command: "down", url: `${await refusingUrl(t)}/` });
  assert.equal((await run(scene, owner, "/down")).failure, "unreachable");
  assert.deepEqual(await bodies(owner, room), []);
});

test("rejects taken names and callers who cannot write in the room", async (t) => {
  const { scene, room, deploy } = await start(t);
  const create = (user, status, fields) => {
    const hook = { name: "New", url: deploy.server.url, secret: newSecret(), command: null, room: null };
    return expectStatus(user, status, "POST /outgoing-hooks", { ...hook, ...fields });
  };
  const { error } = await create(owner, 409, { command: "/Topic" });
  assert.equal(error.message, "command: /topic is built in; choose another name");
  await create(owner, 409, { command: "deploy" });
  await create(owner, 400, {});
  await create(owner, 400, { command: "x", room: room.id });
  const member = await scene.member("Mia");
  await create(member, 403, { command: "x" });

  const lab = await owner.create(scene.name("lab"));
  const deactivated = await scene.member("Dan");
  await changeAccount(team, deactivated, { active: false });
  const errorCode = async (user, status) =>
    (await expectStatus(user, status, `POST /rooms/${lab.id}/commands`, { text: "/deploy" })).error.code;
  for (const [user, status, code] of [
    [member, 403, "not_member"],
    [await scene.member("Gus", "guest"), 404, "not_found"],
    [await scene.bot("Robot"), 404, "not_found"],
    [await createToken(team, owner, "read"), 403, "forbidden"],
    [deactivated, 401, "unauthenticated"],
  ])
    assert.equal(await errorCode(user, status), code, user.name);
  await owner.request({ t: "archive", room: lab.id, archived: true });
  assert.equal(await errorCode(owner, 403), "room_archived");
  assert.equal(deploy.unread, 0);
});
