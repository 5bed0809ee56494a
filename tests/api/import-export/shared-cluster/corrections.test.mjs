// An import redirects links, and updates the texts of an earlier import.

import assert from "node:assert/strict";
import { test } from "node:test";

import { readZip } from "../../../support/exports/archive.mjs";
import { MattermostExport } from "../../../support/exports/mattermost.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { importAndCheck, runExport, runImport } from "../../../support/exports/steps.mjs";
import { team } from "./team.mjs";

const { owner } = team;

test("links lead to the imported rooms, to later messages and to replies", async () => {
  const slack = new SlackExport("permalinks");
  const author = slack.user("Perma");
  const [from, to] = ["link-from", "link-to"].map((name) => slack.channel(name, [author]));
  const [plain, edited] = [1, 2].map(() => slack.post(from, author, ""));
  const root = slack.post(to, author, "Root");
  const reply = slack.reply(to, root, author, "Reply");
  const base = `https://team.slack.com/archives/${to.id}`;
  const [rootUrl, replyUrl] = [root, reply].map(({ ts }) => `${base}/p${ts.replace(".", "")}`);
  plain.text = `see <${rootUrl}> in <${base}|there> not <${base}/p1|gone>`;
  slack.edit(edited, `<${replyUrl}?thread_ts=${root.ts}&amp;cid=${to.id}|reply>`);
  assert.equal((await importAndCheck(team, slack)).updated_texts, 0);
  const local = `#/rooms/${(await owner.room("link-to")).id}`;
  const [first, second] = await owner.visibleMessages("link-to");
  assert.deepEqual(await owner.texts("link-from"), [
    `see [${rootUrl}](${local}/${first.seq}) in [there](${local}) not [gone](${base}/p1)`,
    `[reply](${local}/${second.seq})`,
  ]);
  const exported = String((await runExport(team)).files.get("import.jsonl"));
  assert.ok(exported.includes(`see ${rootUrl} in there not [gone](${base}/p1)`));
  assert.ok(!exported.includes("#/rooms/"), "the ids mean other rooms elsewhere");
});

test("a link to a Mattermost channel leads to its room", async () => {
  const source = new MattermostExport("linked");
  const author = source.user("linus");
  const channel = source.channel("linked-channel", [author]);
  source.post(channel, author, `[here](https://chat.example/${channel.team}/channels/${channel.name})`);
  await importAndCheck(team, source, "--source", "linked");
  assert.deepEqual(await owner.texts(channel.name), [
    `[here](#/rooms/${(await owner.room(channel.name)).id})`,
  ]);
});

test("a bot's update arrives without an edit mark, and no older export undoes it", async () => {
  const slack = new SlackExport("updates");
  const room = slack.channel("build-status", [slack.user("Upton")]);
  const message = slack.post(room, undefined, "", {
    subtype: "bot_message",
    bot_id: "B10",
    username: "Builder",
  });
  /** @type {(text: string, ...flags: string[]) => Promise<unknown[]>} */
  const importWith = async (text, ...flags) => {
    message.text = room.topic.value = text;
    const report = await importAndCheck(team, slack, ...flags);
    const [{ body, edited }] = await owner.visibleMessages("build-status");
    assert.deepEqual([edited, (await owner.room("build-status")).topic], [undefined, body]);
    return [body, report.updated_texts];
  };
  await importWith("running");
  assert.deepEqual(await importWith("done"), ["done", 2]);
  assert.deepEqual(await importWith("running"), ["done", 0], "the same date, but imported before");
  assert.deepEqual(await importWith("running", "--latest"), ["running", 2]);
  slack.post(room, undefined, "joined", { subtype: "channel_join" });
  assert.deepEqual(await importWith("done"), ["done", 2]);
  slack.history(room).pop();
  assert.deepEqual(await importWith("queued"), ["done", 0], "an earlier date");
});

