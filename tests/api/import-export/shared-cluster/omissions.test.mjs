// Every part of an export either arrives or is named in a finding.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MattermostExport } from "../../../support/exports/mattermost.mjs";
import { readHistory, sha256 } from "../../../support/exports/readback.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { importAndCheck, reasonsOf, runImport, startImport } from "../../../support/exports/steps.mjs";
import { team } from "./team.mjs";

const { owner } = team;

/** @type {(report: Record<string, any>) => string[]} */
const omissions = (report) =>
  report.findings.filter(({ reason }) => reason === "omitted").map(({ detail }) => detail);

/** @type {(fields: object) => object} */
const forward = (fields) => ({ is_share: true, author_name: "Dora", ...fields });

/** @type {(name: string) => Promise<string | undefined>} */
const emailOf = async (name) =>
  (await owner.ok("GET", "/unclaimed")).people.find((one) => one.name === name).email;

test("imports the files of a forwarded message, but not those of a link preview", async () => {
  const slack = new SlackExport("forwards");
  const author = slack.user("Fern");
  const room = slack.channel("forwards", [author]);
  const [own, plan] = ["own", "plan"].map((name) => slack.upload(`${name}.txt`, Buffer.from(name)));
  const sheet = { id: "F2", title: "Sheet", mode: "external", external_url: "https://docs.example/1" };
  slack.post(room, author, "", { attachments: [forward({ files: [{ id: "F1", name: "offer.pdf" }] })] });
  slack.post(room, author, "See", {
    files: [own],
    attachments: [forward({ files: [own], attachments: [forward({ text: "Inner", files: [plan] })] })],
  });
  slack.post(room, author, "", { attachments: [forward({ files: [sheet] })] });
  slack.post(room, author, "A link", { attachments: [{ from_url: "https://a.example/", files: [plan] }] });
  slack.post(room, author, "", { blocks: [{ type: "file", file: plan }] });
  const report = await importAndCheck(team, slack);
  assert.deepEqual([report.files, report.files_without_content, report.skipped], [5, 2, 0]);
  assert.equal(report.findings[0].detail, "offer.pdf");
  const [absent, nested, external, preview, block] = await readHistory(owner, "forwards");
  assert.equal(absent.missing_files[0].name, "offer.pdf");
  assert.deepEqual(nested.files, [
    ["own.txt", sha256("own")],
    ["plan.txt", sha256("plan")],
  ]);
  assert.match(nested.body, /Inner/);
  assert.match(external.body, /\[Sheet\]\(https:\/\/docs\.example\/1\)/);
  assert.deepEqual([preview.files, block.files], [undefined, [["plan.txt", sha256("plan")]]]);
});

test("reports a forwarded file that a previously imported message lacks", async () => {
  const slack = new SlackExport("late-forward");
  const author = slack.user("Lars");
  const room = slack.channel("late-forward", [author]);
  const root = slack.post(room, author, "Root");
  const reply = slack.reply(room, root, author, "", { attachments: [forward()] });
  await runImport(team, slack);
  reply.attachments[0].files = [slack.upload("late.txt", Buffer.from("late"))];
  assert.match(omissions(await importAndCheck(team, slack)).join(), /^the forwarded file late\.txt/);
});

test("keeps the content of forwarded blocks, videos and images, and reports other blocks", async () => {
  const slack = new SlackExport("blocks");
  const author = slack.user("Bruno");
  const room = slack.channel("all-blocks", [author]);
  const plain = (text) => ({ type: "plain_text", text });
  const message = { blocks: [{ type: "section", text: plain("Build 7 failed") }] };
  slack.post(room, author, "", { attachments: [forward({ text: "Alert", message_blocks: [{ message }] })] });
  const video = { title: plain("Demo"), description: plain("Take two"), video_url: "https://v.example/1" };
  slack.post(room, author, "", { blocks: [{ type: "video", ...video }] });
  const slack_file = { url: "https://files.example/1" };
  slack.post(room, author, "", { blocks: [{ type: "image", alt_text: "Chart", slack_file }] });
  slack.post(room, author, "Call", {
    blocks: [{ type: "call", call_id: "R1" }, { type: "divider" }],
    reactions: [{ name: "tada", count: 3, users: [author.id] }],
  });
  assert.deepEqual(omissions(await importAndCheck(team, slack)), [
    'a block of the type "call", which has no text',
    "reactions whose users the export does not list: 2",
  ]);
  assert.deepEqual(await owner.texts("all-blocks"), [
    "Dora\nBuild 7 failed",
    "[Demo](https://v.example/1)\nTake two",
    "[Chart](https://files.example/1)",
    "Call",
  ]);
});

