// What a bot is given ends at the time that the manual states. The cluster's clock is moved for that.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MovedClock } from "../../support/moved-clock.mjs";
import { eventually } from "../../support/waiting.mjs";
import { botInRoom, configure, newBot, newRoom, startTeam, troublesOf } from "./src/bots.mjs";
import { runCommand } from "./src/conversation.mjs";
import { respond } from "./src/slack-client.mjs";
import { SlackSocket } from "./src/slack-socket.mjs";

const DAY = 24 * 60;

const clock = await MovedClock.create();
const team = await startTeam({ env: clock.env });
const { owner } = team;

// The `cid` of a person's request has the time of this process, so everything is made before the clock moves.
const { bot, room } = await botInRoom(team);
const [absent, speaker] = [await newBot(team), await newBot(team)];
const logbook = await newRoom(team, [absent, speaker]);
await configure(team, bot, { commands: ["berth"] });

test("a ticket ends after a minute, a response_url after 30 and an upload_url after 60", async (t) => {
  const socket = await bot.connect(t);
  const running = runCommand(owner, room, "/berth");
  const envelope = await socket.envelope("slash_commands");
  socket.acknowledge(envelope);
  await running;
  const { url } = await bot.ok("apps.connections.open");
  const { upload_url } = await bot.ok("files.getUploadURLExternal", { filename: "a.txt", length: 1 });
  const statuses = async () => [
    (await respond(envelope.payload.response_url, { text: "late" }))[0],
    (await fetch(upload_url, { method: "POST", body: "a" })).status,
  ];

  clock.advance(2);
  await assert.rejects(SlackSocket.open(t, url), /404/);
  for (const [minutes, expected] of [
    [25, [200, 200]],
    [4, [404, 200]],
    [26, [404, 200]],
    [4, [404, 404]],
  ]) {
    clock.advance(minutes);
    assert.deepEqual(await statuses(), expected, `after ${clock.aheadMs / 60_000} minutes`);
  }
});

test("a bot that was away gets the last 7 days, and the admin is told of the rest", async (t) => {
  await (await absent.connect(t)).close();
  await speaker.post(logbook, "too old");
  clock.advance(DAY / 2);
  await speaker.post(logbook, "just in time");
  clock.advance(7 * DAY - 60);
  await speaker.post(logbook, "today");

  const socket = await absent.connect(t);
  await socket.event({ text: "today" });
  assert.deepEqual(socket.texts, ["just in time", "today"]);
  await eventually(async () => assert.deepEqual(await troublesOf(team, absent), ["missed_events"]));
});
