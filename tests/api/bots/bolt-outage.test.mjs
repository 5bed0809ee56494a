// Apps on both SDKs miss nothing while they, their gateway and the leader are away.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { arrival, eventually, upTo } from "../../support/waiting.mjs";
import { BoltProcess, MODES, useHttp } from "./src/bolt-process.mjs";
import { botInRoom, newBot, newRoom, startTeam, troublesOf } from "./src/bots.mjs";
import { say } from "./src/conversation.mjs";
import { eventId } from "./src/ids.mjs";

const AWAY_MS = 60_000;
/** Python's client can take a minute to notice a killed gateway: it gives up after five pings have failed. */
const RECONNECT_PATIENCE_MS = 180_000;

const team = await startTeam({ replicas: 3, gateways: 2 });
const { owner, cluster } = team;

/** A room with a bot for each SDK and mode, and a function that starts their apps. */
async function logbooks(t) {
  const bots = [];
  for (const { isHttp } of MODES)
    bots.push(isHttp ? await useHttp(team, await newBot(team)) : await newBot(team));
  const room = await newRoom(team, bots);
  const start = (sdk, index) => BoltProcess.start(t, team, bots[index], `apps/logbook.${sdk.extension}`);
  return { bots, room, start: () => Promise.all(MODES.map(start)) };
}

const handled = (app, text) => arrival(app.records, (record) => record.text === text, RECONNECT_PATIENCE_MS);

test("bots that were stopped for a minute handle all of 1,000 messages in order", async (t) => {
  const { bots, room, start } = await logbooks(t);
  const before = await start();
  await say(owner, room, "before");
  for (const app of before) await handled(app, "before");
  await Promise.all(before.map((app) => app.kill()));

  const away = sleep(AWAY_MS);
  const sent = [];
  for (const number of upTo(1000)) {
    if (number === 300) await cluster.kill("gateway-1");
    if (number === 600) await cluster.kill(await cluster.leader());
    const said = await say(owner, room, `message ${number}`);
    sent.push({ id: eventId(room, said), text: `message ${number}` });
  }
  await away;
  await eventually(() => bots[0].ok("auth.test"));

  const apps = await start();
  await say(owner, room, "after");
  for (const [index, app] of apps.entries()) {
    await handled(app, "after");
    // The app may have been killed before its acknowledgement of "before" was stored.
    const records = app.records.slice(app.records[0].text === "before" ? 1 : 0, -1);
    assert.deepEqual(records, sent, MODES[index].name);
    assert.deepEqual(await troublesOf(team, bots[index]), MODES[index].isHttp ? ["unreachable"] : []);
  }
});

test("running bots reconnect by themselves, and can tell repetitions by the event's id", async (t) => {
  const { room, start } = await logbooks(t);
  const apps = await start();
  const sent = [];
  for (const number of upTo(200)) {
    // These do not wait, so the processes die while events are on their way.
    const killed = [
      number === 50 && cluster.leader().then((leader) => cluster.kill(leader)),
      // Either gateway may be the one that sends to request URLs.
      number === 100 && cluster.kill("gateway-2"),
      number === 150 && cluster.kill("gateway-1"),
    ];
    const said = await say(owner, room, `message ${number}`);
    sent.push({ id: eventId(room, said), text: `message ${number}` });
    await Promise.all(killed);
  }
  for (const [index, app] of apps.entries()) {
    await handled(app, "message 200");
    const distinct = new Map(app.records.map((record) => [JSON.stringify(record), record]));
    assert.deepEqual([...distinct.values()], sent, MODES[index].name);
  }
});

test("a call waits through the death of the leader, and posts once", async () => {
  const { bot, room, channel } = await botInRoom(team);
  await eventually(async () => {
    const { replicas } = await cluster.status();
    assert.deepEqual(replicas.map(({ role }) => role).sort(), ["follower", "follower", "leader"]);
  });
  const leader = await cluster.leader();
  // The paused leader holds the call until it is killed.
  await cluster.pause(leader);
  const [posted] = await Promise.all([bot.post(room, "through the election"), cluster.kill(leader)]);
  const { messages } = await bot.ok("conversations.history", { channel });
  assert.deepEqual(
    messages.map(({ ts, text }) => [ts, text]),
    [[posted.ts, "through the election"]],
  );
});
