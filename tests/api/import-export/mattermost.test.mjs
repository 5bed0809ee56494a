// An export in the bulk format of Mattermost.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MattermostExport, START_MS } from "../../support/exports/mattermost.mjs";
import { readEverything, readHistory, sha256 } from "../../support/exports/readback.mjs";
import { CHART, MATTERMOST_COUNTS, mattermostSample, PLAN, ROTA } from "../../support/exports/samples.mjs";
import {
  countsOf,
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

/** The time of the post with this number. @param {number} number */
const at = (number) => START_MS + 60_000 * number;

test("brings a server with all that is in it", async () => {
  const report = await importAndCheck(team, mattermostSample());
  assert.deepEqual([countsOf(report), reasonsOf(report)], [MATTERMOST_COUNTS, ["event"]]);

  const { people, emoji, rooms } = await readEverything(await team.claim("ann"));
  const member = { role: "member", active: true };
  assert.match(people.ann.picture, /^\w{64}$/);
  assert.deepEqual(people, {
    Owner: { role: "owner", active: true },
    ann: { ...member, title: "Pilot", picture: people.ann.picture },
    ben: member,
    cem: member,
    gil: { role: "guest", active: true },
    dora: { role: "member", active: false },
    tide: { role: "bot", active: true },
  });
  assert.deepEqual(Object.keys(emoji), ["buoy"]);
  const root = "Berth 4 & 5 are **free**, @ben";
  assert.deepEqual(rooms.berths, {
    kind: "public",
    topic: "Who lies where",
    members: ["ann", "ben", "cem", "gil"],
    history: [
      {
        author: "ann",
        ts: at(1),
        body: root,
        pinned: true,
        reactions: { "👍": ["ben", "cem"], ":buoy:": ["gil"] },
      },
      { author: "ben", ts: at(2), body: "I take the fourth.", root },
      { author: "cem", ts: at(3), body: "And I the fifth.", root, reactions: { "🚢": ["ann"] } },
      { author: "ben", ts: at(4), body: "The crane comes at 9", edited: at(4) + 30_000 },
      {
        author: "ann",
        ts: at(5),
        body: "The plan and the chart",
        files: [
          ["plan.pdf", sha256(PLAN)],
          ["chart.png", sha256(CHART)],
        ],
      },
      { author: "tide", ts: at(6), body: "High water at 14:10" },
    ],
  });
  // Its author is no member of the room, and does not become one.
  assert.deepEqual([rooms.galley.members, rooms.galley.history[0].author], [["ann", "cem"], "dora"]);
  assert.deepEqual(rooms.pilots, {
    kind: "private",
    members: ["ann", "ben"],
    history: [{ author: "ann", ts: at(8), body: "The rota", files: [["rota.txt", sha256(ROTA)]] }],
  });
  assert.deepEqual(rooms["ann, ben"].history, [
    { author: "ben", ts: at(9), body: "Coffee?" },
    { author: "ann", ts: at(10), body: "Yes, please.", root: "Coffee?" },
  ]);
  assert.deepEqual(rooms["ann, ben, cem"].history, [{ author: "cem", ts: at(11), body: "Lunch at noon?" }]);
});

test("reads a ZIP, a folder and a .jsonl alike", async () => {
  const source = mattermostSample();
  await runImport(team, source);
  for (const place of [
    await source.writeFolder(team.path("folder")),
    await source.writeJsonl(team.path("loose")),
  ]) {
    const report = await team.run("import", "mattermost", place, "--json").report();
    assert.deepEqual(
      [countsOf(report), report.added, report.files_without_content],
      [MATTERMOST_COUNTS, NOTHING, 0],
    );
  }
});

test("finds an attachment with or without `data` in its path, and reports one that is absent", async () => {
  const source = new MattermostExport("papers");
  const pam = source.user("pam");
  const attachments = [
    source.upload("below.txt", Buffer.from("below")),
    { path: "data/whole.txt" },
    { path: "lost.txt" },
  ];
  source.extra.set("data/whole.txt", "whole");
  source.post(source.channel("papers", [pam]), pam, "", { attachments });
  const report = await team
    .run("import", "mattermost", await source.writeJsonl(team.path("papers")), "--json")
    .report(1);
  assert.deepEqual([report.files, reasonsOf(report)], [3, ["file_not_included"]]);
  assert.deepEqual(pick((await readHistory(owner, "papers"))[0], "files", "missing_files"), {
    files: [
      ["below.txt", sha256("below")],
      ["whole.txt", sha256("whole")],
    ],
    missing_files: [{ name: "lost.txt", reason: "not_included" }],
  });
  const exported = await team.run("export", team.path("papers.zip")).output();
  assert.match(exported, /Files without content, of which only the name was exported: 1\./);
});

test("orders posts and replies by time, and keeps all that share a millisecond", async () => {
  const source = new MattermostExport("times");
  const [tim, tom] = [source.user("tim"), source.user("tom")];
  const room = source.channel("times", [tim, tom]);
  source.post(room, tim, "third", { create_at: at(3), replies: null, reactions: null, attachments: null });
  const root = source.post(room, tim, "first", { create_at: at(1) });
  source.reply(root, tom, "fourth", { create_at: at(4) });
  source.reply(root, tom, "second", { create_at: at(2) });
  for (const [author, text] of [
    [tim, "yes"],
    [tom, "yes"],
    [tom, "no"],
  ])
    source.post(room, author, text, { create_at: at(5) });
  source.reply(source.post(room, tim, "question", { create_at: at(7) }), tom, "early answer", {
    create_at: at(6),
  });
  assert.deepEqual(pick(await importAndCheck(team, source), "messages", "replies"), {
    messages: 9,
    replies: 3,
  });
  const history = await readHistory(owner, "times");
  assert.deepEqual(
    history.slice(0, 4).map((one) => one.body),
    ["first", "second", "third", "fourth"],
  );
  assert.deepEqual(
    history
      .slice(4, 7)
      .map((one) => `${one.author}: ${one.body}`)
      .sort(),
    ["tim: yes", "tom: no", "tom: yes"],
  );
  assert.equal(history.find((one) => one.body === "early answer").root, "question");
});

test("tells the rooms of two teams apart", async () => {
  const source = new MattermostExport("north");
  source.team("south");
  const nia = source.user("nia");
  for (const name of ["north", "south"])
    source.post(source.channel("town-square", [nia], { team: name }), nia, `In the ${name}`);
  source.channel("ferries", [nia], { team: "south", header: "ö".repeat(470) });
  await importAndCheck(team, source);
  for (const name of ["north", "south"])
    assert.deepEqual(await owner.texts(`${name}-town-square`), [`In the ${name}`]);
  assert.equal([...(await owner.room("ferries")).topic].length, 250);
});

test("reads the newer form of direct channels, notes to oneself, and archived channels", async () => {
  const source = new MattermostExport("forms");
  const [fay, fin] = [source.user("fay"), source.user("fin")];
  const pair = source.direct([fay, fin]);
  source.post(pair, fin, "Between us");
  Object.assign(pair, { members: undefined, participants: [{ username: "fin" }, { username: "fay" }] });
  for (const text of ["Buy rope", "Buy paint"]) source.post(source.direct([fay, fay]), fay, text);
  source.post(source.channel("closed", [fay], { deleted_at: at(100) }), fay, "Goodbye");
  assert.equal((await importAndCheck(team, source)).rooms, 3);
  const reader = await team.claim("fay");
  assert.deepEqual(await reader.texts((await reader.roomsOf("direct", "fay", "fin"))[0]), ["Between us"]);
  assert.deepEqual(await reader.texts((await reader.roomsOf("private", "fay"))[0]), [
    "Buy rope",
    "Buy paint",
  ]);
  assert.equal((await owner.room("closed")).archived, true);
});

test("shows the name and the attachments of a webhook's post", async () => {
  const source = new MattermostExport("hooks");
  const hal = source.user("hal");
  const props = {
    from_webhook: "true",
    override_username: "Weather",
    attachments: [{ title: "Storm", text: "Force 9" }],
  };
  source.post(source.channel("weather", [hal]), hal, "", { type: "slack_attachment", props });
  await importAndCheck(team, source);
  const [{ author, body }] = await readHistory(owner, "weather");
  assert.equal(author, "Weather");
  assert.match(body, /Storm.*Force 9/s);
});

test("lets a mention follow a person whose name was taken", async () => {
  await team.signUp("vic");
  const source = new MattermostExport("mentions");
  const vic = source.user("vic");
  source.post(source.channel("mentions", [vic]), vic, "I am @vic, not `@vic` or vic@vic.example");
  await importAndCheck(team, source);
  assert.deepEqual(await owner.texts("mentions"), ["I am @vic 2, not `@vic` or vic@vic.example"]);
});

test("keeps two servers apart by --source", async () => {
  for (const server of ["east", "west"]) {
    const source = new MattermostExport("office");
    const sam = source.user("sam", { email: `sam@${server}.example` });
    source.post(source.channel("lobby", [sam]), sam, `From the ${server}`);
    await importAndCheck(team, source, "--source", server);
  }
  assert.deepEqual(await readHistory(owner, "lobby"), [{ author: "sam", ts: at(0), body: "From the east" }]);
  assert.deepEqual(await readHistory(owner, "lobby-2"), [
    { author: "sam 2", ts: at(0), body: "From the west" },
  ]);
});

test("names the line of a post whose channel is not listed", async () => {
  const source = new MattermostExport("gaps");
  source.post({ team: "gaps", name: "unlisted" }, source.user("gus"), "Where am I?");
  const report = await runImport(team, source);
  assert.deepEqual([report.messages, report.skipped, reasonsOf(report)], [0, 1, ["unknown_room"]]);
  assert.equal((await (await startImport(team, source, "--check", "--json")).report(1)).missing, 1);
  assert.match(report.findings[0].entry, /\b4\b/);
});
