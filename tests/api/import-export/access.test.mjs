// An import gives no one more access than the source did, and restores nothing that was deleted here.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { readHistory } from "../../support/exports/readback.mjs";
import { dayFile, SlackExport, ts } from "../../support/exports/slack.mjs";
import {
  fingerprint,
  importAndCheck,
  pick,
  runExport,
  runImport,
  startImport,
} from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {import("../../support/client.mjs").Client} Client */

const team = await Team.start();
const { owner } = team;

/**
 * Imports, and returns the access changes, which the dry run must have predicted without making them.
 * @type {(source: SlackExport | MattermostExport, ...flags: string[]) => Promise<string[]>}
 */
async function changes(source, ...flags) {
  const before = await fingerprint(team);
  const { access } = await runImport(team, source, "--dry-run", ...flags);
  assert.deepEqual(await fingerprint(team), before);
  assert.deepEqual((await importAndCheck(team, source, ...flags)).access, access);
  return access
    .filter(({ kind }) => kind !== "other_readers")
    .map(({ kind, person, room }) => [kind, person, room].filter(Boolean).join(" "));
}

/** @type {(member: Client, name: string) => Promise<string[]>} */
const kindsOf = async (member, name) =>
  (await member.rooms()).filter((one) => one.name === name).map((one) => one.kind);

/** @type {(member: Client, name: string) => Promise<Json>} */
const privateRoom = async (member, name) =>
  (await member.rooms()).find((one) => one.name === name && one.kind === "private");

/** @type {(...names: string[]) => Promise<string[]>} */
const rolesOf = (...names) => Promise.all(names.map(async (name) => (await owner.person(name)).role));

/** @type {(name: string, change: Json) => Promise<Json>} */
const changePerson = async (name, change) =>
  owner.ok("PATCH", `/people/${(await owner.person(name)).id}`, change);

/** @type {(member: Client, room: string | Json, text: string, frame?: Json) => Promise<Json>} */
async function changeMessage(member, room, text, frame = { t: "delete" }) {
  const { seq } = (await member.visibleMessages(room)).find((one) => one.body === text);
  return member.request({ room: (await member.room(room)).id, seq, ...frame });
}

/** A server whose team `name` has one public channel and one member, while an intern is in another team. @param {string} name */
function twoTeams(name) {
  const source = new MattermostExport(`${name}-staff`);
  const board = source.team(name);
  const [chair, intern] = [source.user(`${name}-chair`), source.user(`${name}-intern`)];
  source.channel(`${name}-lobby`, [intern]);
  const channel = source.channel(name, [chair], { team: name });
  source.post(channel, chair, "For the board only");
  return { source, board, chair, channel };
}

for (const [name, type] of [
  ["invited", "I"],
  ["unlisted", "O"],
]) {
  test(`a public channel of a closed Mattermost team of type ${type} becomes a private room`, async () => {
    const { source, board } = twoTeams(name);
    Object.assign(board, { type, allow_open_invite: false });
    assert.match(
      await (await startImport(team, source, "--dry-run")).output(),
      /^Access changes:\n.*becomes a private room/,
    );
    assert.deepEqual(await changes(source), [`private_room ${name}`]);
    const [chair, intern] = [await team.claim(`${name}-chair`), await team.claim(`${name}-intern`)];
    assert.deepEqual([await kindsOf(intern, name), await kindsOf(chair, `${name}-lobby`)], [[], ["public"]]);
    assert.deepEqual(await chair.texts(name), ["For the board only"]);
  });
}

test("a closed team's room that an earlier import left public becomes private", async () => {
  const { source, board, chair, channel } = twoTeams("exposed");
  const peer = source.user("peer", { teams: [{ name: "exposed" }] });
  source.bot("scribe", chair);
  await importAndCheck(team, source);
  const intern = await team.claim("exposed-intern");
  const { id } = await intern.room("exposed");
  for (const name of ["peer", "scribe"])
    await intern.request({ t: "invite", room: id, user: (await owner.person(name)).id });
  await owner.ok("PATCH", "/team", { default_rooms: [1, id] });
  board.allow_open_invite = false;
  source.post(channel, chair, "Newer");
  assert.deepEqual(await changes(source), [
    "needs_review scribe exposed",
    "private_room exposed",
    "removed exposed-intern exposed",
  ]);
  assert.equal((await intern.ask({ t: "join", room: id })).t, "err");
  assert.deepEqual(await kindsOf(await team.signUp("Latecomer"), "exposed"), []);
  assert.deepEqual(await (await team.claim("exposed-chair")).texts({ id }), ["For the board only", "Newer"]);
  peer.teams = [];
  assert.deepEqual(await changes(source), ["needs_review peer exposed", "needs_review scribe exposed"]);
});

