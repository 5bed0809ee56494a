// Bookmarks, which users see as pinned messages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { botInRoom, newBot, newRoom } from "../src/bots.mjs";
import { sees } from "../src/conversation.mjs";
import { assertHas, column } from "../src/values.mjs";
import { failsWith, sdk } from "../src/web-client.mjs";
import { team } from "./team.mjs";

const LINK = { type: "link", title: "Runbook", link: "https://example.org/run?a=1&b=2" };

test("a bookmark is a pinned message that a bot can list, edit and remove", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const { bookmarks, pins } = sdk(bot);
  const channel_id = channel;
  await pins.add({ channel, timestamp: (await bot.post(room, "https://example.org")).ts });
  const { bookmark } = await bookmarks.add({ channel_id, ...LINK, emoji: ":fire:" });
  assertHas(bookmark, { channel_id, ...LINK, emoji: ":fire:", last_updated_by_user_id: bot.user });
  await sees(team.owner, room, ({ body }) => body.startsWith(`🔥 [Runbook](${LINK.link})`));
  const second = (await bookmarks.add({ channel_id, ...LINK, title: "*A* <b> & `c`" })).bookmark;
  assert.equal((await pins.list({ channel })).items.length, 3);
  assert.deepEqual((await bookmarks.list({ channel_id })).bookmarks, [bookmark, second]);

  const target = { channel_id, bookmark_id: bookmark.id };
  const edited = { id: bookmark.id, title: "Playbook", link: LINK.link, emoji: ":fire:" };
  assertHas((await bookmarks.edit({ ...target, title: "Playbook" })).bookmark, edited);
  assertHas((await bookmarks.list({ channel_id })).bookmarks[0], edited);

  await bookmarks.remove(target);
  assert.deepEqual(column((await bookmarks.list({ channel_id })).bookmarks, "id"), [second.id]);
  assert.equal((await pins.list({ channel })).items.length, 2);
  await failsWith("not_found", bookmarks.remove(target));
});

test("invalid bookmarks and changes by another bot are rejected", async () => {
  const [bot, other, outsider] = [await newBot(team), await newBot(team), await newBot(team)];
  const { channel: channel_id } = await newRoom(team, [bot, other]);
  for (const [error, fields] of [
    ["invalid_link", { link: "javascript:alert(1)" }],
    ["invalid_link", { link: undefined }],
    ["invalid_bookmark_type", { type: "local_folder" }],
    ["invalid_emoji", { emoji: "not a name" }],
    ["invalid_arguments", { title: " " }],
  ]) {
    await bot.fails(error, "bookmarks.add", { channel_id, ...LINK, ...fields });
  }
  const { bookmark } = await bot.ok("bookmarks.add", { channel_id, ...LINK });
  assert.deepEqual((await other.ok("bookmarks.list", { channel_id })).bookmarks, [bookmark]);
  for (const method of ["bookmarks.edit", "bookmarks.remove"]) {
    await other.fails("permission_denied", method, { channel_id, bookmark_id: bookmark.id, title: "Mine" });
  }
  await outsider.fails("channel_not_found", "bookmarks.list", { channel_id });
});

test("a bookmark that cannot be pinned leaves no message", async () => {
  const { bot, channel } = await botInRoom(team);
  const fields = { channel_id: channel, ...LINK };
  for (let count = 0; count < 50; count++) await bot.ok("bookmarks.add", fields);
  await bot.fails("too_many_bookmarks", "bookmarks.add", fields);
  assert.equal((await bot.ok("conversations.history", { channel })).messages.length, 50);
});
