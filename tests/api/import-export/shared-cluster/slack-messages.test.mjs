// The messages of a Slack export: order, threads, reactions, subtypes, files and markup.

import assert from "node:assert/strict";
import { test } from "node:test";

import { noise, png } from "../../../support/exports/contents.mjs";
import { readHistory, sha256 } from "../../../support/exports/readback.mjs";
import { dayFile, SlackExport, ts } from "../../../support/exports/slack.mjs";
import { importAndCheck, pick, reasonsOf, runImport } from "../../../support/exports/steps.mjs";
import { team } from "./team.mjs";

const DAY = 86_400;
const { owner } = team;

/** An export with one channel. Ann and Ben are the same people in all of them. @param {string} name */
function exportOf(name) {
  const slack = new SlackExport();
  const [ann, ben] = [slack.user("Ann"), slack.user("Ben")];
  return { slack, ann, ben, room: slack.channel(name, [ann, ben]) };
}

/** These fields of each message of a room. @type {(room: string, ...fields: string[]) => Promise<any[][]>} */
const read = async (room, ...fields) =>
  (await readHistory(owner, room)).map((one) => fields.map((name) => one[name]));

test("orders by the whole stamp, however days and messages lie in the archive", async () => {
  const { slack, ann, ben, room } = exportOf("order");
  const root = slack.post(room, ann, "root", { ts: ts(0) });
  // These three share a millisecond.
  for (const micros of [1, 2, 3]) slack.post(room, ann, `micro ${micros}`, { ts: ts(5, micros) });
  slack.post(room, ben, "next day", { ts: ts(DAY) });
  slack.reply(room, root, ben, "a month later", { ts: ts(30 * DAY) });
  slack.history(room).reverse();
  await importAndCheck(team, slack);
  assert.deepEqual(await owner.texts("order"), [
    "root",
    "micro 1",
    "micro 2",
    "micro 3",
    "next day",
    "a month later",
  ]);
  assert.equal((await readHistory(owner, "order")).at(-1).root, "root");
});

test("keeps threads, also with a reply that was shown in the channel or has lost its root", async () => {
  const { slack, ann, ben, room } = exportOf("threads");
  const root = slack.post(room, ann, "root");
  slack.reply(room, root, ben, "quiet");
  slack.reply(room, root, ben, "loud", { subtype: "thread_broadcast", root: { ...root } });
  slack.post(room, ben, "orphan", { thread_ts: ts(-DAY) });
  const tombstone = slack.post(room, { id: "USLACKBOT" }, "This message was deleted.", {
    subtype: "tombstone",
  });
  slack.reply(room, tombstone, ben, "bereaved");
  assert.deepEqual(pick(await importAndCheck(team, slack), "messages", "skipped"), {
    messages: 5,
    skipped: 1,
  });
  assert.deepEqual(await read("threads", "body", "root", "also_in_room"), [
    ["root", undefined, undefined],
    ["quiet", "root", undefined],
    ["loud", "root", true],
    ["orphan", undefined, undefined],
    ["bereaved", undefined, undefined],
  ]);
  const [{ seq, replies }] = await owner.visibleMessages("threads");
  const thread = await owner.ok("GET", `/rooms/${(await owner.room("threads")).id}/messages/${seq}/replies`);
  assert.deepEqual([replies, thread.events.map((one) => one.body)], [2, ["quiet", "loud"]]);
});

test("keeps reactions, without skin tones and by Slack's own names", async () => {
  const { slack, ann, ben, room } = exportOf("reactions");
  slack.emoji("bowline", png("lime"));
  const message = slack.post(room, ann, "Done :bowline:");
  slack.react(message, "+1::skin-tone-3", ann, ben);
  slack.react(message, "+1::skin-tone-5", ben);
  slack.react(message, "thinking_face", ben);
  slack.react(message, "bowline", ann);
  slack.react(message, "long_forgotten", ben);
  assert.equal((await importAndCheck(team, slack)).reactions, 5);
  assert.deepEqual(await read("reactions", "body", "reactions"), [
    [
      "Done :bowline:",
      { "👍": ["Ann", "Ben"], "🤔": ["Ben"], ":bowline:": ["Ann"], ":long_forgotten:": ["Ben"] },
    ],
  ]);
});