test("--public-team opens a closed team, and later imports remember it", async () => {
  const { source, board } = twoTeams("opened");
  board.allow_open_invite = false;
  assert.match(
    await (await startImport(team, source, "--public-team", "opend")).error(),
    /"opend".*"opened"/,
  );
  assert.deepEqual(await changes(source, "--public-team", "Opened"), ["public_room opened"]);
  assert.deepEqual([await changes(source), await kindsOf(owner, "opened")], [[], ["public"]]);
});

test("Mattermost's remote users and users without a team become guests", async () => {
  const source = new MattermostExport("only");
  source.lists.team[0].allow_open_invite = false;
  const people = [source.user("rita"), source.user("rita:partner", { email: "rita@partner.example" })];
  source.post(source.channel("only", people), people[0], "@rita:partner, @rita:hello");
  await team.signUp("rita");
  source.user("teamless");
  assert.deepEqual(await changes(source, "--source", "only"), [
    "role_lowered rita:partner",
    "role_lowered teamless",
  ]);
  assert.deepEqual(await rolesOf("rita 2", "rita:partner", "teamless"), ["member", "guest", "guest"]);
  assert.deepEqual(await kindsOf(owner, "only"), ["public"]);
  assert.deepEqual(await owner.texts("only"), ["@rita:partner, @rita 2:hello"]);
});

test("a closed team that is exported on its own stays closed to the teams imported before", async () => {
  for (const [name, expected] of [
    ["crew", []],
    ["officers", ["private_room officers"]],
  ]) {
    const source = new MattermostExport(name);
    source.lists.team[0].allow_open_invite = false;
    source.channel(name, [source.user(name)]);
    assert.deepEqual(await changes(source, "--source", "one-by-one"), expected);
  }
});

test("a Mattermost channel is managed by its admin, not by its first author", async () => {
  const source = new MattermostExport("managed");
  const [early, lead] = [source.user("early"), source.user("lead")];
  source.post(source.channel("unmanaged", [early]), early, "First");
  source.join(source.channel("managed", [early]), lead, { roles: "channel_user channel_admin" });
  await importAndCheck(team, source, "--keep-roles");
  const [author, admin] = [await team.claim("early"), await team.claim("lead")];
  const rename = async (member, name) =>
    (await member.ask({ t: "rename", room: (await member.room(name)).id, name })).code;
  assert.deepEqual(
    [await rename(author, "unmanaged"), await rename(admin, "managed")],
    ["forbidden", undefined],
  );
  lead.teams[0].channels[0].roles = "channel_user";
  assert.deepEqual(await changes(source), ["role_lowered lead managed"]);
  assert.equal(await rename(admin, "managed"), "forbidden");
});

test("the workspaces of an Enterprise Grid stay apart", async () => {
  const slack = new SlackExport("grid");
  const [sal, hal, lex] = ["Sal", "Hal", "Lex"].map((name) => slack.user(name, { team_id: `T${name}` }));
  const vic = slack.user("Visitor");
  const files = {
    "org_users.json": slack.lists.users.splice(0),
    "teams/sales/users.json": [{ ...sal, is_admin: true }, vic],
    "teams/sales/channels.json": [{ id: "CDEALS", name: "deals", members: [sal.id] }],
    "teams/hr/users.json": [hal, { ...vic, is_restricted: true }],
    "teams/hr/channels.json": [{ id: "CHIRING", name: "hiring", members: [hal.id] }],
    "teams/legal/users.json": [lex],
    "teams/legal/channels.json": [],
  };
  for (const [path, list] of Object.entries(files)) slack.extra.set(path, JSON.stringify(list));
  slack.channel("all-hands", [sal, hal, lex]);
  slack.channel("bonuses", [sal, hal]);
  assert.deepEqual(await changes(slack, "--keep-roles"), [
    "private_room bonuses",
    "private_room hiring",
    "private_room deals",
  ]);
  assert.deepEqual(await rolesOf("Sal", "Hal", "Visitor"), ["member", "member", "guest"]);
  const reader = await team.claim("Sal");
  const kinds = await Promise.all(["all-hands", "deals", "hiring"].map((name) => kindsOf(reader, name)));
  assert.deepEqual(kinds, [["public"], ["private"], []]);
});

