// An import can be tried, checked, and repeated until the day of the move.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { readHistory, sha256 } from "../../support/exports/readback.mjs";
import { SLACK_COUNTS, slackSample } from "../../support/exports/samples.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import {
  countsOf,
  fingerprint,
  importAndCheck,
  NOTHING,
  pick,
  reasonsOf,
  runImport,
  startImport,
} from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

const team = await Team.start();
const { owner } = team;

/** An export with one person and one channel, which both have this name. @param {string} name */
function exportOf(name) {
  const slack = new SlackExport(name);
  const author = slack.user(name);
  return { slack, author, room: slack.channel(name, [author]) };
}

/** The report of a check that fails. @param {SlackExport | MattermostExport} source */
const failingCheck = async (source) => (await startImport(team, source, "--check", "--json")).report(1);

test("a dry run changes nothing and predicts the import, and a second import adds nothing", async () => {
  await team.signUp("Ben");
  await owner.post(await owner.create("berths"), "Ours");
  const untouched = await fingerprint(team);
  const predicted = await runImport(team, slackSample(), "--dry-run");
  assert.deepEqual(countsOf(predicted), SLACK_COUNTS);
  assert.deepEqual(predicted.renamed, [
    { kind: "person", from: "Ben", to: "Ben 2" },
    { kind: "room", from: "berths", to: "berths-2" },
  ]);
  const inWords = await (await startImport(team, slackSample(), "--dry-run")).output();
  for (const part of ["Ben 2", "berths-2", "13"]) assert.ok(inWords.includes(part), inWords);
  await failingCheck(slackSample());
  assert.deepEqual(await fingerprint(team), untouched);

  assert.deepEqual(await runImport(team, slackSample()), predicted);
  const [people, rooms, emoji, storage] = await fingerprint(team);
  for (const flags of [["--dry-run"], []]) {
    const again = await runImport(team, slackSample(), ...flags);
    assert.deepEqual([countsOf(again), again.added, again.renamed], [SLACK_COUNTS, NOTHING, []]);
  }
  assert.deepEqual((await fingerprint(team)).slice(0, 4), [people, rooms, emoji, storage]);
});

test("a check names each message that is missing, room by room", async () => {
  const { slack, author, room } = exportOf("checked");
  const other = slack.channel("complete", [author]);
  for (const one of [room, other]) slack.post(one, author, "imported");
  const joined = slack.post(other, author, "joined", { subtype: "channel_join" });
  await importAndCheck(team, slack);
  const later = [slack.post(room, author, "later"), slack.post(room, author, "still later")];
  const report = await failingCheck(slack);
  assert.deepEqual([report.missing, report.added], [2, { ...NOTHING, messages: 2 }]);
  assert.deepEqual(
    report.by_room.toSorted((a, b) => a.name.localeCompare(b.name)),
    [
      { name: "checked", messages: 3, missing: 2, skipped: 0 },
      { name: "complete", messages: 1, missing: 0, skipped: 1 },
    ],
  );
  const missing = report.findings.filter((one) => one.reason === "missing");
  assert.deepEqual(
    missing.map((one, index) => [one.room, one.entry.includes(later[index].ts)]),
    [
      ["checked", true],
      ["checked", true],
    ],
  );
  const inWords = await (await startImport(team, slack, "--check")).output(1);
  for (const { ts } of later) assert.ok(inWords.includes(ts), inWords);
  assert.ok(!inWords.includes(joined.ts), inWords);
});

test("a check notices a text that differs, a missing reaction and a missing person", async () => {
  const { slack, author, room } = exportOf("differing");
  const message = slack.post(room, author, "Four crates");
  await importAndCheck(team, slack);
  message.text = "Five crates";
  assert.deepEqual(reasonsOf(await failingCheck(slack)), ["differs"]);
  message.text = "Four crates";
  slack.react(message, "ship", author);
  assert.deepEqual((await failingCheck(slack)).added, { ...NOTHING, reactions: 1 });
  await importAndCheck(team, slack);
  slack.user("Newcomer");
  assert.deepEqual((await failingCheck(slack)).added, { ...NOTHING, people: 1 });
});

