// `files.list`: its filters, its numbered pages, and which files a bot can see.

import assert from "node:assert/strict";
import { test } from "node:test";

import { botInRoom, newRoom, personalClient } from "../src/bots.mjs";
import { sdk } from "../src/web-client.mjs";
import { team } from "./team.mjs";

test("files.list filters and pages the files in the bot's rooms", async () => {
  const { bot, channel } = await botInRoom(team);
  const [second, foreign] = [await newRoom(team, [bot], { private: true }), await newRoom(team, [])];
  const user = await personalClient(team, team.owner, "write");
  const upload = (client, channels, filename) =>
    client.ok("files.upload", { channels, filename, content: "a" });
  await upload(user, foreign.channel, "foreign.txt");
  await upload(bot, undefined, "unshared.txt");
  const { file } = await upload(user, channel, "a.PDF");
  await upload(bot, second.channel, "b.zip");
  const last = (await upload(bot, channel, "c.txt")).file;

  const { files } = sdk(bot);
  const names = async (fields) => (await files.list(fields)).files.map(({ name }) => name[0]).join("");
  for (const [fields, expected] of [
    [{}, "cba"],
    [{ channel }, "ca"],
    [{ user: team.owner.user }, "a"],
    [{ types: "pdfs,zips" }, "ba"],
    [{ types: "images,snippets" }, ""],
    [{ ts_from: file.created, ts_to: last.created }, "cba"],
    [{ ts_from: last.created + 1 }, ""],
    [{ ts_to: file.created - 1 }, ""],
    [{ count: 2 }, "cb"],
  ]) {
    assert.equal(await names(fields), expected, JSON.stringify(fields));
  }
  const page = await files.list({ count: 2, page: 2 });
  assert.deepEqual(page.paging, { count: 2, total: 3, page: 2, pages: 2 });
  assert.deepEqual([page.files[0].user, page.files[0].channels], [team.owner.user, [channel]]);
  await bot.fails("unknown_type", "files.list", { types: "films" });
  await bot.fails("channel_not_found", "files.list", { channel: foreign.channel });

  await team.owner.request({ t: "remove", room: second.id, user: bot.id });
  await bot.ok("files.delete", { file: last.id });
  assert.equal(await names({}), "a");
});
