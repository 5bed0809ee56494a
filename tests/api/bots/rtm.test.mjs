// The legacy RTM API, with Slack's Python client and with a plain WebSocket.

import assert from "node:assert/strict";
import { test } from "node:test";

import { arrival } from "../../support/waiting.mjs";
import { BoltProcess } from "./src/bolt-process.mjs";
import { botInRoom, configure, deactivate, newRoom, startTeam } from "./src/bots.mjs";
import { runCommand, say, sees } from "./src/conversation.mjs";
import { SlackSocket } from "./src/slack-socket.mjs";
import { assertHas, column } from "./src/values.mjs";

const team = await startTeam({ gateways: 2 });
const { owner } = team;

const connect = async (t, bot, options) => SlackSocket.open(t, (await bot.ok("rtm.connect")).url, options);
const receives = (socket, text) => arrival(socket.frames, (frame) => frame.text === text && frame.type);
const texts = ({ frames }) =>
  column(
    frames.filter(({ type }) => type === "message"),
    "text",
  );

function request(socket, frame) {
  socket.send(frame);
  return arrival(socket.frames, ({ reply_to }) => reply_to === frame.id);
}

test("Python's RTM client receives a message and replies on its socket", async (t) => {
  const { bot, room } = await botInRoom(team);
  const app = await BoltProcess.start(t, team, bot, "apps/rtm.py");
  await say(owner, room, "Ahoy");
  await sees(owner, room, ({ body }) => body === "Echo: Ahoy");
  await arrival(owner.socket.frames, (frame) => frame.t === "typing" && frame.room === room.id);
  assertHas(await arrival(app.records, ({ reply_to }) => reply_to === 2), { ok: true, text: "Echo: Ahoy" });
});

test("frames get replies, and a bot gets neither app_mention nor its own messages", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const { self, team: about } = await bot.ok("rtm.connect");
  assert.deepEqual(
    [self, Object.keys(about).sort()],
    [{ id: bot.user, name: bot.name }, ["domain", "id", "name"]],
  );
  const socket = await connect(t, bot);
  for (const odd of [[], "ping", { type: "presence_sub", ids: [] }]) socket.ws.send(JSON.stringify(odd));
  assert.deepEqual(await request(socket, { id: 1, type: "ping", time: 7 }), {
    type: "pong",
    reply_to: 1,
    time: 7,
  });

  const { ts } = await request(socket, { id: 2, type: "message", channel, text: "own" });
  assert.equal((await bot.ok("conversations.history", { channel })).messages[0].ts, ts);
  const foreign = await newRoom(team, []);
  for (const [id, fields, msg] of [
    [3, { channel }, "no_text"],
    [4, { channel: foreign.channel, text: "a" }, "channel_not_found"],
  ]) {
    assert.deepEqual(await request(socket, { id, type: "message", ...fields }), {
      ok: false,
      reply_to: id,
      error: { code: 2, msg },
    });
  }

  await say(owner, room, `@${bot.name}`);
  await say(owner, room, "last");
  assertHas(await receives(socket, "last"), { type: "message", channel, user: owner.user });
  assert.deepEqual(texts(socket), [`<@${bot.user}>`, "last"]);
  assert.ok(!column(socket.frames, "type").includes("app_mention"));

  await configure(team, bot, { commands: ["/legacy"] });
  assert.equal((await runCommand(owner, room, "/legacy")).failure, "unreachable");
  await say(owner, room, "after the command");
  await receives(socket, "after the command");
  await deactivate(team, bot);
  await socket.closed;
});

test("an event is sent again unless a pong has confirmed it", async (t) => {
  const { bot, room } = await botInRoom(team);
  const silent = await connect(t, bot, { autoPong: false });
  await say(owner, room, "one");
  await receives(silent, "one");
  await silent.close();

  const second = await connect(t, bot);
  await receives(second, "one");
  // The reply follows the event's ping, so the client has sent its pong by then.
  await request(second, { id: 1, type: "ping" });
  await second.close();

  await say(owner, room, "two");
  const third = await connect(t, bot);
  await receives(third, "two");
  assert.deepEqual(texts(third), ["two"]);
});

test("messages are posted in order, even if the bot disconnects at once", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const socket = await connect(t, bot);
  for (const id of [1, 2, 3]) socket.send({ id, type: "message", channel, text: `line ${id}` });
  await socket.close();
  await sees(owner, room, ({ body }) => body === "line 3");
  const { messages } = await bot.ok("conversations.history", { channel });
  assert.deepEqual(column(messages, "text"), ["line 3", "line 2", "line 1"]);
});
