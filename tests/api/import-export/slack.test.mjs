// The people and rooms of a Slack export, with the oddities that real ones have.

import assert from "node:assert/strict";
import { test } from "node:test";

import { png } from "../../support/exports/contents.mjs";
import { readEverything, readHistory, sha256 } from "../../support/exports/readback.mjs";
import { CHART, PLAN, ROTA, SLACK_COUNTS, slackSample } from "../../support/exports/samples.mjs";
import { SlackExport, START, ts } from "../../support/exports/slack.mjs";
import { countsOf, importAndCheck, pick, reasonsOf } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

const team = await Team.start();
const { owner } = team;

/** The time of the sample's message with this number. @param {number} number */
const at = (number) => 1_000 * (START + 60 * number);

test("brings a workspace with all that is in it", async () => {
  const report = await importAndCheck(team, slackSample());
  assert.deepEqual(countsOf(report), SLACK_COUNTS);
  assert.deepEqual(reasonsOf(report), ["event", "file_deleted", "file_not_included"]);
  assert.equal(report.files_without_content, 2);

  const { people, emoji, rooms } = await readEverything(await team.claim("Ann"));
  const member = { role: "member", active: true };
  assert.deepEqual(people, {
    Owner: { role: "owner", active: true },
    Ann: { ...member, title: "Pilot" },
    Ben: member,
    Cem: member,
    Gil: { role: "guest", active: true },
    Dora: { role: "member", active: false },
    Tide: { role: "bot", active: true },
  });
  assert.deepEqual(Object.keys(emoji), ["buoy"]);
  const root = "Berth 4 & 5 are **free**, @Ben";
  assert.deepEqual(rooms.berths, {
    kind: "public",
    topic: "Who lies where",
    members: ["Ann", "Ben", "Cem", "Gil"],
    history: [
      {
        author: "Ann",
        ts: at(1),
        body: root,
        pinned: true,
        reactions: { "👍": ["Ben", "Cem"], ":buoy:": ["Gil"] },
      },
      { author: "Ben", ts: at(2), body: "I take the fourth.", root },
      { author: "Cem", ts: at(3), body: "And I the fifth.", root, reactions: { "🚢": ["Ann"] } },
      { author: "Ben", ts: at(4), body: "The crane comes at 9", edited: at(4) + 30_000 },
      {
        author: "Ann",
        ts: at(5),
        body: "The plan and the chart",
        files: [
          ["plan.pdf", sha256(PLAN)],
          ["chart.png", sha256(CHART)],
        ],
      },
      {
        author: "Cem",
        ts: at(6),
        body: "Older papers",
        missing_files: rooms.berths.history[5].missing_files,
      },
      { author: "Tide", ts: at(7), body: "High water at 14:10" },
      { author: "Gil", ts: at(13), body: "Thank you for having me." },
    ],
  });
  assert.deepEqual(
    rooms.berths.history[5].missing_files.map((file) => file.reason),
    ["not_included", "deleted"],
  );
  assert.deepEqual(rooms.küche.history, [{ author: "Cem", ts: at(8), body: "Grüße aus der Kombüse 👋" }]);
  assert.deepEqual(pick(rooms.regatta, "archived", "history"), {
    archived: true,
    history: [{ author: "Dora", ts: at(9), body: "We came second." }],
  });
  assert.deepEqual(rooms.pilots, {
    kind: "private",
    members: ["Ann", "Ben"],
    history: [{ author: "Ann", ts: at(10), body: "The rota", files: [["rota.txt", sha256(ROTA)]] }],
  });
  assert.deepEqual(rooms["Ann, Ben"].history, [{ author: "Ben", ts: at(11), body: "Coffee?" }]);
  assert.deepEqual(rooms["Ann, Ben, Cem"].history, [{ author: "Cem", ts: at(12), body: "Lunch at noon?" }]);
  // The owner has run the import, and is in none of its private rooms.
  assert.deepEqual((await owner.rooms()).map((room) => room.name).sort(), [
    "berths",
    "general",
    "küche",
    "regatta",
  ]);
  const [entry] = await team.audit("import_started");
  assert.equal(entry.by_operator, true);
});