test("keeps the card of a Mattermost post, and reports the header of a direct conversation", async () => {
  const source = new MattermostExport("cards");
  const [carl, cora] = [source.user("carl"), source.user("cora")];
  source.post(source.channel("cards", [carl]), carl, "Deal won", { props: { card: "**Value:** 7 :tada:" } });
  source.direct([carl, cora]).header = "Our notes";
  assert.match(omissions(await importAndCheck(team, source)).join(), /^the header of a direct conv/);
  assert.deepEqual(await owner.texts("cards"), ["Deal won\n**Value:** 7 🎉"]);
});

test("reports what a later export adds to an unclaimed account, and changes no account", async () => {
  const slack = new SlackExport("later-profiles");
  const [una, uwe, cleo] = ["Una", "Uwe", "Cleo"].map((name) => slack.user(`${name} Later`));
  uwe.profile.email = "uwe@old.example";
  slack.post(slack.channel("later-profiles", [una]), { id: slack.id("U", "Gus Later") }, "Hello");
  assert.deepEqual(reasonsOf(await importAndCheck(team, slack)), []);
  await team.claim("Cleo Later");
  Object.assign(una.profile, { email: "una@later.example", title: "Pilot" });
  Object.assign(cleo.profile, { email: "cleo@later.example", title: "Cook" });
  uwe.profile.email = "uwe@new.example";
  slack.user("Gus Later");
  const report = await importAndCheck(team, slack);
  assert.deepEqual(
    omissions(report).map((detail) => detail.split(",")[0]),
    [
      'the email address "una@later.example"',
      'the title "Pilot"',
      'the email address "uwe@new.example"',
      'the active membership of "Gus Later"',
    ],
  );
  assert.deepEqual([await emailOf("Una Later"), await emailOf("Uwe Later")], [undefined, "uwe@old.example"]);
  assert.match(await (await startImport(team, slack)).output(), /^Una Later: left out: the email address/m);
});

test("reports an email address that a new account does not get", async () => {
  const slack = new SlackExport("unusable-addresses");
  slack.user("Desk One", { email: "desk@shared.example" });
  slack.user("Desk Two", { email: "Desk@shared.example" });
  slack.user("Typo", { email: "typo.example" });
  const [shared, invalid, ...more] = omissions(await importAndCheck(team, slack));
  assert.match(shared, /"Desk@shared.example", because another account has it/);
  assert.match(invalid, /"typo.example", because it is invalid/);
  assert.deepEqual([more, await emailOf("Desk Two")], [[], undefined]);
});

test("converts emoji names in topics, titles and the names that bots post under", async () => {
  const source = new MattermostExport("emoji-names");
  const mia = source.user("mia.emoji", { position: "Chef :pizza:" });
  const header = "Releases :rocket: at 10:30:00 `:x:`";
  const room = source.channel("emoji-header", [mia], { header, purpose: ":tada: :our_logo:" });
  source.post(room, mia, "Hi", { props: { from_webhook: "true", override_username: "CI :fire:" } });
  await importAndCheck(team, source);
  const slack = new SlackExport("emoji-names");
  const sam = slack.user("Sam Emoji", { profile: { title: "Chef :pizza:" } });
  const bot = { subtype: "bot_message", bot_id: "B9", username: "CI :fire:" };
  slack.post(slack.channel("emoji-topic", [sam], { topic: ":rocket:" }), undefined, "Hi", bot);
  await importAndCheck(team, slack);
  for (const [person, name, topic] of [
    ["mia.emoji", "emoji-header", "Releases 🚀 at 10:30:00 `:x:` · 🎉 :our_logo:"],
    ["Sam Emoji", "emoji-topic", "🚀"],
  ]) {
    assert.equal((await owner.room(name)).topic, topic);
    assert.equal((await owner.person(person)).title, "Chef 🍕");
    assert.equal((await readHistory(owner, name))[0].author, "CI 🔥");
  }
});

test("rejects a mapping file that maps no one", async () => {
  const slack = new SlackExport("unmapped");
  slack.user("Nora");
  for (const content of ["", "\ufeff", "\r\n,\r\n", "Slack,Chatterbox\n", "Slack,Chatterbox\nNora,\n"]) {
    const command = await startImport(team, slack, "--map", await team.write("people.csv", content));
    assert.match(await command.error(), /the mapping file maps no one/, JSON.stringify(content));
  }
});

test("reports an emoji.json that has no effect", async () => {
  const slack = new SlackExport("emoji-list");
  slack.user("Emil");
  for (const [content, expected] of [
    ["", /lists no emoji/],
    ['{"ok": false, "error": "invalid_auth"}', /lists no emoji/],
    ['{"crane": "https://emoji.example/crane.png"}', /only links to: 1\b/],
  ]) {
    slack.extra.set("emoji.json", content);
    assert.match(omissions(await runImport(team, slack, "--dry-run", "--no-fetch-files")).join(), expected);
  }
});