test("people from other organisations in Slack Connect become guests", async () => {
  const slack = new SlackExport("connect");
  const partners = ["Pat", "Pam"].map((name) => slack.user(name, { team_id: "TPARTNER" }));
  slack.user("Stranger", { is_stranger: true, is_admin: true, team_id: undefined });
  const room = slack.channel("connect", [slack.user("Host", { is_admin: true }), ...partners]);
  slack.post(room, { id: "UUNLISTED" }, "Hello", { user_profile: { display_name: "Unlisted" } });
  assert.deepEqual(await changes(slack, "--keep-roles"), [
    "role_lowered Pat",
    "role_lowered Pam",
    "role_lowered Stranger",
    "new_admin Host",
  ]);
  assert.deepEqual(await rolesOf("Pat", "Stranger", "Unlisted"), ["guest", "guest", "guest"]);
});

test("a later export lowers roles and deactivates, but never overrides an admin", async () => {
  const slack = new SlackExport("lowered");
  const [ben, quit, boss] = [slack.user("Ben"), slack.user("Quit"), slack.user("Boss", { is_admin: true })];
  slack.channel("kept", [ben]);
  slack.channel("browsed", [boss]);
  await importAndCheck(team, slack, "--keep-roles");
  const [guest, leaver] = [await team.claim("Ben"), await team.claim("Quit")];
  for (const room of ["browsed", "general"]) await guest.room(room);
  [ben.is_restricted, quit.deleted, boss.is_admin] = [true, true, false];
  assert.deepEqual(await changes(slack), [
    "needs_review Ben",
    "deactivated Quit",
    "role_lowered Ben",
    "role_lowered Boss",
    "removed Ben browsed",
  ]);
  assert.deepEqual(await rolesOf("Ben", "Boss"), ["guest", "member"]);
  assert.deepEqual([await kindsOf(guest, "kept"), await kindsOf(guest, "browsed")], [["public"], []]);
  assert.equal((await leaver.send("GET", "/me")).status, 401);
  for (const action of ["role_changed", "deactivated", "member_removed"])
    assert.deepEqual(pick((await team.audit(action))[0], "by_operator", "detail"), {
      by_operator: true,
      detail: "import",
    });

  await changePerson("Ben", { role: "member" });
  await changePerson("Quit", { active: true });
  assert.deepEqual(await changes(slack), ["needs_review Ben", "needs_review Quit"]);
  assert.deepEqual([await rolesOf("Ben"), (await owner.person("Quit")).active], [["member"], true]);
});

test("an existing account gets no private room of a person who is deactivated in the export", async () => {
  const member = await team.signUp("Native");
  const slack = new SlackExport("native");
  slack.group("former", [slack.user("Left", { deleted: true })]);
  const map = await team.write("people.csv", `Left,id:${(await member.me()).id}`);
  assert.deepEqual(await changes(slack, "--map", map), [
    "needs_review Native",
    "not_added Native former",
    "matched Native",
  ]);
  assert.deepEqual(await kindsOf(member, "former"), []);
});

test("a guest loses a public channel, and a deleted user a private one, before newer messages arrive", async () => {
  const slack = new SlackExport("losing");
  const [amy, gil, wiped] = [
    slack.user("Amy"),
    slack.user("Gil", { is_restricted: true }),
    slack.user("Wiped"),
  ];
  const rooms = [slack.channel("project", [amy, gil]), slack.channel("vault", [wiped], { is_mpim: true })];
  await importAndCheck(team, slack);
  const readers = [await team.claim("Gil"), await team.claim("Wiped")];
  slack.lists.users.pop();
  for (const room of rooms) slack.post(Object.assign(room, { members: [] }), amy, "Newer");
  assert.deepEqual(await changes(slack), [
    "needs_review Wiped",
    "removed Gil project",
    "removed Wiped vault",
  ]);
  assert.deepEqual([await kindsOf(readers[0], "project"), await kindsOf(readers[1], "vault")], [[], []]);
  const kinds = (await owner.events("project")).map((one) => one.kind);
  assert.deepEqual(
    kinds.filter((kind) => ["left", "message"].includes(kind)),
    ["left", "message"],
  );
});

