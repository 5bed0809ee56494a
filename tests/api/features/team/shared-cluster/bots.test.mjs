// Bots: accounts for integrations, which take part in the rooms that they are added to.

import assert from "node:assert/strict";
import { test } from "node:test";

import { CHATTERBOX } from "../../../../support/cluster.mjs";
import { newSecret, PASSWORD } from "../../../../support/credentials.mjs";
import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { changeAccount, connect, createBot, createToken, expectAdminOnly } from "../../src/steps.mjs";
import { GENERAL } from "../../src/team.mjs";
import { runAsUser } from "../src/commands.mjs";
import { createHook, watchList } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("lets a bot take part in its rooms until it is deactivated", async (t) => {
  const { admin, room } = await adminWithRoom();
  const newBots = await watchList(admin, "/bots", "bots");
  const bot = await createBot(team, team.newName("Deploy"));
  await expectStatus(admin, 409, "POST /bots", { name: bot.name.toLowerCase(), secret: newSecret() });
  await createHook(team, admin, room);
  assert.deepEqual(column(await newBots(), "id"), [bot.id], "a webhook is no bot");
  const other = await expectAdminOnly(
    team,
    GENERAL,
    ["GET /bots"],
    ["POST /bots", { name: "New", secret: newSecret() }],
  );

  const post = `POST /rooms/${room.id}/messages`;
  await expectStatus(bot, 404, post, { body: "hello" });
  await expectStatus(bot, 404, `GET /rooms/${room.id}/events`);
  await admin.request({ t: "invite", room: room.id, user: bot.id });

  await team.cluster.restart();
  const socket = await connect(t, bot);
  await admin.post(room, `@${bot.name} status?`);
  assert.deepEqual((await socket.find((frame) => frame.ev?.kind === "message")).ev.mentions, [bot.id]);
  await expectStatus(bot, 201, post, { body: "@room all is well" });
  assertFields((await admin.messages(room))[1], {
    body: "@room all is well",
    shown_name: bot.name,
    mentions: undefined,
  });

  await admin.request({ t: "remove", room: room.id, user: bot.id });
  await expectStatus(bot, 404, post, { body: "hello" });
  await changeAccount(team, bot, { active: false });
  await expectStatus(bot, 401, "GET /me");
  assert.deepEqual(column(await newBots(), "name"), [other.name]);
});

test("sends from a script and reports an error in the exit status", async () => {
  const bot = await createBot(team);
  const { admin, room } = await adminWithRoom(bot);
  const readOnly = await createToken(team, admin, "read");
  const send = async (token, argument, input) =>
    (await runAsUser(team, [CHATTERBOX, "send", argument], { env: { CHATTERBOX_TOKEN: token }, input }))
      .status;

  assert.equal(await send(bot.token, `#${room.name}`, "v7 is out\n"), 0);
  assert.equal(await send(readOnly.token, `#${room.name}`, "x"), 1);
  assert.equal(await send("x".repeat(43), `#${room.name}`, "x"), 1);
  assert.equal(await send(bot.token, "--no-such-option", "x"), 2);
  const messages = await admin.messages(room);
  assert.deepEqual(column(messages, "body"), ["v7 is out"]);
  assert.deepEqual(column(messages, "shown_name"), [bot.name]);
});

test("lets no admin become a bot", async () => {
  const { owner } = team;
  const bot = await createBot(team);
  for (const { id, name } of [bot, await createHook(team, owner, GENERAL)]) {
    await expectStatus(owner, 403, `POST /people/${id}/password`, { password: PASSWORD });
    await expectStatus(owner, 403, `PATCH /people/${id}`, { role: "member" });
    assert.equal(await owner.copy().signIn(name, PASSWORD), "wrong_credentials");
  }
  assert.equal((await bot.me()).role, "bot");
});
