// An import takes everything that it can, and reports first what it cannot.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MattermostExport } from "../../../support/exports/mattermost.mjs";
import { readHistory, sha256 } from "../../../support/exports/readback.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { importAndCheck, pick, reasonsOf, runImport, startImport } from "../../../support/exports/steps.mjs";
import { team } from "./team.mjs";

const { owner } = team;

test("finds included files by their id in the layouts of export tools", async () => {
  const slack = new SlackExport("layouts");
  const author = slack.user("Layla");
  const room = slack.channel("layouts", [author]);
  const layouts = [
    "__uploads/ID/a.txt",
    "layouts/attachments/ID-a.txt",
    "data/bulk-export-attachments/ID_a.txt",
    "files/ID/a.json",
    "layouts/ID.json",
  ];
  const files = layouts.map((layout, index) => {
    const file = slack.link(`${index}.txt`, layout.length, "attachments/a.txt");
    slack.extra.set(layout.replace("ID", file.id), layout);
    return file;
  });
  slack.post(room, author, "The plans", { files });
  assert.deepEqual(reasonsOf(await importAndCheck(team, slack)), []);
  const [message] = await readHistory(owner, "layouts");
  assert.deepEqual(
    message.files.map(([, hash]) => hash),
    layouts.map(sha256),
  );
});

test("an unlisted folder becomes an archived private room for those who were in it", async () => {
  const slack = new SlackExport("orphans");
  const [author, joiner, leaver, outsider] = ["Uli", "Ute", "Udo", "Uma"].map((name) => slack.user(name));
  const folder = { name: "old-name" };
  slack.post(folder, leaver, "Bye");
  slack.post(folder, leaver, "left", { subtype: "group_leave" });
  slack.post(folder, joiner, "joined", { subtype: "channel_join" });
  slack.post(folder, outsider, "Through an app", { bot_id: "B7" });
  slack.post(folder, author, "Where am I?");
  const report = await importAndCheck(team, slack);
  assert.ok(report.access.some(({ kind, room }) => kind === "private_room" && room === "old-name"));

  slack.history(folder).length = 0;
  slack.post(folder, outsider, "Another channel of the same name");
  await importAndCheck(team, slack);
  const reader = await team.claim("Uli");
  assert.deepEqual(pick(await reader.room("old-name"), "kind", "archived"), {
    kind: "private",
    archived: true,
  });
  assert.deepEqual(await reader.texts("old-name"), ["Bye", "Through an app", "Where am I?"]);
  assert.deepEqual(await reader.members("old-name"), ["Uli", "Ute"]);
});

test("an unlisted folder restores no message that was deleted in the channel's room", async () => {
  const slack = new SlackExport("delisted");
  const author = slack.user("Della");
  const room = slack.channel("delisted", [author]);
  for (const text of ["Regretted", "Kept"]) slack.post(room, author, text);
  await runImport(team, slack);
  const reader = await team.claim("Della");
  const [{ seq }] = await reader.visibleMessages("delisted");
  await reader.request({ t: "delete", room: (await reader.room("delisted")).id, seq });
  slack.lists.channels.length = 0;
  room.name = "relic";
  await importAndCheck(team, slack);
  assert.deepEqual(await reader.texts("relic"), ["Kept"]);
});

test("keeps a purpose, reads a garbled folder name, and names nameless bots", async () => {
  const slack = new SlackExport("details");
  const author = slack.user("Dita");
  slack.channel("café", [author], { topic: "Open until six", purpose: "Breaks" });
  const folder = { name: "caf├®" };
  for (const [bot_id, username] of [["B01"], ["B02"], ["B03"], ["B02", "Nagios"]])
    slack.post(folder, undefined, "Beep", { subtype: "bot_message", bot_id, username });
  slack.post(folder, author, "added: <https://a.slack.com/services/B03|Jenkins>", { subtype: "bot_add" });
  await importAndCheck(team, slack);
  assert.equal((await owner.room("café")).topic, "Open until six · Breaks");
  const names = (await owner.visibleMessages("café")).map((one) => one.author.name);
  assert.deepEqual(names, ["Bot B01", "Nagios", "Jenkins", "Nagios"]);
});

test("the summary starts with lost messages and files, and has one line for joins", async () => {
  const slack = new SlackExport("summary");
  const author = slack.user("Sumi");
  const room = slack.channel("summary", [author]);
  for (const subtype of ["channel_join", "channel_leave", "pinned_item", "invented"])
    slack.post(room, author, "Text", { subtype });
  for (const text of ["One", "Two"]) slack.post({ name: "FC:F1:plan" }, author, text);
  slack.post(room, author, "Linked", { files: [slack.link("linked.txt", 4)] });
  slack.upload("unused.txt", Buffer.from("none"));
  const output = await (await startImport(team, slack, "--dry-run")).output();
  assert.match(
    output,
    /^Messages that cannot be imported: 3\.\nFiles without content: 1\..*\nFiles .* message: 1\.\n(?:.*\n)*Skipped without loss .*: 3\.\nThe export/m,
  );
  assert.doesNotMatch(output, /channel_join|pinned_item/);
});

test("an import that loses a message or the end of a topic fails", async () => {
  const slack = new SlackExport("incomplete");
  const author = slack.user("Inka");
  slack.channel("incomplete", [author], { topic: `${"long ".repeat(60)}end` });
  slack.post({ name: "FC:F2:plan" }, author, "A comment on a canvas");
  assert.match(await (await startImport(team, slack)).output(1), /long end\n.*is incomplete.*above: 2\./s);
});

test("counts the replies of a Mattermost post without a channel as lost messages", async () => {
  const source = new MattermostExport("lost");
  const author = source.user("lotte");
  const post = source.post(source.channel("lost", [author]), author, "One");
  source.reply(post, author, "Two");
  post.channel = "elsewhere";
  assert.equal((await runImport(team, source, "--dry-run")).lost_messages, 2);
});