test("an older export adds its history, and neither grants nor revokes access", async () => {
  const [older, newer] = [new SlackExport("dated"), new SlackExport("dated")];
  const old = ["Constant", "Ousted", "Purged"].map((name) => older.user(name));
  older.user("Hired", { is_restricted: true });
  older.post(older.group("dated", old), old[0], "Old");
  const [constant, hired, ousted] = ["Constant", "Hired", "Ousted"].map((name) => newer.user(name));
  newer.post(newer.group("dated", [constant, hired]), ousted, "left", {
    subtype: "group_leave",
    ts: ts(900),
  });
  await importAndCheck(team, newer);
  assert.deepEqual(await changes(older), [
    "older_export",
    "deactivated Purged",
    "not_added Ousted dated",
    "not_added Purged dated",
  ]);
  const reader = await team.claim("Constant");
  assert.deepEqual(
    [await reader.texts("dated"), await reader.members("dated")],
    [["Old"], ["Constant", "Hired"]],
  );
  assert.deepEqual([await rolesOf("Hired"), (await owner.person("Purged")).active], [["member"], false]);
  await importAndCheck(team, older, "--latest");
  assert.deepEqual(await reader.members("dated"), ["Constant", "Ousted", "Purged"]);
});

test("a channel that has become private keeps the deletions, edits, removals and retention of its public room", async () => {
  const slack = new SlackExport("plans");
  const [pia, pest] = [slack.user("Pia"), slack.user("Pest")];
  const channel = slack.channel("plans", [pia, pest]);
  slack.post(channel, pia, "Expired", { ts: "1000000000.000100" });
  slack.edit(slack.post(channel, pia, "Draft"), "Regretted");
  const edited = slack.post(channel, pia, "The code is 1234");
  slack.react(edited, "ship", pia);
  slack.pin(channel, edited);
  await importAndCheck(team, slack);
  const author = await team.claim("Pia");
  const { id } = await owner.room("plans");
  await changeMessage(author, "plans", "Regretted");
  for (const frame of [
    { t: "react", emoji: "🚢", on: false },
    { t: "pin", on: false },
    { t: "edit", body: "Ask me" },
  ])
    await changeMessage(author, "plans", edited.text, frame);
  await owner.request({ t: "remove", room: id, user: (await owner.person("Pest")).id });
  await owner.ok("PUT", `/rooms/${id}/retention`, { cid: newCid(), days: 7_000, hold: false });
  await expect.poll(() => owner.texts("plans")).toEqual(["Ask me"]);
  await owner.ok("PUT", `/rooms/${id}/retention`, { cid: newCid(), days: 30_000, hold: false });

  channel.is_private = true;
  slack.post(channel, pia, "Newer");
  assert.deepEqual(await changes(slack), ["private_room plans", "not_added Pest plans", "added Pia plans"]);
  const room = await privateRoom(author, "plans");
  const history = (await readHistory(author, room)).map(({ body, reactions, pinned }) => [
    body,
    reactions ?? pinned,
  ]);
  assert.deepEqual(history, [
    ["Ask me", undefined],
    ["Newer", undefined],
  ]);
  assert.deepEqual([await author.members(room), await owner.texts({ id })], [["Pia"], ["Ask me"]]);
  await author.request({ t: "invite", room: room.id, user: (await owner.me()).id });
  const { rooms } = await owner.ok("GET", "/retention");
  assert.deepEqual(
    rooms.filter((one) => one.name === "plans").map((one) => one.days),
    [30_000, 30_000],
  );
});

test("a deleted message stays deleted when its channel, its author or the source is renamed", async () => {
  const exportOf = (channel, username) => {
    const source = new MattermostExport("renames");
    const user = source.user(username, { email: "ren@example.org" });
    const room = source.channel(channel, [user]);
    for (const text of ["Embarrassing", "Harmless"]) source.post(room, user, text);
    return source;
  };
  await importAndCheck(team, exportOf("first-name", "ren"));
  const author = await team.claim("ren");
  await changeMessage(author, "first-name", "Embarrassing");
  await importAndCheck(team, exportOf("second-name", "ren"));
  await importAndCheck(team, exportOf("third-name", "renate"));
  await importAndCheck(team, exportOf("first-name", "ren"), "--source", "other");
  for (const room of ["second-name", "third-name", "first-name-2"])
    assert.deepEqual(await author.texts(room), ["Harmless"]);
});

