// The rate limit of a bot, with the settings that a cluster has by default.

import assert from "node:assert/strict";
import { test } from "node:test";

import { eventually, upTo } from "../../support/waiting.mjs";
import { botInRoom, configure, newBot, startTeam, troublesOf } from "./src/bots.mjs";
import { column } from "./src/values.mjs";

const env = { CHATTERBOX_GATEWAY_SENDS_PER_SECOND: "10", CHATTERBOX_GATEWAY_SENDS_BURST: "20" };
const team = await startTeam({ env });
const { owner } = team;

test("a bot that writes one message after the other is slowed down, and never refused", async () => {
  const { bot, room } = await botInRoom(team);
  const texts = upTo(40).map(String);
  for (const text of texts) await bot.post(room, text);
  const messages = await owner.messages(room);
  assert.deepEqual(column(messages, "body"), texts);
  // The 20 beyond the burst need two seconds, less the time that the first one took to the log.
  assert.ok(messages.at(-1).ts - messages[0].ts >= 1000, "the limit was not applied");
  assert.deepEqual(await troublesOf(team, bot), []);
});

test("a bot that floods gets 429 and is reported, and others go on", async () => {
  const calm = await newBot(team);
  const { bot, room, channel } = await botInRoom(team, calm);
  const attempt = async (number) => {
    const text = `flood ${number}`;
    const response = await bot.fetch("chat.postMessage", { channel, text });
    const { error } = await response.json();
    return { text, error, status: response.status, wait: response.headers.get("retry-after") };
  };
  const flood = Promise.all(upTo(150).map(attempt));
  for (const number of upTo(5)) {
    await calm.post(room, `calm ${number}`);
    await owner.ok("POST", `/rooms/${room.id}/messages`, { body: `person ${number}` });
  }
  await bot.ok("conversations.info", { channel });

  const attempts = await flood;
  const accepted = attempts.filter(({ error }) => error === undefined);
  const refused = attempts.filter(({ error }) => error !== undefined);
  assert.ok(accepted.length >= 16 && refused.length > 0, `${accepted.length} were accepted`);
  for (const { status, error, wait } of refused) {
    assert.deepEqual([status, error], [429, "ratelimited"]);
    assert.match(wait, /^[1-9]\d?$/);
  }
  const bodies = column(await owner.messages(room), "body");
  const others = upTo(5).flatMap((number) => [`calm ${number}`, `person ${number}`]);
  assert.deepEqual(bodies.sort(), [...column(accepted, "text"), ...others].sort());

  await eventually(async () => assert.deepEqual(await troublesOf(team, bot), ["floods"]));
  assert.deepEqual(await troublesOf(team, calm), []);
  await bot.post(room, "calm again");
  await configure(team, bot, { clear_reports: true });
  assert.deepEqual(await troublesOf(team, bot), []);
});
