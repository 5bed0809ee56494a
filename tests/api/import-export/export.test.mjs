// `chatterbox export`: one instant of the chat, in a form that Mattermost and another cluster can read.

import assert from "node:assert/strict";
import { readdir, readFile, stat } from "node:fs/promises";
import path from "node:path";
import { before, test } from "node:test";

import { readZip, writeFolder, writeZip } from "../../support/exports/archive.mjs";
import { attachment, membersOf, readBulk, readManifest } from "../../support/exports/bulk-rules.mjs";
import { noise, png } from "../../support/exports/contents.mjs";
import { largeSlack } from "../../support/exports/large.mjs";
import { readHistory, sha256 } from "../../support/exports/readback.mjs";
import { slackSample } from "../../support/exports/samples.mjs";
import { fingerprint, NOTHING, pick, runExport, runImport } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

const FILM = noise("film", (3 << 20) + 7);
const LONGEST = "x".repeat(16_384);
const SECRETS = ["The rota", "Coffee?", "Lunch at noon?", "pilots", "rota.txt", "Whispered"];
const team = await Team.start();
const { owner } = team;

/** @type {(report: Record<string, any>) => Record<string, number>} */
const countsOf = (report) => pick(report, ...Object.keys(NOTHING));

/** Whether a name or the bytes of a file have this text. @type {(files: Map<string, Buffer>, text: string) => boolean} */
const contains = (files, text) =>
  [...files].some(([name, bytes]) => name.includes(text) || bytes.includes(text));

// Beside an imported history, the chat gets what people write here, with names that Mattermost would refuse.
before(async () => {
  await runImport(team, slackSample());
  const [jörg, twin, yui] = [
    await team.signUp("Jörg Müller"),
    await team.signUp("jorg.muller"),
    await team.signUp("ゆい"),
  ];
  await jörg.bytes("/me/picture", { method: "PUT", body: png("lime") });
  const room = await jörg.create("Werft");
  for (const member of [twin, yui]) await member.room(room);
  const files = [
    await jörg.upload("Übersicht 2026.bin", FILM),
    await jörg.upload("same.txt", Buffer.from("one")),
  ];
  const root = await jörg.post(room, "Für @ゆい und @jorg.muller:\n\n```\nzwei Zeilen\n```", { files });
  await yui.post(room, "", {
    reply_to: root.seq,
    also_in_room: true,
    files: [await yui.upload("same.txt", Buffer.from("two"))],
  });
  for (const emoji of ["🤔", "❤️", ":buoy:"])
    await twin.request({ t: "react", room: room.id, seq: root.seq, emoji, on: true });
  await twin.request({ t: "pin", room: room.id, seq: root.seq, on: true });
  const edited = await twin.post(room, "First wording");
  await twin.request({ t: "edit", room: room.id, seq: edited.seq, body: "Second wording" });
  const deleted = await twin.post(room, "Regretted", {
    files: [await twin.upload("regretted.txt", Buffer.from("Regretted"))],
  });
  await yui.post(room, "An answer that stays", { reply_to: deleted.seq });
  await twin.request({ t: "delete", room: room.id, seq: deleted.seq });
  await yui.post(await yui.create("港"), "こんにちは");
  const direct = await yui.request({ t: "direct", people: [(await jörg.me()).id] });
  await yui.post({ id: direct.room }, "Whispered");
  await owner.post(await owner.room("general"), "Welcome");
});

test("has the public rooms, a manifest of all files, and the manifest's hash in the audit log", async () => {
  const { file, report, files } = await runExport(team);
  const bulk = readBulk(files);
  assert.ok(readManifest(files).slot > 0);
  assert.equal(report.manifest_sha256, sha256(files.get("manifest.json")));
  assert.deepEqual(pick((await team.audit("exported_public"))[0], "detail", "by_operator"), {
    detail: report.manifest_sha256,
    by_operator: true,
  });
  assert.deepEqual(countsOf(report), {
    people: bulk.user.length + bulk.bot.length,
    rooms: 6,
    // One is the empty post that holds the thread of a deleted message.
    messages: 17,
    replies: bulk.post.flatMap((post) => post.replies ?? []).length,
    reactions: 7,
    // Two of these have no content.
    files: 7,
  });
  assert.equal(bulk.texts.length, 17);
  assert.deepEqual([bulk.channel.map((one) => one.type), bulk.direct_channel], [Array(6).fill("O"), []]);
  for (const text of [...SECRETS, "Regretted", "First wording", "argon2"])
    assert.ok(!contains(files, text), text);
  assert.equal((await stat(file)).mode & 0o077, 0, "others can read the export");

  const post = bulk.post.find((one) => one.message.startsWith("Für"));
  const contents = (text) =>
    text.attachments.map((one) => [path.basename(one.path), sha256(attachment(files, one.path))]);
  assert.deepEqual(contents(post), [
    ["Übersicht 2026.bin", sha256(FILM)],
    ["same.txt", sha256("one")],
  ]);
  assert.deepEqual(contents(post.replies[0]), [["same.txt", sha256("two")]]);
  assert.deepEqual(
    [post.is_pinned, post.reactions.map((one) => one.emoji_name).sort()],
    [true, ["buoy", "heart", "thinking_face"]],
  );
  assert.ok(bulk.post.find((one) => one.message === "Second wording").edit_at > 0);
  assert.ok(bulk.texts.some((one) => one.message === "An answer that stays"));
  assert.ok(bulk.user.some((one) => one.email === "ann@example.org"));
});