test("imported rooms are searched and written in like any other", async () => {
  const slack = new SlackExport("living");
  const ada = slack.user("Ada");
  const files = [slack.upload("sketch.png", png("red", 120, 80))];
  slack.post(slack.channel("living", [ada]), ada, "The bollard is loose", { files });
  await importAndCheck(team, slack);
  const room = await owner.room("living");
  const [old] = await owner.visibleMessages(room);
  assert.deepEqual(pick(old.files[0], "type", "width", "height"), {
    type: "image/png",
    width: 120,
    height: 80,
  });
  const { hits } = await owner.ok("GET", "/search?q=bollard");
  assert.deepEqual(
    hits.map((hit) => [hit.seq, hit.ts]),
    [[old.seq, at(0)]],
  );
  await owner.post(room, "I have fixed it", { reply_to: old.seq });
  await (await team.claim("Ada")).request({ t: "edit", room: room.id, seq: old.seq, body: "It was loose" });
  const seen = (await owner.visibleMessages(room)).map((one) => [
    one.msg_no,
    one.body,
    one.imported,
    one.replies,
  ]);
  assert.deepEqual(seen, [
    [1, "It was loose", true, 1],
    [2, "I have fixed it", undefined, undefined],
  ]);
});

test("names a person by the display name, the real name or the login, and numbers a taken name", async () => {
  const slack = new SlackExport("names");
  slack.user("one", { profile: { display_name: "Kapitän Jörg", real_name: "Jörg Müller" } });
  slack.user("two", { profile: { display_name: "", real_name: "Łucja Nowak" } });
  slack.user("three", { name: "k.tanaka", profile: { display_name: "", real_name: "" } });
  slack.user("four", { profile: { display_name: "owner" } });
  slack.user("five", { profile: { display_name: "Kapitän Jörg" } });
  slack.user("six", { profile: { display_name: "Wolfeschlegelsteinhausenbergerdorff Senior" } });
  slack.user("seven", { profile: { display_name: "here" } });
  const before = await owner.people();
  const report = await importAndCheck(team, slack, "--owner", "none");
  const names = (await owner.people())
    .filter((one) => !before.some(({ id }) => id === one.id))
    .map((one) => one.name);
  const long = "Wolfeschlegelsteinhausenbergerdorff".slice(0, 32);
  assert.deepEqual(
    names.sort(),
    ["Kapitän Jörg", "Łucja Nowak", "k.tanaka", "owner 2", "Kapitän Jörg 2", long, "here 2"].sort(),
  );
  assert.deepEqual(report.renamed.map((one) => one.to).sort(), ["Kapitän Jörg 2", long, "here 2", "owner 2"]);
});

test("reads the people of an Enterprise Grid export", async () => {
  const slack = new SlackExport("grid");
  const wim = slack.user("Wim", { id: "W0GRID0001" });
  slack.post(slack.channel("grid", [wim]), wim, `I am <@${wim.id}>`);
  slack.extra.set("org_users.json", JSON.stringify(slack.lists.users.splice(0)));
  assert.equal((await importAndCheck(team, slack)).people, 1);
  assert.deepEqual(await readHistory(owner, "grid"), [{ author: "Wim", ts: at(0), body: "I am @Wim" }]);
});

test("gives an author or a creator who is not listed a deactivated account", async () => {
  const slack = new SlackExport("strangers");
  const room = slack.channel("shared", [slack.user("Lia")], { creator: "U0CREATOR1" });
  slack.post(room, { id: "U0ERASED01" }, "I was erased on request");
  slack.post(room, { id: "U0PARTNER1" }, "I am from the shipyard", { user_profile: { display_name: "Pia" } });
  assert.deepEqual(pick(await importAndCheck(team, slack), "people", "messages"), { people: 1, messages: 2 });
  const [erased, partner] = await owner.visibleMessages("shared");
  assert.equal(partner.author.name, "Pia");
  for (const { author } of [erased, partner]) assert.equal((await owner.person(author.name)).active, false);
  await owner.request({ t: "rename", room: (await owner.room("shared")).id, name: "partners" });
});

test("keeps rooms whose names are in other scripts or in capitals", async () => {
  const slack = new SlackExport("scripts");
  const yui = slack.user("ゆい");
  const names = ["причал", "港の予定", "رصيف", "LOUD", "meet", "meet-"];
  for (const name of names) slack.post(slack.channel(name, [yui]), yui, `in ${name}`);
  assert.deepEqual((await importAndCheck(team, slack)).renamed, []);
  for (const name of names) assert.deepEqual(await owner.texts(name), [`in ${name}`]);
});

