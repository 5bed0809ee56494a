// A bot that was written for Slack posts, gets events, and responds to commands and clicks.

import assert from "node:assert/strict";
import { test } from "node:test";

import { slackId } from "../../../bots/src/ids.mjs";
import { RequestUrl } from "../../../bots/src/request-url.mjs";
import { assertFields, assertStarts, column, expectStatus, soon } from "../../src/checks.mjs";
import { expectAdminOnly, postJson, slackApi } from "../../src/steps.mjs";
import { waitForMessage } from "../src/arrivals.mjs";
import { run } from "../src/commands.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, cluster } = team;

/** A scene with a bot in its room. */
async function start(t) {
  const scene = await Scene.on(t, team);
  const { room } = scene;
  const account = await scene.bot("Deploy");
  await owner.request({ t: "invite", room: room.id, user: account.id });
  const bot = slackApi(account);
  return { scene, room, channel: slackId("C", room.id), account, bot };
}

/** Acknowledges the socket's next envelope, which must have this type, and returns its payload. */
async function next(socket, type = "events_api", response = {}) {
  await soon(() => assert.ok(socket.envelopes.length > 0, `no ${type} has arrived`));
  const envelope = socket.envelopes.shift();
  assert.equal(envelope.type, type, JSON.stringify(envelope));
  socket.acknowledge(envelope, response);
  return envelope.payload;
}

async function connect(t, bot) {
  const socket = await bot.connect(t, { acknowledges: false });
  assert.equal(socket.envelopes.shift().type, "hello");
  return socket;
}

test("delivers events in order, also those that a bot has missed", async (t) => {
  const { scene, room, channel, account, bot } = await start(t);
  const lab = await owner.create(scene.name("lab"));
  await scene.post("before its first socket");
  const first = await connect(t, bot);

  await scene.post(`@${account.name} is not here`, { room: lab });
  await scene.post(`@${account.name} status?`);
  const seen = [];
  for (const type of ["message", "app_mention"]) {
    seen.push(await next(first));
    const text = `<@${slackId("U", account.id)}> status?`;
    assertFields(seen.at(-1).event, { type, channel, user: slackId("U", owner.id), text });
  }
  const thread_ts = seen[0].event.ts;
  const { ts } = await bot.ok("chat.postMessage", { channel, thread_ts, text: "All is *well*" });
  const shown = await waitForMessage(owner, room, "All is **well**");
  assert.equal(shown.reply_to, (await owner.messages(room))[1].seq);
  seen.push(await next(first));
  assertFields(seen.at(-1).event, { ts, thread_ts });
  await first.close();

  await scene.post("missed");
  await cluster.restart();
  await scene.post("missed, too");
  const second = await connect(t, bot);
  // Events that the gateway had not recorded as delivered come again, with the same ids.
  const again = [];
  for (let one = await next(second); one.event.text !== "missed"; one = await next(second)) again.push(one);
  assert.deepEqual(column(again, "event_id"), column(seen, "event_id").slice(seen.length - again.length));
  assert.equal((await next(second)).event.text, "missed, too");

  await owner.request({ t: "remove", room: room.id, user: account.id });
  await scene.post("after its removal");
  await owner.request({ t: "invite", room: lab.id, user: account.id });
  assertFields((await next(second)).event, { type: "member_joined_channel", channel: slackId("C", lab.id) });
  await bot.fails("channel_not_found", "conversations.history", { channel });
});

test("passes a slash command and a click to the bot", async (t) => {
  const { scene, room, channel, account, bot } = await start(t);
  const ann = await scene.member("Ann");
  const configure = `PUT /bots/${account.id}`;
  const settings = {
    commands: [{ name: "ship", description: "Ships a version" }],
    without_events: ["message"],
  };
  await expectStatus(owner, 204, configure, settings);
  await expectAdminOnly(team, scene.room, [configure, settings]);
  assert.deepEqual((await ann.ok("GET", "/commands")).commands, settings.commands);
  assert.equal((await team.lastAudit("bot_configured")).user.name, account.name);

  assert.equal((await run(scene, ann, "/ship v7")).failure, "unreachable");
  const socket = await connect(t, bot);
  const running = run(scene, ann, "/ship v7");
  const command = await next(socket, "slash_commands", { text: "On it" });
  assertFields(command, { command: "/ship", text: "v7", user_id: slackId("U", ann.id) });
  assertFields(await running, { text: "On it", failure: undefined });

  const approve = { action_id: "approve", value: "v7" };
  const button = { type: "button", ...approve, text: { type: "plain_text", text: "Approve" } };
  const blocks = [{ type: "actions", elements: [button] }];
  const posted = await bot.ok("chat.postMessage", { channel, text: "Ship v7?", blocks });
  const [shown] = await ann.messages(room);
  const action = { seq: shown.seq, id: shown.blocks[0].elements[0].id };
  const clicking = expectStatus(ann, 200, `POST /rooms/${room.id}/actions`, action);
  const click = await next(socket, "interactive");
  assert.deepEqual(await clicking, {});
  assert.equal(click.user.id, slackId("U", ann.id));
  assert.equal(click.message.ts, posted.ts);
  assertFields(click.actions[0], approve);

  assertStarts(click.response_url, cluster.url);
  assertStarts(await postJson(click.response_url, { replace_original: true, text: "Shipped" }), "200");
  assertFields(await waitForMessage(ann, room, "Shipped"), { seq: shown.seq, blocks: undefined });
  await expectStatus(ann, 404, `POST /rooms/${room.id}/actions`, action);
});

test("sends events and commands to a request URL", async (t) => {
  const { scene, room, account } = await start(t);
  const app = await RequestUrl.serve(t, team, { bot: account });
  await scene.post("over HTTP");
  assert.ok((await app.event("over HTTP")).isSigned);

  const name = `ship${account.id}`;
  await expectStatus(owner, 204, `PUT /bots/${account.id}`, { commands: [{ name, description: "" }] });
  app.respond = ({ payload }) => ({ body: `Shipping ${payload.text}` });
  const answer = await expectStatus(owner, 200, `POST /rooms/${room.id}/commands`, { text: `/${name} v2` });
  assert.equal(answer.text, "Shipping v2");
});