test("has private and direct rooms on request", async () => {
  const { report, files } = await runExport(team, "--private");
  const bulk = readBulk(files);
  readManifest(files);
  for (const text of SECRETS) assert.ok(contains(files, text), text);
  assert.deepEqual(
    bulk.channel.filter((one) => one.type === "P").map((one) => one.name),
    ["pilots"],
  );
  assert.deepEqual(bulk.direct_channel.map((one) => membersOf(one).length).sort(), [2, 2, 3]);
  assert.equal((await team.audit("exported_all"))[0].detail, report.manifest_sha256);
});

test("a new cluster that imports it has the same chat, and exports the same again", async (t) => {
  const first = await runExport(team, "--private");
  const next = await Team.start({ t, owner: null });
  for (const flags of [[], ["--check"]]) {
    const report = await next
      .run("import", "mattermost", first.file, "--json", "--keep-roles", "--allow-missing", ...flags)
      .report();
    assert.deepEqual([countsOf(report), report.skipped], [countsOf(first.report), 0]);
  }
  const second = await runExport(next, "--private");
  assert.deepEqual(countsOf(second.report), countsOf(first.report));
  // Paths have the ids of a cluster, so each is replaced by the name and the hash of its file.
  const contents = ({ files }) => {
    const { texts, ...lines } = readBulk(files);
    const replace = (key, value) => {
      if (key === "path") return [path.basename(value), sha256(attachment(files, value))];
      return ["image", "profile_image"].includes(key) && value ? sha256(attachment(files, value)) : value;
    };
    return Object.values(lines).flatMap((list) => list.map((line) => JSON.stringify(line, replace)).sort());
  };
  assert.deepEqual(contents(second), contents(first));

  const reader = await next.signUp("Reader");
  for (const { name } of (await owner.rooms()).filter((room) => room.kind === "public")) {
    const expected = await readHistory(owner, name);
    // The deleted message arrives as an empty one above its reply.
    const at = expected.findIndex((one) => one.body === "An answer that stays");
    if (at >= 0) {
      const { author, ts } = (await owner.events(name)).find((event) => event.deleted);
      expected.splice(at, 1, { author: author.name, ts, body: "" }, { ...expected[at], root: "" });
    }
    assert.deepEqual(await readHistory(reader, name), expected);
  }
});

test("an import refuses an export that differs from its manifest", async () => {
  const { files } = await runExport(team);
  const film = [...files.keys()].find((name) => name.endsWith(".bin"));
  const copies = [
    [
      "import.jsonl",
      new Map(files).set("import.jsonl", files.get("import.jsonl").toString().replace("Welcome", "Go away")),
    ],
    [film, new Map(files).set(film, noise("another film", FILM.length))],
    [film, [...files].filter(([name]) => name !== film)],
  ];
  const untouched = await fingerprint(team);
  for (const [name, entries] of copies) {
    const error = await team.run("import", "mattermost", await writeZip(team.path(), entries)).error();
    assert.ok(error.includes(name) && error.includes("manifest"), error);
  }
  assert.deepEqual(await fingerprint(team), untouched);
});

test("overwrites no file", async () => {
  const file = await team.write("export.zip", "precious");
  assert.match(await team.run("export", file).error(), /exists/);
  assert.equal(await readFile(file, "utf8"), "precious");
});