test("follows the alias of a custom emoji, and reports a picture that is none", async () => {
  const { slack, ann, room } = exportOf("aliases");
  slack.emoji("flare", png("red"));
  slack.emoji("broken", noise("broken", 500));
  slack.extra.set("emoji.json", JSON.stringify({ signal: "alias:flare" }));
  slack.react(slack.post(room, ann, "Help"), "signal", ann);
  assert.deepEqual(reasonsOf(await runImport(team, slack)), ["picture_unusable"]);
  const names = (await owner.ok("GET", "/emoji")).emoji.map((one) => `:${one.name}:`);
  const [reaction] = Object.keys((await readHistory(owner, "aliases"))[0].reactions);
  assert.ok(names.includes(reaction) && !names.includes(":broken:"), `${reaction} among ${names}`);
});

test("imports what people and apps wrote, and names each other entry", async () => {
  const { slack, ann, ben, room } = exportOf("subtypes");
  const events = [
    "channel_join",
    "group_join",
    "channel_leave",
    "channel_topic",
    "channel_purpose",
    "channel_name",
  ];
  const skipped = [...events, "pinned_item", "bot_add", "invented_next_year"].map((subtype) =>
    slack.post(room, ann, subtype, { subtype }),
  );
  slack.post(room, ann, "waves", { subtype: "me_message" });
  slack.post(room, ann, "shared", {
    subtype: "file_share",
    file: slack.upload("old.txt", Buffer.from("old")),
  });
  const comment = { user: ben.id, comment: "commented" };
  slack.post(room, undefined, `<@${ben.id}> commented on a file`, { subtype: "file_comment", comment });
  slack.post(room, undefined, "deployed", {
    subtype: "bot_message",
    bot_id: "B0UNLISTED",
    username: "Deploy",
  });
  slack.post(room, ann, "", { subtype: "huddle_thread", room: { date_start: 1, date_end: 61 } });
  slack.post(room, ann, "a canvas", { ts: undefined });
  slack.extra.set("subtypes/canvas_in_the_conversation.json", JSON.stringify([{ id: "F0CANVAS01" }]));
  const report = await importAndCheck(team, slack);
  assert.equal(report.messages, 5);
  assert.equal(report.findings.filter((one) => one.reason === "event").length, events.length);
  for (const entry of skipped)
    assert.ok(
      report.findings.some((one) => one.room === "subtypes" && one.entry.includes(entry.ts)),
      entry.subtype,
    );
  assert.equal(report.skipped, report.findings.length);
  assert.ok(report.skipped > skipped.length, "the entry without a stamp is counted");
  const [me, shared, commented, deployed] = await readHistory(owner, "subtypes");
  assert.match(me.body, /waves/);
  assert.deepEqual(shared.files, [["old.txt", sha256("old")]]);
  assert.deepEqual([commented.author, deployed.author, deployed.body], ["Ben", "Deploy", "deployed"]);
  assert.match(commented.body, /commented$/);
});

test("finds the text in blocks and attachments if the message has none", async () => {
  const { slack, ann, room } = exportOf("apps");
  const section = { type: "rich_text_section", elements: [{ type: "text", text: "written once" }] };
  const rich = [{ type: "rich_text", elements: [section] }];
  slack.post(room, ann, "written once", { blocks: rich });
  slack.post(room, ann, null, { blocks: rich });
  slack.post(room, ann, "", {
    blocks: [{ type: "section", text: { type: "mrkdwn", text: "*Build* passed" } }],
  });
  slack.post(room, ann, null, { attachments: [{ title: "Storm warning", text: "Force 9 &amp; rising" }] });
  slack.post(room, ann, null, { files: [slack.upload("wordless.txt", Buffer.from("."))] });
  await importAndCheck(team, slack);
  const [both, onlyRich, block, attachment, file] = await readHistory(owner, "apps");
  assert.deepEqual(
    [both.body, onlyRich.body, block.body],
    ["written once", "written once", "**Build** passed"],
  );
  assert.match(attachment.body, /Storm warning.*Force 9 & rising/s);
  assert.deepEqual([file.body, file.files.length], ["", 1]);
});

