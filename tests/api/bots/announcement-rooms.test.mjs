// A bot that may not post in an announcement room cannot show anything else there either.

import assert from "node:assert/strict";
import { test } from "node:test";

import { outgoingSettings, Team } from "../../support/team.mjs";
import { configure } from "./src/bots.mjs";
import { SlackSocket } from "./src/slack-socket.mjs";

test("ephemeral messages, responses and the typing status follow the room's controls", async (t) => {
  const team = await Team.start({ t, env: ({ url }) => outgoingSettings(url) });
  const { owner } = team;
  const bot = await team.withToken(await owner.newBot("Herald"));
  const room = await owner.create("news", { members: [bot] });
  await configure(team, bot, { commands: ["herald"] });
  const socket = await SlackSocket.open(t, (await bot.slack("apps.connections.open")).url);
  const { channel, ts } = await bot.slack("chat.postMessage", { channel: "news", text: "A thread" });
  const setControls = (controls) => owner.ok("PATCH", `/rooms/${room.id}/controls`, controls);
  await setControls({ announcement: true });

  const running = owner.ok("POST", `/rooms/${room.id}/commands`, { text: "/herald" });
  const command = await socket.envelope("slash_commands");
  socket.acknowledge(command, { text: "Only for you" });
  assert.equal((await running).text, "Only for you", "the direct answer to a permitted command");

  const { user_id: user, response_url } = command.payload;
  const respond = async (body) => (await bot.http("POST", new URL(response_url).pathname, body)).body;
  const errors = async () => ({
    room: (await bot.slack("chat.postEphemeral", { channel, user, text: "hi" })).error,
    thread: (await bot.slack("chat.postEphemeral", { channel, user, text: "hi", thread_ts: ts })).error,
    privateResponse: (await respond({ text: "hi" })).error,
    publicResponse: (await respond({ text: "hi", response_type: "in_channel" })).error,
    typing: (await bot.slack("assistant.threads.setStatus", { channel_id: channel, status: "busy" })).error,
  });
  const restricted = async () =>
    Object.entries(await errors()).flatMap(([name, error]) => {
      assert.ok(error === undefined || error === "restricted_action", `${name}: ${error}`);
      return error ? [name] : [];
    });

  assert.deepEqual(await restricted(), ["room", "thread", "privateResponse", "publicResponse", "typing"]);
  await setControls({ allow_replies: true });
  assert.deepEqual(await restricted(), ["room", "privateResponse", "publicResponse"]);
  await setControls({ allow_replies: false, exempt: [bot.id] });
  assert.deepEqual(await restricted(), []);
});
