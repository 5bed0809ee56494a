// Each argument in Slack's SDK is either supported, harmless to ignore, or reported with a warning.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { test } from "node:test";

import { botInRoom, newPerson, personalClient } from "../src/bots.mjs";
import { typeErrors } from "../src/type-check.mjs";
import { sdk } from "../src/web-client.mjs";
import { team } from "./team.mjs";

/** The argument names of each method in the manual's two tables, which are generated from the gateway's. */
async function knownArguments() {
  const page = await readFile(
    new URL("../../../../docs/integrate/slack-methods.md", import.meta.url),
    "utf8",
  );
  const names = (cell) => cell.match(/(?<=`)[\w.]+(?=`)/g) ?? [];
  const [supported, ignored] = page
    .split("## Ignored arguments")
    .map((part) => (part.match(/^\| `.*/gm) ?? []).map((row) => row.split("|").slice(1).map(names)));
  return supported.map(([[method], , used]) => {
    const rows = ignored.filter(([, methods]) => methods.length === 0 || methods.includes(method));
    return [method, ["token", ...used, ...rows.flatMap(([unused]) => unused)]];
  });
}

test("every argument that the SDK declares is supported or listed as ignored", async (t) => {
  const folder = await mkdtemp(`${tmpdir()}/slack-arguments-`);
  t.after(() => rm(folder, { recursive: true }));
  // Slack has retired `files.upload`, so the SDK no longer declares it.
  const methods = (await knownArguments()).filter(([method]) => method !== "files.upload");
  assert.ok(methods.length > 50);
  const samples = methods.map(([method, names]) => [
    `Record<ArgumentsOf<api.WebClient["${method.replaceAll(".", '"]["')}"]>, 1>`,
    Object.fromEntries(names.map((name) => [name, 1])),
  ]);
  assert.equal(await typeErrors(`${folder}/types`, samples), "");
});

test("an ignored argument causes a warning only if it asks for something that does not happen", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const metadata = { event_type: "deployed", event_payload: { version: 2 } };
  const posted = await sdk(bot).chat.postMessage({ channel, text: "a", metadata, unfurl_links: true });
  assert.equal(posted.warning, "metadata_ignored,unfurl_links_ignored");
  assert.deepEqual(posted.response_metadata.warnings, ["metadata_ignored", "unfurl_links_ignored"]);
  assert.match(posted.response_metadata.messages[0], /^\[WARN\] `metadata` is ignored/);

  const harmless = { as_user: true, link_names: 1, unfurl_links: false, icon_url: "", metadata: {} };
  assert.equal((await bot.post(room, "b", harmless)).warning, undefined);
  const user = await personalClient(team, team.owner, "write");
  assert.equal((await user.post(room, "c", harmless)).warning, "unfurl_links_ignored");

  const page = await bot.ok("conversations.history", { channel, limit: 1, include_all_metadata: true });
  assert.equal(page.warning, "include_all_metadata_ignored");
  assert.notEqual(page.response_metadata.next_cursor, "");
  const search = async (sort_dir) => (await bot.ok("search.messages", { query: "a", sort_dir })).warning;
  assert.deepEqual([await search("asc"), await search("desc")], ["sort_dir_ignored", undefined]);
});

test("ignored parts of an argument cause a warning too", async () => {
  const { bot, channel } = await botInRoom(team);
  const chunks = [{ type: "task_update", id: "1", title: "Thinking", status: "pending" }];
  assert.equal((await bot.ok("chat.startStream", { channel, chunks })).warning, "chunks_ignored");

  const upload = async (title) =>
    (await sdk(bot).files.uploadV2({ channel_id: channel, filename: "a.txt", content: "a", title })).files[0];
  assert.equal((await upload("Tides")).warning, "title_ignored");
  assert.equal((await upload()).warning, undefined);

  const user = await personalClient(team, await newPerson(team), "all");
  const changed = await user.ok("users.profile.set", { profile: { title: "Pilot", phone: "1" } });
  assert.equal(changed.warning, "profile_fields_ignored");
});

test("conversations.open with prevent_creation finds only an existing conversation", async () => {
  const { bot } = await botInRoom(team);
  const fields = { users: team.owner.user, prevent_creation: true };
  await bot.fails("channel_not_found", "conversations.open", fields);
  const { channel } = await bot.ok("conversations.open", { users: team.owner.user });
  assert.equal((await bot.ok("conversations.open", fields)).channel.id, channel.id);
});