test("neither a rename nor an export with fewer channels rewrites a text", async () => {
  const slack = new SlackExport("stable");
  const author = slack.user("Stan");
  const room = slack.channel("stable", [author], { topic: `Ask <@${author.id}>` });
  const other = slack.channel("stable-other", [author]);
  for (const text of [`<@${author.id}>`, `<#${other.id}>`, `<https://a.slack.com/archives/${other.id}>`])
    slack.post(room, author, text);
  slack.post(room, author, "", { attachments: [{ text: `<#${other.id}>` }] });
  await runImport(team, slack);
  await (await team.claim("Stan")).ok("PATCH", "/me", { name: "Stanley" });
  slack.lists.channels.pop();
  assert.equal((await importAndCheck(team, slack)).updated_texts, 0);
});

test("a Mattermost message and header name rooms with a tilde", async () => {
  const source = new MattermostExport("tildes");
  const author = source.user("tilda");
  const text = "Ask @tilda in ~tilde-a or (~tilde_b), not ~unknown.";
  source.channel("tilde_b", [author]);
  source.post(source.channel("tilde-a", [author], { header: text }), author, text);
  await importAndCheck(team, source, "--source", "tildes");
  const expected = "Ask @tilda in #tilde-a or (#tilde_b), not ~unknown.";
  assert.deepEqual(await owner.texts("tilde-a"), [expected]);
  assert.equal((await owner.room("tilde-a")).topic, expected);
});

/** A text with one part for each letter. @type {(letters: string) => string} */
const longText = (letters) => [...letters].map((letter) => letter.repeat(9_000)).join("\n");
/** @type {(room: string) => Promise<string>} */
const initialsIn = async (room) => (await owner.texts(room)).map((text) => text[0] ?? "-").join("");

test("a long message that becomes shorter leaves no stale part", async () => {
  const slack = new SlackExport("shrinking");
  const author = slack.user("Shirin");
  const room = slack.channel("shrinking", [author]);
  const [updated, edited] = ["abc", "de"].map((letters) => slack.post(room, author, longText(letters)));
  await runImport(team, slack);
  updated.text = longText("a");
  slack.edit(edited, "x");
  await importAndCheck(team, slack);
  assert.equal(await initialsIn("shrinking"), "a--x-");
});

test("text that was removed here does not return in another part of its message", async () => {
  const slack = new SlackExport("shifting");
  const author = slack.user("Shiva");
  const room = slack.channel("shifting", [author]);
  const [first, second] = ["ab", "c"].map((letters) => slack.post(room, author, longText(letters)));
  await runImport(team, slack);
  const reader = await team.claim("Shiva");
  const { id } = await reader.room("shifting");
  const [, deleted, edited] = await reader.visibleMessages("shifting");
  await reader.request({ t: "delete", room: id, seq: deleted.seq });
  await reader.request({ t: "edit", room: id, seq: edited.seq, body: "x" });
  [first.text, second.text] = ["b", "dc"].map(longText);
  await importAndCheck(team, slack);
  assert.equal(await initialsIn("shifting"), "ax");
});

test("a legal hold lets an import update texts, and keeps the earlier ones", async () => {
  const slack = new SlackExport("held");
  const author = slack.user("Holden");
  const room = slack.channel("held-texts", [author]);
  const [first, second] = ["a", "b"].map((letters) => slack.post(room, author, longText(letters)));
  await runImport(team, slack);
  const { id } = await owner.room("held-texts");
  await owner.ok("PUT", `/legal-holds/rooms/${id}`, { hold: true });
  [first.text, second.text] = ["x", "yz"].map(longText);
  await importAndCheck(team, slack);
  assert.equal(await initialsIn("held-texts"), "xyz");
  const zip = await readZip((await owner.send("GET", `/export/messages?rooms=${id}`)).bytes);
  assert.match(String(zip.get("messages.csv")), /"sent",.*"true","a.*"replaced",.*"false","x/s);
});
