// Imports into one empty cluster, exports, and imports into another. tests/api/import-export has the
// details of the formats.

import assert from "node:assert/strict";
import { test } from "node:test";

import { SlackExport, START } from "../../../support/exports/slack.mjs";
import { runExport } from "../../../support/exports/steps.mjs";
import { slackId } from "../../bots/src/ids.mjs";
import { assertFields, column } from "../src/checks.mjs";
import { bodies, createToken, slackApi } from "../src/steps.mjs";
import { startTeam } from "../src/team.mjs";
import { exportFolder, importReport } from "./src/commands.mjs";

const CONTENT = Buffer.from("Berths four and five\n\xff\x00", "latin1");

const withAddress = (name) => ({ email: `${name.toLowerCase()}@example.org` });

async function expectThread(user) {
  const [root, reply] = await user.messages("harbour");
  assertFields(root, { body: "Berth 4 & 5, @Olga?", imported: true, ts: START * 1000, replies: 1 });
  assert.deepEqual(column(root.reactions, "emoji"), ["👀"]);
  assertFields(reply, { body: "Taken", reply_to: root.seq });
  assert.deepEqual(await user.bytes(`/files/${root.files[0].id}`), CONTENT);
}

test("moves a team in, out and in again", async (t) => {
  const slack = new SlackExport();
  const [hanna, olga] = ["Hanna", "Olga"].map((name) => slack.user(name, withAddress(name)));
  const harbour = slack.channel("harbour", [hanna, olga]);
  const files = [slack.upload("plan.bin", CONTENT)];
  const question = slack.post(harbour, hanna, `Berth 4 &amp; 5, <@${olga.id}>?`, { files });
  slack.react(question, "eyes", olga);
  slack.reply(harbour, question, olga, "Taken");
  slack.post(slack.dm([hanna, olga]), hanna, "Between us");

  const team = await startTeam({ t });
  const map = await team.write("map.csv", `${olga.id},Olga\n`);
  const run = async (status, ...flags) =>
    importReport(team, ["slack", await exportFolder(team, slack), "--map", map, ...flags], status);
  const contents = { people: 2, rooms: 2, messages: 3, replies: 1, reactions: 1, files: 1, skipped: 0 };
  assertFields(await run(0, "--dry-run"), contents);
  assert.equal((await run(1, "--check")).added.messages, 3);

  for (const added of [3, 0]) {
    const report = await run(0);
    assert.equal(report.added.messages, added);
    assertFields(report, contents);
  }
  await expectThread(team.owner);
  const { rooms } = await team.owner.ok("GET", "/unread");
  assert.deepEqual(
    rooms.filter(({ unread }) => unread > 0),
    [],
  );

  slack.post(harbour, hanna, "From a later export");
  assert.equal((await run(1, "--check")).missing, 1);
  assert.equal((await run(0)).added.messages, 1);
  await run(0, "--check");

  assert.equal((await runExport(team)).report.messages, 3);
  const { file, report: first } = await runExport(team, "--private");
  const exported = { people: 2, messages: 4, replies: 1, reactions: 1, files: 1 };
  assertFields(first, exported);
  const [entry] = (await team.owner.ok("GET", "/audit")).entries;
  assertFields(entry, { action: "exported_all", detail: first.manifest_sha256, by_operator: true });

  const next = await startTeam({ t });
  const args = ["mattermost", file, "--map", await next.write("map.csv", "olga,Olga\n")];
  await importReport(next, args);
  await importReport(next, [...args, "--check"]);
  await expectThread(next.owner);
  assertFields((await runExport(next, "--private")).report, { ...exported, rooms: first.rooms });
});

test("an imported mention keeps its person through an export", async (t) => {
  const slack = new SlackExport();
  const [ann, ben] = ["Ann", "Ben"].map((name) => slack.user(name, withAddress(name)));
  const namesake = slack.user("Ann", { id: slack.id("U", "namesake"), ...withAddress("Ann") });
  slack.post(slack.channel("harbour", [ann, ben]), ben, `<@${ann.id}> 2 tickets are open, <@${namesake.id}>`);
  let source;
  for (const format of ["slack", "mattermost"]) {
    const team = await startTeam({ t });
    const { owner } = team;
    await importReport(team, [format, source ?? (await exportFolder(team, slack)), "--owner", "none"]);
    assert.deepEqual(await bodies(owner, "harbour"), ["@Ann\u2063 2 tickets are open, @Ann 2"]);
    const mention = async (name) => `<@${slackId("U", (await owner.person(name)).id)}>`;
    const reader = await createToken(team, owner, "read");
    const { messages } = await slackApi(reader).ok("conversations.history", { channel: "harbour" });
    assert.equal(messages[0].text, `${await mention("Ann")} 2 tickets are open, ${await mention("Ann 2")}`);
    source = (await runExport(team)).file;
  }
});