test("a later export of Slack adds what is new", async () => {
  const { slack, author, room } = exportOf("growing");
  const root = slack.post(room, author, "Who comes?");
  const linked = slack.post(room, author, "The list", { files: [slack.link("list.txt", 4)] });
  await importAndCheck(team, slack);
  await owner.post(await owner.room("growing"), "Written here meanwhile");

  const joiner = slack.user("Joy");
  room.members.push(joiner.id);
  slack.edit(root, "Who comes on Friday?");
  slack.react(root, "tada", joiner);
  slack.pin(room, root);
  slack.reply(room, root, joiner, "I do");
  linked.files = [slack.upload("list.txt", Buffer.from("Joy\n"))];
  slack.post(slack.channel("grown", [joiner]), joiner, "A new room");
  const { added } = await importAndCheck(team, slack);
  assert.deepEqual(added, { people: 1, rooms: 1, messages: 2, replies: 1, reactions: 1, files: 1 });
  const history = await readHistory(owner, "growing");
  assert.deepEqual(
    history.map((one) => one.body),
    ["Who comes on Friday?", "The list", "Written here meanwhile", "I do"],
  );
  assert.deepEqual(pick(history[0], "reactions", "pinned"), { reactions: { "🎉": ["Joy"] }, pinned: true });
  assert.deepEqual(
    [history[1].files, history[1].missing_files],
    [[["list.txt", sha256("Joy\n")]], undefined],
  );
  assert.equal(history[3].root, "Who comes on Friday?");
  assert.deepEqual(await owner.members("growing"), ["Joy", "Owner", "growing"]);
});

test("a later export of Mattermost edits a post instead of adding it again", async () => {
  const source = new MattermostExport("later");
  const lou = source.user("lou");
  const post = source.post(source.channel("later", [lou]), lou, "At eight");
  await importAndCheck(team, source);
  Object.assign(post, { message: "At nine", edit_at: post.create_at + 5_000 });
  source.reply(post, lou, "Or at ten");
  assert.deepEqual((await importAndCheck(team, source)).added, { ...NOTHING, messages: 1, replies: 1 });
  assert.deepEqual(await owner.texts("later"), ["At nine", "Or at ten"]);
});

test("a later export fills a room that was archived, and may lack what is old", async () => {
  const { slack, author, room } = exportOf("closing");
  room.is_archived = true;
  slack.post(room, author, "Old");
  await importAndCheck(team, slack);
  slack.history(room).length = 0;
  slack.post(room, author, "New");
  await importAndCheck(team, slack);
  assert.deepEqual(
    [await owner.texts("closing"), (await owner.room("closing")).archived],
    [["Old", "New"], true],
  );
});

test("channels that have swapped their names in Slack keep their histories apart", async () => {
  const { slack, author, room: port } = exportOf("port");
  const starboard = slack.channel("starboard", [author]);
  const post = (text) => [port, starboard].map((one, index) => slack.post(one, author, `${text} ${index}`));
  post("before");
  await importAndCheck(team, slack);
  [port.name, starboard.name] = [starboard.name, port.name];
  post("after");
  await importAndCheck(team, slack);
  const texts = [await owner.texts("port"), await owner.texts("starboard")];
  assert.deepEqual(texts.sort(), [
    ["before 0", "after 0"],
    ["before 1", "after 1"],
  ]);
});

test("what people have changed here stays so", async () => {
  const { slack, author, room } = exportOf("tidied");
  const [regretted, mended] = ["Regretted", "Misspelt"].map((text) => slack.post(room, author, text));
  slack.react(mended, "ship", author);
  slack.pin(room, mended);
  room.topic.value = "Old topic";
  await importAndCheck(team, slack);
  const person = await team.claim("tidied");
  const { id } = await person.room("tidied");
  const [first, second] = await person.visibleMessages({ id });
  await person.request({ t: "delete", room: id, seq: first.seq });
  await person.request({ t: "edit", room: id, seq: second.seq, body: "Mended" });
  await person.request({ t: "react", room: id, seq: second.seq, emoji: "🚢", on: false });
  await person.request({ t: "pin", room: id, seq: second.seq, on: false });
  await person.request({ t: "topic", room: id, topic: "New topic" });
  await person.ok("PATCH", "/me", { name: "Tia" });
  await owner.room({ id });
  await person.request({ t: "leave", room: id });
  await owner.request({ t: "rename", room: id, name: "tidy" });
  const events = await owner.events({ id });

  assert.deepEqual((await importAndCheck(team, slack)).added, NOTHING);
  assert.deepEqual(await owner.events({ id }), events);
  slack.edit(regretted, "Regretted, and edited in Slack");
  slack.post(room, author, "New");
  await importAndCheck(team, slack);
  assert.deepEqual(await owner.texts("tidy"), ["Mended", "New"]);
  assert.deepEqual((await owner.visibleMessages("tidy")).at(-1).author, { id: first.author.id, name: "Tia" });
});

test("two imports of one export at the same time double nothing", async () => {
  const { slack, author, room } = exportOf("racing");
  const texts = Array.from({ length: 500 }, (_, index) => slack.post(room, author, `number ${index}`).text);
  await Promise.all([runImport(team, slack), runImport(team, slack)]);
  assert.deepEqual(await owner.texts("racing"), texts);
  const names = [...(await owner.rooms()), ...(await owner.people())].map((one) => one.name);
  assert.deepEqual(
    names.filter((name) => name.startsWith("racing")),
    ["racing", "racing"],
  );
});
