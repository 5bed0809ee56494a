// The features that the soak test adds to those of `make chaos`. Each function prepares one of them.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import path from "node:path";

import { Client } from "../../support/client.mjs";
import { SlackExport, ts } from "../../support/exports/slack.mjs";
import { PushService } from "../../support/servers/push-service.mjs";
import { eventually, upTo } from "../../support/waiting.mjs";
import { sentence } from "../../bench/team/organisation.mjs";
import { inParallel } from "../../bench/team/pacing.mjs";
import { waitFor } from "./api.mjs";

/**
 * @typedef {import("./api.mjs").Api} Api
 * @typedef {object} Scene
 * @property {Api} api
 * @property {Client} owner for preparations, which no fault disturbs
 * @property {import("./processes.mjs").Processes} processes
 * @property {import("./working-day.mjs").WorkingDay} day
 * @property {(work: string, amount?: number) => void} count
 * @typedef {{pauseSeconds: number, round: (number: number) => Promise<void>, verify?: (api: Api) => Promise<void>}} Feature
 * @typedef {(scene: Scene) => Promise<Feature>} Prepare
 */

const FILES_KEPT = 40;
const IMPORTED_MESSAGES = 200;

/** @type {(messages: Record<string, any>[]) => string[]} */
const textsOf = (messages) => messages.map(({ body }) => body);

/** Slack's API has no idempotency key, so a reply may be repeated. @type {Prepare} */
async function bot({ api, owner, processes, count }) {
  const token = await owner.newBot("Echo");
  const room = await owner.create("echo", { members: [await new Client(owner.url, { token }).me()] });
  processes.start("bot", process.execPath, [path.join(import.meta.dirname, "bot.mjs")], {
    SLACK_API_URL: `${owner.url}/slack/api/`,
    BOT_TOKEN: token,
  });
  await waitFor("the bot's socket", async () =>
    (await owner.ok("GET", "/bots")).bots.some((one) => one.socket_opened_ms),
  );
  const expected = [];
  const read = async (from, after) => textsOf(await from.messages(owner.token, room.id, after));
  return {
    pauseSeconds: 3,
    async round(number) {
      const [ping, pong] = [`ping ${number}`, `pong ${number}`];
      expected.push(ping, pong);
      const seq = await api.post(owner.token, room.id, { body: ping });
      await waitFor(pong, async () => (await read(api, seq)).includes(pong));
      count("bot replies");
    },
    verify: async (from) => assert.deepEqual([...new Set(await read(from))], expected),
  };
}

/** Each file is downloaded after its upload, and again before its deletion. @type {Prepare} */
async function files({ api, owner, day, count }) {
  // An interrupted upload counts against its account's limit for a day.
  const members = day.absent.slice(0, 10);
  const room = await owner.create("uploads", { members });
  const kept = [];
  return {
    pauseSeconds: 5,
    async round(number) {
      const { token } = members[number % members.length];
      const content = randomBytes(number % 10 ? 50_000 : 1_500_000);
      const { id } = (await api.ok(token, "PUT", `/files/${number}.bin`, content)).file;
      kept.push({ token, id, content, seq: await api.post(token, room.id, { files: [id] }) });
      await api.requireFile(token, id, content);
      count("uploads");
      if (kept.length <= FILES_KEPT) return;
      const oldest = kept.shift();
      await api.requireFile(token, oldest.id, oldest.content);
      await api.request(oldest.token, { t: "delete", room: room.id, seq: oldest.seq });
    },
    async verify(from) {
      const stored = (await from.messages(owner.token, room.id)).map((message) => message.files[0].id);
      assert.deepEqual(
        stored,
        kept.map(({ id }) => id),
      );
      for (const { id, content } of kept) await from.requireFile(owner.token, id, content);
    },
  };
}

/** Imports old history under a legal hold, and lifts the hold so that the team's policy deletes it. @type {Prepare} */
async function retention({ api, owner, processes, count }) {
  const { token } = owner;
  const importBatches = async (batches) => {
    const slack = new SlackExport();
    const author = slack.user("Historian");
    const channel = slack.channel("history", [author]);
    for (const { number, texts, content } of batches)
      for (const [index, text] of texts.entries())
        slack.post(channel, author, text, {
          ts: ts(number * IMPORTED_MESSAGES + index),
          files: index === 0 ? [slack.upload(`${number}.bin`, content)] : undefined,
        });
    const file = await slack.writeZip(path.join(processes.folder, "export.zip"));
    // The command fails if it starts during an outage, and the manual says to run it again.
    await eventually(() => processes.ctl("import", "slack", file, "--source", "history"), 300_000);
  };
  await importBatches([]);
  await waitFor("the imported room", async () =>
    (await owner.rooms()).some(({ name }) => name === "history"),
  );
  const room = (await owner.room("history")).id;
  await owner.ok("PUT", "/retention", { days: 30 });
  const hold = (isOn) => api.ok(token, "PUT", `/rooms/${room}/retention`, { hold: isOn });
  const recent = [];
  const postRecent = (body) => {
    recent.push(body);
    return api.post(token, room, { body });
  };
  let batches = [];
  return {
    pauseSeconds: 45,
    async round(number) {
      const texts = upTo(IMPORTED_MESSAGES).map(sentence);
      const content = randomBytes(1_500_000);
      // The export repeats the previous batch, which must stay deleted.
      batches = [...batches.slice(-1), { number, texts, content }];
      await hold(true);
      const seq = await postRecent(`before ${number}`);
      await importBatches(batches);
      await postRecent(`after ${number}`);
      count("imported messages", texts.length);
      const imported = await api.messages(token, room, seq);
      assert.deepEqual(textsOf(imported), [...texts, recent.at(-1)]);
      const [{ id }] = imported[0].files;
      await api.requireFile(token, id, content);
      await hold(false);
      await waitFor(
        "a file to expire",
        async () => (await api.send(token, "HEAD", `/files/${id}`)).status === 404,
      );
      await waitFor("messages to expire", async () => (await api.messages(token, room, seq)).length === 1);
      count("expired messages", texts.length);
    },
    verify: async (from) => assert.deepEqual(textsOf(await from.messages(token, room)), recent),
  };
}

/** The absent half of the team is notified of direct messages. `chaos` checks that no notification is lost. @type {Prepare} */
async function push({ api, day, count }) {
  const service = await PushService.start();
  await inParallel(day.absent, 32, ({ id, token }) =>
    api.ok(token, "PUT", "/me/push", service.subscription(id)),
  );
  return { pauseSeconds: 5, round: async () => count("pushes", service.received.splice(0).length) };
}

export const FEATURES = { bot, files, retention, push };