test("a message of the greatest length is split for Mattermost, and comes back whole", async (t) => {
  const small = await Team.start({ t });
  await small.owner.post(await small.owner.room("general"), LONGEST);
  const { file, files } = await runExport(small);
  assert.equal(
    readBulk(files)
      .texts.map((one) => one.message)
      .join(""),
    LONGEST,
  );
  await small.run("import", "mattermost", file, "--owner", "Owner").output();
  assert.deepEqual(await small.owner.texts("general-2"), [LONGEST]);
});

test("has only paths that Windows can extract, and keeps a file's own name", async (t) => {
  const small = await Team.start({ t });
  const name = 'Why <10:30>? "a|b"*.txt';
  const upload = await small.owner.upload(name, Buffer.from("because"));
  const { ts } = await small.owner.post(await small.owner.create("aux"), "", { files: [upload] });
  const { files } = await runExport(small);
  const inArchive = `files/_aux/${ts}/Why _10_30__ _a_b__.txt`;
  assert.equal(String(files.get(`data/${inArchive}`)), "because");
  assert.deepEqual(readBulk(files).texts[0].props.file_names, { [inArchive]: name });
});

test("the HTML page of a room renders its topic like a message", async (t) => {
  const small = await Team.start({ t });
  const { id } = await small.owner.create("rota");
  await small.owner.request({ t: "topic", room: id, topic: "See [the rota](https://a.example/rota)" });
  const page = String(await small.owner.bytes(`/rooms/${id}/export`));
  assert.ok(page.includes('See <a href="https://a.example/rota">the rota</a>'), page);
});

test("--messages exports a selection, and audits it", async () => {
  const author = await team.signUp();
  const room = await author.create("inquiry");
  await author.post(room, "Asked for");
  await owner.post(await owner.room(room), "An answer");
  const exported = async (/** @type {string[]} */ ...flags) => {
    const file = team.path("request.zip");
    await team.run("export", file, "--messages", "--people", author.id, ...flags).output();
    const table = String((await readZip(await readFile(file))).get("messages.csv"));
    return table.match(/Asked for|An answer/g);
  };
  assert.deepEqual(await exported(), ["Asked for"]);
  assert.deepEqual(await exported("--conversations", "--rooms", room.id), ["Asked for", "An answer"]);
  assert.equal(await exported("--to", "2020-01-31", "--time-zone", "Asia/Tokyo"), null);
  const details = (await team.audit("messages_selected")).map((entry) => entry.detail);
  assert.ok(details.includes(`people=${author.id} to=2020-01-31 time_zone=Asia/Tokyo`), String(details));
  // Without --messages, a selection must not be ignored.
  for (const flags of [[], ["--private"], ["--json"], ["--room", "general"], ["--language", "de"]])
    await team.run("export", team.path(), "--people", author.id, ...flags).output(2);
});

test("is one instant while people write, and has its name only when it is whole", async (t) => {
  const busy = await Team.start({ t });
  const { entries, counts } = largeSlack({ messages: 4_000, rooms: 2, people: 5, fileEvery: 50 });
  const [early, late] = [await busy.owner.room("general"), { name: "late" }];
  await busy.run("import", "slack", await writeZip(busy.path(), entries)).output();
  Object.assign(late, await busy.owner.create("late"));
  const counter = await busy.owner.post(late, "count -1");
  const slots = [];
  const write = async () => {
    const room = slots.length % 2 === 0 ? early : late;
    const { slot } = await busy.owner.post(room, `live ${slots.length}`);
    const edit = await busy.owner.request({
      t: "edit",
      room: late.id,
      seq: counter.seq,
      body: `count ${slots.length}`,
    });
    slots.push({ posted: slot, edited: edit.slot });
  };
  await write();

  const folder = await writeFolder(busy.path("out"), []);
  const killed = busy.run("export", path.join(folder, "export.zip"));
  await killed.holdWhen(async () => (await readdir(folder)).length > 0);
  await killed.kill();
  assert.ok(!(await readdir(folder)).includes("export.zip"));

  let isDone = false;
  const exporting = runExport(busy).finally(() => {
    isDone = true;
  });
  while (!isDone) await write();
  const { files } = await exporting;
  const { slot } = readManifest(files);
  assert.ok(slots.at(-1).posted > slot, "nothing was written during the export");
  const texts = readBulk(files).texts.map((one) => one.message);
  const live = slots.flatMap(({ posted }, index) => (posted <= slot ? [`live ${index}`] : []));
  const count = `count ${slots.findLastIndex(({ edited }) => edited <= slot)}`;
  assert.deepEqual(texts.filter((text) => /^(live|count) /.test(text)).sort(), [count, ...live].sort());
  assert.equal(texts.length, counts.messages + 1 + live.length);
});