test("our own export restores no message that was deleted or erased since", async (t) => {
  const own = await Team.start({ t });
  const [general, erased] = [await own.owner.room("general"), await own.signUp("Erased")];
  for (const text of ["Deleted", "Kept"]) await own.owner.post(general, text);
  await erased.post(general, "Erased");
  const { file } = await runExport(own);
  await changeMessage(own.owner, general, "Deleted");
  await own.owner.ok("POST", `/people/${(await erased.me()).id}/erase`, { cid: newCid(), messages: true });
  await expect.poll(() => own.owner.texts(general)).toEqual(["Kept"]);
  await own.run("import", "mattermost", file, "--owner", "none").output();
  assert.deepEqual(await own.owner.texts("general-2"), ["Kept"]);
});

test("a Mattermost channel that takes the name of a renamed one is an error", async () => {
  const [first, second] = [new MattermostExport("names"), new MattermostExport("names")];
  for (const [source, name] of [
    [first, "hr"],
    [second, "hr-old"],
  ]) {
    const user = source.user("hilde");
    source.post(source.channel(name, [user], { type: "P" }), user, "Confidential");
  }
  second.channel("hr", [second.user("heir")], { type: "P" });
  await importAndCheck(team, first);
  assert.match(
    await (await startImport(team, second)).error(),
    /"names.hr" belonged to the channel that is now "names.hr-old"/,
  );
});

test("a room that a member has created, or that has a guest, takes no imported history", async () => {
  const squatted = await (await team.signUp("Squatter")).create("finance");
  const watched = await owner.create("audits");
  await owner.request({
    t: "invite",
    room: watched.id,
    user: (await (await team.signUp("Watcher", { role: "guest" })).me()).id,
  });
  const slack = new SlackExport("squatting");
  const fin = slack.user("Fin");
  for (const name of ["finance", "audits"]) slack.post(slack.channel(name, [fin]), fin, "Figures");
  assert.deepEqual(
    (await importAndCheck(team, slack)).renamed.map((one) => one.to),
    ["finance-2", "audits-2"],
  );
  assert.deepEqual([await owner.texts(squatted), await owner.texts(watched)], [[], []]);
});

test("a folder that fits two channels is an error until it has the id of one", async () => {
  const slack = new SlackExport("folders");
  const flo = slack.user("Flo");
  const [first] = ["GFIRST", "GSECOND"].map((id) =>
    slack.group("twice", id === "GFIRST" ? [flo] : [], { id }),
  );
  slack.post(first, flo, "Mine");
  assert.match(await (await startImport(team, slack)).error(), /matches several channels.*GFIRST.*GSECOND/);
  slack.extra.set(`GFIRST/${dayFile(ts(0))}`, JSON.stringify(slack.history(first).splice(0)));
  await importAndCheck(team, slack);
  assert.deepEqual(await (await team.claim("Flo")).texts("twice"), ["Mine"]);
});

test("a username with a new email address needs a confirmation", async () => {
  const source = new MattermostExport("successor");
  const user = source.user("porter");
  await importAndCheck(team, source);
  user.email = "new-porter@example.org";
  const [line] = (await (await startImport(team, source)).error()).match(/porter,id:\d+/);
  const report = await importAndCheck(team, source, "--map", await team.write("confirmed.csv", line));
  assert.equal(report.added.people, 0);
});

test("a shared email address or a reused username is an error", async () => {
  const source = new MattermostExport("reuse");
  const user = source.user("desk");
  await importAndCheck(team, source);
  user.username = "desk-old";
  source.user("desk", { email: "successor@example.org" });
  assert.match(
    await (await startImport(team, source)).error(),
    /"desk" belonged to the user who is now "desk-old"/,
  );

  const slack = new SlackExport("sharing");
  const [day] = ["Day", "Night"].map((name) => slack.user(name, { email: "desk@example.org" }));
  assert.match(await (await startImport(team, slack)).error(), new RegExp(`several users.*${day.id}`));
  const report = await importAndCheck(team, slack, "--map", await team.write("people.csv", `${day.id},desk`));
  assert.deepEqual([report.matched, report.added.people], [[{ from: "Day", to: "desk" }], 1]);
});
