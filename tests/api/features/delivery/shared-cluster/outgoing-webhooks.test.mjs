// Integrations receive a room's messages, in order and at least once, and respond in the room.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret } from "../../../../support/credentials.mjs";
import { assertFields, assertLacks, assertStarts, column, expectStatus } from "../../src/checks.mjs";
import { bodies, expectAdminOnly } from "../../src/steps.mjs";
import { forbiddenUrls } from "../src/addresses.mjs";
import { waitForMessage } from "../src/arrivals.mjs";
import { Integration } from "../src/recipients.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock, cluster } = team;

const register = (scene, name, hook) => Integration.register(scene, name, { room: scene.room.id, ...hook });
const listHooks = async () => (await owner.ok("GET", "/outgoing-hooks")).hooks;

test("sends messages with a trigger word until an admin deletes the webhook", async (t) => {
  const scene = await Scene.on(t, team);
  const { room } = scene;
  const zoe = await scene.member("Zoë");
  const post = (text, options) => scene.post(text, { as: zoe, ...options });
  const lab = await zoe.create(scene.name("lab"));
  await post("build before the webhook");
  const ci = await register(scene, "CI", { words: ["build", "test"] });

  const remove = `DELETE /hooks/${ci.id}`;
  const hook = (url) => ({ name: "New", room: room.id, url, secret: newSecret() });
  await expectAdminOnly(
    team,
    scene.room,
    ["GET /outgoing-hooks"],
    ["POST /outgoing-hooks", hook(ci.server.url)],
    [remove],
  );
  for (const url of await forbiddenUrls(t))
    assertStarts((await expectStatus(owner, 400, "POST /outgoing-hooks", hook(url))).error.message, "url: ");
  const list = await owner.ok("GET", "/outgoing-hooks");
  assert.deepEqual(column(list.hooks, "words"), [["build", "test"]]);
  assertLacks(JSON.stringify(list), ci.secret);

  await post("build elsewhere", { room: lab });
  await post("a build is no command");
  const seq = await post("Build größe");
  const request = await ci.hold("Build größe");
  assertFields(request.content, {
    trigger_word: "build",
    user_id: String(zoe.id),
    user_name: zoe.name,
    channel_id: String(room.id),
    channel_name: room.name,
    post_id: `${room.id}-${seq}`,
  });
  request.reply({ text: "build *again*", response_type: "comment" });
  assertFields(await waitForMessage(zoe, room, "build **again**"), { shown_name: ci.name, reply_to: seq });

  // The integration's own response also begins with a trigger word, and must not come first.
  const witness = await register(scene, "Witness");
  await post("test it");
  const last = await ci.hold("test it");

  // The deleted webhook would be retried after one second. The witness is retried after two.
  await expectStatus(owner, 204, remove);
  last.respond(500);
  await post("test more");
  (await witness.hold("test it")).respond(429, { "retry-after": "2" });
  await witness.expect("test it");
  await witness.expect("test more");
  assert.equal(ci.unread, 0);
  assert.deepEqual(column(await listHooks(), "name"), [witness.name]);
});

test("retries in order when an integration is busy but not when it rejects a message or hangs", async (t) => {
  const scene = await Scene.on(t, team);
  const [busy, hanging] = [await register(scene, "Busy"), await register(scene, "Hanging")];
  for (const text of ["one", "two", "three"]) await scene.post(text);

  await hanging.hold("one");
  for (const [text, status] of [
    ["one", 429],
    ["one", 503],
    ["one", 200],
    ["two", 403],
  ])
    (await busy.hold(text)).respond(status, {}, "ok");
  await busy.expect("three");

  // The gateway gives up after 10 s on a monotonic timer, which the test cannot move.
  await hanging.expect("two");
  assert.deepEqual(await bodies(owner, scene.room), ["one", "two", "three"], "`ok` is not posted");
});

test("loses no message in a crash and posts one answer to a repeated one", async (t) => {
  const scene = await Scene.on(t, team);
  const ci = await register(scene, "CI");
  for (const text of ["one", "two", "three"]) await scene.post(text);
  await ci.expect("one");
  const interrupted = await ci.hold("two");

  // Each move of the clock ends the lease of the gateway that was sending.
  await cluster.crash();
  clock.advance(1);
  assert.equal((await ci.expect("two")).content.post_id, interrupted.content.post_id);

  // Two gateways send the same message, and both receive a response.
  const fromFirst = await ci.hold("three");
  await cluster.pause("gateway-1");
  scene.onEnd(() => cluster.resume("gateway-1"));
  clock.advance(1);
  const killSecond = await cluster.addGateway();
  scene.onEnd(killSecond);
  const fromSecond = await ci.hold("three");
  await cluster.resume("gateway-1");
  fromSecond.reply({ text: "Done" });
  await waitForMessage(owner, scene.room, "Done");
  await killSecond();
  fromFirst.reply({ text: "Done again" });

  // The first gateway handles its response before it sends the next message.
  await scene.post("four");
  clock.advance(1);
  await scene.post("five");
  await ci.expect("four");
  await ci.expect("five");
  assert.deepEqual(await bodies(owner, scene.room), ["one", "two", "three", "Done", "four", "five"]);
});

test("sends nothing that was written while the bot was not in the room", async (t) => {
  const scene = await Scene.on(t, team);
  const [ci, witness] = [await register(scene, "CI"), await register(scene, "Witness")];
  const membership = { room: scene.room.id, user: ci.id };

  await owner.request({ t: "remove", ...membership });
  await scene.post("without CI");
  await witness.expect("without CI");
  assert.deepEqual(column(await listHooks(), "suspended"), [undefined, true]);

  await owner.request({ t: "invite", ...membership });
  await scene.post("with CI");
  await ci.expect("with CI");
});

// The integration's server decides what `Retry-After` says, so no value of it may stop the deliveries.
test("gives a message up when an integration asks for an endless pause", async (t) => {
  const scene = await Scene.on(t, team);
  const ci = await register(scene, "CI");
  for (const text of ["one", "two", "three", "four"]) await scene.post(text);

  // After a retry, the message's age and the pause together exceed the largest duration.
  (await ci.hold("one")).respond(503);
  for (const [text, pause] of [
    ["one", "18446744073709551615"],
    ["two", "99999999999999999999999"],
    ["three", "Fri, 31 Dec 9999 23:59:59 GMT"],
  ])
    (await ci.hold(text)).respond(503, { "retry-after": pause });
  await ci.expect("four");
});