test("splits a long text and many files, loses nothing, and counts the message once", async () => {
  const { slack, ann, ben, room } = exportOf("long");
  const lines = Array.from({ length: 1_000 }, (_, index) => `Zeile ${index} über den Hafen und die Möwen`);
  slack.reply(room, slack.post(room, ann, lines.join("\n")), ben, "Too long");
  const unbroken = "語".repeat(20_000);
  slack.post(room, ben, unbroken);
  const names = Array.from({ length: 12 }, (_, index) => `page-${index}.txt`);
  slack.post(room, ann, "", { files: names.map((name) => slack.upload(name, Buffer.from(name))) });
  assert.deepEqual(pick(await importAndCheck(team, slack), "messages", "files"), { messages: 4, files: 12 });
  const history = await readHistory(owner, "long");
  assert.ok(history.every((one) => Buffer.byteLength(one.body) <= 16_384));
  const parts = (pattern) => history.map((one) => one.body).filter((body) => pattern.test(body));
  assert.deepEqual(
    parts(/Hafen/).flatMap((body) => body.trim().split("\n")),
    lines,
  );
  assert.equal(parts(/語/).join(""), unbroken);
  assert.match(history.find((one) => one.body === "Too long").root, /^Zeile 0 /);
  assert.deepEqual(
    history.flatMap((one) => one.files ?? []),
    names.map((name) => [name, sha256(name)]),
  );
});

test("says why a file has no content", async () => {
  const { slack, ann, room } = exportOf("placeholders");
  const files = [
    [{ id: "F0DELETED1", mode: "tombstone" }, "deleted"],
    [{ id: "F0HIDDEN01", mode: "hidden_by_limit" }, "withheld"],
    [{ id: "F0DENIED01", name: "", file_access: "access_denied" }, "withheld"],
    [{ id: "F0UNFOUND1", name: "", file_access: "file_not_found" }, "deleted"],
    [slack.link("linked.pdf", 100), "not_included"],
    [slack.upload("film.bin", noise("film", (1 << 20) + 1)), "too_large"],
  ];
  for (const [file] of files) slack.post(room, ann, "", { files: [file] });
  slack.post(room, ann, "", {
    files: [slack.upload("modeless.txt", Buffer.from("here"), { mode: undefined })],
  });
  slack.post(room, ann, "", { files: [slack.upload("empty.txt", Buffer.alloc(0))] });
  const report = await importAndCheck(team, slack, "--file-mib", "1");
  assert.deepEqual(
    [report.messages, report.files, report.files_without_content, report.skipped],
    [8, 8, 6, 0],
  );
  assert.deepEqual(reasonsOf(report), files.map(([, reason]) => `file_${reason}`).sort());
  const history = await readHistory(owner, "placeholders");
  assert.deepEqual(
    history.slice(0, 6).map((one) => one.missing_files[0].reason),
    files.map(([, reason]) => reason),
  );
  assert.equal(history[4].missing_files[0].name, "linked.pdf");
  assert.deepEqual(
    history.slice(6).map((one) => one.files),
    [[["modeless.txt", sha256("here")]], [["empty.txt", sha256("")]]],
  );
});

test("gives a file that was shared twice to both messages", async () => {
  const { slack, ann, ben, room } = exportOf("twice");
  const file = slack.upload("tides.txt", Buffer.from("high and low"));
  for (const author of [ann, ben]) slack.post(room, author, "", { files: [file] });
  await importAndCheck(team, slack);
  const files = [[["tides.txt", sha256("high and low")]]];
  assert.deepEqual(await read("twice", "files"), [files, files]);
});

test("skips an entry of the wrong shape, and keeps its neighbours", async () => {
  const { slack, ann, room } = exportOf("shapes");
  const [before, after] = [slack.post(room, ann, "before"), slack.post(room, ann, "after")];
  const odd = [42, null, { type: "message", user: ann.id, ts: "yesterday", text: "when?" }];
  slack.extra.set(`shapes/${dayFile(before.ts)}`, JSON.stringify([before, ...odd, after]));
  assert.deepEqual(pick(await importAndCheck(team, slack), "messages", "skipped"), {
    messages: 2,
    skipped: 3,
  });
  assert.deepEqual(await owner.texts("shapes"), ["before", "after"]);
});