test("takes a room without a folder, a time of creation as text, and a topic that is too long", async () => {
  const slack = new SlackExport("odd-rooms");
  const members = [slack.user("Odo")];
  slack.channel("silent", members, { created: String(START - 100), topic: "⚓".repeat(300) });
  slack.channel("purposeful", members, { purpose: "Why we meet" });
  slack.channel("x".repeat(80), members);
  const report = await importAndCheck(team, slack);
  assert.deepEqual([report.rooms, report.skipped, reasonsOf(report)], [3, 0, ["shortened"]]);
  const room = await owner.room("silent");
  assert.match(room.topic, /^⚓{249}.$/u);
  assert.equal((await owner.events(room))[0].ts, 1_000 * (START - 100));
  assert.equal((await owner.room("purposeful")).topic, "Why we meet");
  await owner.room("x".repeat(64));
});

test("puts history into a room of the same name only while that has no message", async () => {
  const [empty, used] = [await owner.create("stores"), await owner.create("repairs")];
  await owner.post(used, "Ours");
  const slack = new SlackExport("collisions");
  const cal = slack.user("Cal");
  for (const name of ["stores", "repairs"]) slack.post(slack.channel(name, [cal]), cal, `Their ${name}`);
  assert.deepEqual((await importAndCheck(team, slack)).renamed, [
    { kind: "room", from: "repairs", to: "repairs-2" },
  ]);
  assert.deepEqual(await owner.texts(empty), ["Their stores"]);
  assert.deepEqual(await owner.texts(used), ["Ours"]);
  assert.deepEqual(await owner.texts("repairs-2"), ["Their repairs"]);
});

test("never puts private history into a public room of the same name, nor the other way round", async () => {
  const [open, closed] = [await owner.create("salaries"), await owner.create("party", { private: true })];
  const slack = new SlackExport("kinds");
  const kim = slack.user("Kim");
  slack.post(slack.group("salaries", [kim]), kim, "Confidential");
  slack.post(slack.channel("party", [kim]), kim, "Everyone is welcome");
  await importAndCheck(team, slack);
  assert.deepEqual([await owner.texts(open), await owner.texts(closed)], [[], []]);
  assert.deepEqual(await owner.members(closed), ["Owner"]);
});

test("merges group messages of the same people by time", async () => {
  const slack = new SlackExport("merged");
  const trio = ["Mia", "Max", "Mo"].map((name) => slack.user(name));
  const [first, second] = [slack.mpim(trio), slack.mpim(trio.toReversed(), 2)];
  for (const [number, room] of [first, second, first, second].entries())
    slack.post(room, trio[0], `number ${number}`, { ts: ts(number * 50_000) });
  assert.equal((await importAndCheck(team, slack)).rooms, 1);
  const mia = await team.claim("Mia");
  const rooms = await mia.roomsOf("direct", "Mia", "Max", "Mo");
  assert.equal(rooms.length, 1);
  assert.deepEqual(await mia.texts(rooms[0]), ["number 0", "number 1", "number 2", "number 3"]);
  const people = await Promise.all(["Max", "Mo"].map(async (name) => (await mia.person(name)).id));
  assert.equal((await mia.request({ t: "direct", people })).room, rooms[0].id);
});

test("makes private rooms of notes to oneself and of a group message of nine", async () => {
  const slack = new SlackExport("sizes");
  const names = Array.from({ length: 9 }, (_, index) => `Deck${index}`);
  const crew = names.map((name) => slack.user(name));
  slack.post(slack.mpim(crew), crew[1], "Nine of us");
  slack.post(slack.mpim(crew.slice(0, 8)), crew[1], "Eight of us");
  slack.post(slack.dm([crew[0]]), crew[0], "Buy rope");
  slack.post(slack.dm([crew[1], crew[1]]), crew[1], "Buy paint");
  await importAndCheck(team, slack);
  const reader = await team.claim("Deck0");
  const textsOf = async (...room) => reader.texts((await reader.roomsOf(...room))[0]);
  assert.deepEqual(await textsOf("private", ...names), ["Nine of us"]);
  assert.deepEqual(await textsOf("direct", ...names.slice(0, 8)), ["Eight of us"]);
  assert.deepEqual(await textsOf("private", "Deck0"), ["Buy rope"]);
  assert.deepEqual((await reader.ok("GET", "/search?q=paint")).hits, []);
});