test("names people, rooms and groups in topics and rich text", async () => {
  const { slack, ann, ben, room } = exportOf("named");
  const later = slack.channel("named-later", [ann]);
  room.topic = { value: `On call: <@${ben.id}>, see <#${later.id}>` };
  const rich = (...elements) => ({
    blocks: [{ type: "rich_text", elements: [{ type: "rich_text_section", elements }] }],
  });
  const comma = { type: "text", text: ", " };
  const mentions = rich(
    { type: "user", user_id: ben.id },
    comma,
    { type: "channel", channel_id: later.id },
    comma,
    { type: "usergroup", usergroup_id: "S1" },
    { type: "emoji", name: "wave", skin_tone: 4 },
  );
  slack.post(room, ann, "<!subteam^S1|@crew>", mentions);
  slack.post(room, ann, "only the text has it", rich(comma, { type: "new_kind" }));
  await importAndCheck(team, slack);
  assert.deepEqual(await owner.texts("named"), ["@Ben, #named-later, @crew👋🏽", "only the text has it"]);
  const { topic } = (await owner.rooms()).find((one) => one.name === "named");
  assert.equal(topic, "On call: @Ben, see #named-later");
});

test("converts markup, links and mentions", async (t) => {
  const { slack, ann, ben, room } = exportOf("markup");
  // These two get other names here, which the texts have to follow.
  const namesake = slack.user("Owner");
  const taken = slack.channel("taken", [ann]);
  await owner.post(await owner.create("taken"), "Ours");
  const cases = [
    ["*bold* _italic_ ~struck~", "**bold** *italic* ~~struck~~"],
    ["snake_case_name and a~b~c", "snake_case_name and a~b~c"],
    ["`*not bold* :ship: a &lt; b`", "`*not bold* :ship: a < b`"],
    ["see ```*one* &amp;&amp;\n_two_``` there", /^see ?\n```\n\*one\* &&\n_two_\n```\n ?there$/],
    ["&gt; quoted\nnot quoted", /^> quoted\n+not quoted$/],
    ["&gt;&gt;&gt; all\nof this", "> all\n> of this"],
    ["1 &lt; 2 &amp;&amp; 3 &gt; 2, &amp;lt; &quot;", "1 < 2 && 3 > 2, &lt; &quot;"],
    ["<https://example.org/a_b_c?x=1&amp;y=2>", "https://example.org/a_b_c?x=1&y=2"],
    ["<https://example.org/plan|the plan>", "[the plan](https://example.org/plan)"],
    ["<https://example.org/|a] | b>", "[a\u206a] | b](https://example.org/)"],
    [
      "<https://example.org/1>\nbetween | them\n<https://example.org/2|two>",
      "https://example.org/1\nbetween | them\n[two](https://example.org/2)",
    ],
    ["<mailto:ann@example.org|ann@example.org> <tel:+4940123|+4940123>", "ann@example.org +4940123"],
    [`<@${ben.id}> and <@${ben.id}|old.name>`, "@Ben and @Ben"],
    [`<@${namesake.id}>`, "@Owner 2"],
    [`&lt;@${ben.id}&gt;`, `<@${ben.id}>`],
    [`<#${room.id}> <#${room.id}|old-name> <#${taken.id}|taken>`, "#markup #markup #taken-2"],
    ["<#C0ELSEWHERE|elsewhere>", "#\u2063elsewhere"],
    ["<!here> <!channel> <!everyone> <!here|here> <!group>", "@here @room @room @here @room"],
    ["<!subteam^S0CREW01|@crew>", "@crew"],
    ["ping <!subteam^S0CREW01> now", "ping @\u2063S0CREW01 now"],
    ["<mailto:help@a.example|the help desk>", "[the help desk](mailto:help@a.example)"],
    ["`<tel:289.86|289.86> <!here>`", "`289.86 @here`"],
    ["it`s <https://example.org/|here>, it`s", "it`s [here](https://example.org/), it`s"],
    ["<!date^1773052800^{date_short}|9 March>", "9 March"],
    [":ship: :robot_face: :own_emoji: at 10:30:15", "🚢 🤖 :own_emoji: at 10:30:15"],
    [":wave::skin-tone-4:", /^👋\u{1F3FD}?$/u],
  ];
  for (const [text] of cases) slack.post(room, ann, text);
  await importAndCheck(team, slack, "--owner", "none");
  const texts = await owner.texts("markup");
  for (const [index, [text, expected]] of cases.entries())
    await t.test(JSON.stringify(text), () =>
      (expected instanceof RegExp ? assert.match : assert.equal)(texts[index], expected),
    );
});
