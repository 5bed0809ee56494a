// People find their account, by address, by a mapping file or by a link, and gain no right by an import.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { newCid, PASSWORD } from "../../support/credentials.mjs";
import { png } from "../../support/exports/contents.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { readHistory } from "../../support/exports/readback.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { fingerprint, importAndCheck, pick, runImport, startImport } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

const team = await Team.start({ mail: true });
const { owner, mail } = team;

/** Returns the link that confirms the address. @type {(member: typeof owner, email: string) => Promise<string>} */
async function setAddress(member, email) {
  await member.ok("PUT", "/me/email", { email, language: "en" });
  return /^http\S+$/m.exec(await mail.next())[0];
}

/** @type {(member: typeof owner, email: string) => Promise<void>} */
async function confirmAddress(member, email) {
  assert.equal((await fetch(await setAddress(member, email), { method: "POST" })).status, 200);
}

/** @param {string} room */
const authors = async (room) => (await readHistory(owner, room)).map((one) => one.author);

/** @type {(text: string) => string} */
const secretIn = (text) => /#\/password\/([\w-]+)/.exec(text)[1];

/** The status of setting a password. @param {string} link */
const useLink = async (link) =>
  (await team.visitor().send("POST", "/sign-in/password", { link, password: PASSWORD })).status;

test("matches a confirmed address, and neither an unconfirmed one nor a name", async () => {
  await confirmAddress(owner, "boss@example.org");
  await setAddress(await team.signUp("Hopeful"), "victim@example.org");
  await team.signUp("Namesake");
  const slack = new SlackExport("matching");
  const people = [
    slack.user("Chief", {
      email: "Boss@Example.org",
      is_restricted: true,
      deleted: true,
      profile: { title: "Guest" },
    }),
    slack.user("Victim", { email: "victim@example.org" }),
    slack.user("Namesake"),
  ];
  const room = slack.channel("matching", people);
  for (const person of people) slack.post(room, person, "Mine");
  const before = await owner.me();
  const report = await importAndCheck(team, slack, "--keep-roles");
  assert.deepEqual([report.matched, report.added.people], [[{ from: "Chief", to: "Owner" }], 2]);
  assert.deepEqual(await authors("matching"), ["Owner", "Victim", "Namesake 2"]);
  assert.deepEqual((await runImport(team, slack)).renamed, [], "a repeat renames no one");
  assert.deepEqual(await owner.me(), before);
  assert.equal(await team.visitor().signIn("Owner", PASSWORD), "signed_in");
});

test("reads a mapping file as spreadsheets save it", async (t) => {
  await team.signUp("Jörg Müller");
  await team.signUp("Lee, Ann");
  const slack = new SlackExport("spreadsheets");
  const [first, second] = [slack.user("Jürgen"), slack.user("annie", { email: "annie@old.example" })];
  const zip = await slack.writeZip(team.path());
  const plain = `${first.id},Jörg Müller\n${second.id},"Lee, Ann"\n`;
  const files = {
    "ids without a heading": plain,
    "names and addresses under a heading":
      'Slack,Chatterbox\nJürgen,Jörg Müller\nANNIE@old.example,"Lee, Ann"',
    "UTF-8 with a mark, and CRLF": `\ufeff${plain.replaceAll("\n", "\r\n")}`,
    "semicolons in Windows-1252": Buffer.from(
      "Früher;Künftig\r\nJürgen;Jörg Müller\r\nannie;Lee, Ann\r\n",
      "latin1",
    ),
    "tabs in UTF-16": Buffer.from("\ufeffJürgen\tJörg Müller\r\nannie\tLee, Ann\r\n", "utf16le"),
    "a line that names the separator": "sep=;\r\nJürgen;Jörg Müller\r\nannie;Lee, Ann\r\n",
    "empty rows and columns, spaces and quotes": ',,\n Jürgen , Jörg Müller ,\n\n"annie","Lee, Ann",""\n,,\n',
    "the line ends of an old Mac": plain.replaceAll("\n", "\r"),
    "no-break spaces": 'Jürgen,Jörg\u00a0Müller\nannie,"Lee, Ann"\u00a0\n',
    "decomposed accents": 'Jürgen,Jörg Müller\nannie,"Lee, Ann"\n'.normalize("NFD"),
  };
  for (const [name, content] of Object.entries(files)) {
    await t.test(name, async () => {
      const flags = ["--dry-run", "--json", "--map", await team.write("people.csv", content)];
      const { matched } = await team.run("import", "slack", zip, ...flags).report();
      assert.deepEqual(matched.map(({ from, to }) => `${from} is ${to}`).sort(), [
        "Jürgen is Jörg Müller",
        "annie is Lee, Ann",
      ]);
    });
  }
});

test("the mapping file comes before an address, and a later run remembers it", async () => {
  await confirmAddress(await team.signUp("Shared"), "office@example.org");
  await confirmAddress(await team.signUp("Meant"), "meant@example.org");
  const slack = new SlackExport("mapped");
  const person = slack.user("Clerk", { email: "office@example.org" });
  const room = slack.channel("mapped", [person]);
  slack.post(room, person, "First");
  await importAndCheck(team, slack, "--map", await team.write("people.csv", "Clerk,meant@example.org\n"));
  slack.post(room, person, "Second");
  await importAndCheck(team, slack);
  assert.deepEqual(await authors("mapped"), ["Meant", "Meant"]);
});

test("a mapping with an unknown or an ambiguous value names its line, and changes nothing", async () => {
  const slack = new SlackExport("mistakes");
  for (const name of ["Ida", "Ivo"]) slack.user(name);
  for (const name of ["one", "two"])
    slack.user(name, { profile: { display_name: "Twin", real_name: "Twin" } });
  const before = await fingerprint(team);
  for (const [line, value] of [
    ["Ivo,Nobody", "Nobody"],
    ["Nemo,Owner", "Nemo"],
    ["Twin,Owner", "Twin"],
  ]) {
    const file = await team.write("people.csv", `from,to\nIda,Owner\n${line}\n`);
    const error = await (await startImport(team, slack, "--map", file)).error();
    assert.ok(/line 3\b/.test(error) && error.includes(value), error);
  }
  assert.deepEqual(await fingerprint(team), before);
});

test("lets creators manage their rooms, makes admins only with --keep-roles, and never an owner", async () => {
  for (const [name, flags] of [
    ["plain", []],
    ["kept", ["--keep-roles"]],
  ]) {
    const slack = new SlackExport(name);
    slack.user(`${name}-owner`, { is_primary_owner: true, is_owner: true, is_admin: true });
    slack.user(`${name}-admin`, { is_admin: true });
    slack.user(`${name}-guest`, { is_restricted: true, is_ultra_restricted: true });
    slack.channel(name, [slack.user(`${name}-creator`)]);
    await importAndCheck(team, slack, ...flags);
    const source = new MattermostExport(name);
    source.user(`${name}-system`, { roles: "system_admin system_user" });
    await importAndCheck(team, source, ...flags);
    const roleOf = async (kind) => (await owner.person(`${name}-${kind}`)).role;
    const high = name === "kept" ? "admin" : "member";
    const roles = await Promise.all(["owner", "admin", "system", "guest", "creator"].map(roleOf));
    assert.deepEqual(roles, [high, high, high, "guest", "member"]);
    const creator = await team.claim(`${name}-creator`);
    const answer = await creator.ask({
      t: "rename",
      room: (await creator.room(name)).id,
      name: `${name}-renamed`,
    });
    assert.equal(answer.code, undefined);
  }
});

test("takes over no password, and raises no account that exists", async () => {
  await confirmAddress(await team.signUp("Humble"), "humble@example.org");
  const source = new MattermostExport("passwords");
  const password = "from the other server";
  source.user("pat", { password });
  source.user("humble", { password, roles: "system_admin system_user" });
  await importAndCheck(team, source, "--keep-roles");
  for (const name of ["pat", "Humble"])
    assert.equal(await team.visitor().signIn(name, password), "wrong_credentials");
  assert.equal((await owner.person("Humble")).role, "member");
  assert.equal((await team.visitor().send("POST", "/sign-up", { name: "pat", password })).code, "name_taken");
  assert.ok(!(await team.cluster.ctl("log", "r1")).includes(password));
});

test("profile photos and custom emoji lose their location, by command and over HTTP", async () => {
  const picture = png("lime", 300, 300, "53.55N 9.99E");
  const ways = {
    command: (source) => importAndCheck(team, source),
    route: async (source) => {
      const body = await readFile(await source.writeZip(team.path()));
      await (await owner.fetch("/import?format=mattermost", { method: "POST", body })).text();
    },
  };
  for (const [way, run] of Object.entries(ways)) {
    const source = new MattermostExport(way);
    source.user(`located-${way}`, { picture });
    source.user(`damaged-${way}`, { picture: picture.subarray(0, 90) });
    source.emoji(`located-${way}`, picture);
    await run(source);
    const emoji = (await owner.ok("GET", "/emoji")).emoji.find(({ name }) => name === `located-${way}`);
    for (const one of [await owner.person(`located-${way}`), emoji]) {
      const stored = await owner.fetch(`/files/${one.picture}`);
      assert.match(stored.headers.get("content-type"), /^image\//);
      assert.ok(!Buffer.from(await stored.arrayBuffer()).includes("53.55N"), way);
    }
    assert.equal((await owner.person(`damaged-${way}`)).picture, undefined);
  }
});

test("after an import into an empty cluster, only the setup link creates the owner", async (t) => {
  const empty = await Team.start({ t, owner: null, trial: false });
  const slack = new SlackExport("founding");
  const fred = slack.user("Fred", {
    is_primary_owner: true,
    is_owner: true,
    is_admin: true,
    email: "fred@example.org",
  });
  slack.post(slack.channel("general", [fred]), fred, "The first word");
  slack.user("Fritz, the Second");
  slack.user("=1+1");
  slack.user("Gone", { deleted: true });
  slack.bot("Robot");
  await importAndCheck(empty, slack);
  assert.match(await (await startImport(empty, slack)).output(), /no owner yet.*chatterbox setup-link/);
  await assert.rejects(empty.signUp("Stranger"), /sign_up_closed/);
  const first = await empty.visitor().signUp("First", await empty.cluster.setupSecret());
  assert.equal((await first.me()).role, "owner");
  assert.deepEqual(await first.texts("general"), ["The first word"]);

  await t.test("and the command lists a link for each person who can claim an account", async () => {
    const list = async () =>
      (await empty.run("import", "links", "--url", "https://chat.example.org/team/").output())
        .trim()
        .split(/\r?\n/);
    const lines = await list();
    const shown = lines.map((line) =>
      line.replace(/https:\/\/chat\.example\.org\/team\/#\/password\/[\w-]+/, "LINK"),
    );
    // A spreadsheet must not take a name for a formula.
    assert.deepEqual(
      shown.sort(),
      [
        "name,email,link",
        '"Fred","fred@example.org","LINK"',
        '"Fritz, the Second","","LINK"',
        `"'=1+1","","LINK"`,
      ].sort(),
    );
    const link = secretIn(lines.find((line) => line.startsWith('"Fred"')));
    const visitor = empty.visitor();
    await visitor.ok("POST", "/sign-in/password", { link, password: PASSWORD });
    assert.equal(await visitor.signIn("Fred", PASSWORD), "signed_in");
    assert.equal((await visitor.me()).role, "member");
    assert.deepEqual(
      (await list()).filter((line) => line.startsWith('"Fred"')),
      [],
    );
  });
});

test("an admin has claim links emailed, and sees none", async () => {
  const slack = new SlackExport("by-admin");
  slack.user("Reachable", { email: "reachable@example.org" });
  slack.user("Unreachable");
  await importAndCheck(team, slack);
  const admin = await team.signUp("Inviter", { role: "admin" });
  const people = [(await owner.person("Reachable")).id, (await owner.person("Unreachable")).id];
  assert.equal((await admin.send("POST", "/unclaimed/links", { people, mail: false })).code, "forbidden");
  const { links } = await admin.ok("POST", "/unclaimed/links", { people, mail: true, language: "en" });
  assert.deepEqual(
    links.map(({ name, mailed, secret, error }) => [name, mailed, secret, error !== undefined]),
    [
      ["Reachable", true, undefined, false],
      ["Unreachable", false, undefined, true],
    ],
  );
  assert.equal(await useLink(/#\/password\/(\S+)/.exec(await mail.next())[1]), 200);
});

test("a link by mail or from the list claims an account once, and a new one replaces it", async () => {
  const slack = new SlackExport("claims");
  slack.user("Mailed", { email: "mailed@example.org" });
  slack.user("Listed");
  await importAndCheck(team, slack);
  const unclaimed = async () =>
    (await owner.ok("GET", "/unclaimed")).people.filter((one) => /^(Mailed|Listed)$/.test(one.name));
  const people = await unclaimed();
  const makeLinks = async (list) =>
    (
      await owner.ok("POST", "/unclaimed/links", {
        people: list.map((one) => one.id),
        mail: true,
        language: "en",
      })
    ).links;
  const links = Object.fromEntries((await makeLinks(people)).map((link) => [link.name, link]));
  assert.deepEqual(pick(links.Mailed, "mailed", "secret", "email"), {
    mailed: true,
    secret: undefined,
    email: "mailed@example.org",
  });
  const letter = await mail.next();
  assert.match(letter, /^To: .*mailed@example\.org/m);
  const [newer] = await makeLinks([links.Listed]);
  assert.equal(await useLink(links.Listed.secret), 404);
  for (const secret of [secretIn(letter), newer.secret])
    assert.deepEqual([await useLink(secret), await useLink(secret)], [200, 404]);
  assert.equal(await team.visitor().signIn("mailed@example.org", PASSWORD), "signed_in");
  assert.deepEqual(await unclaimed(), []);
});

test("a person with an address claims the account alone, as if the password were forgotten", async () => {
  const slack = new SlackExport("forgotten");
  slack.user("Solo", { email: "solo@example.org" });
  await importAndCheck(team, slack);
  await team.visitor().ok("POST", "/sign-in/forgot", { name: "solo@example.org" });
  const check = (link) => team.visitor().ok("POST", "/sign-in/check-link", { link });
  const link = secretIn(await mail.next());
  assert.deepEqual(await check(link), { name: "Solo", unclaimed: true });
  assert.equal(await useLink(link), 200);
  assert.equal(await team.visitor().signIn("Solo", PASSWORD), "signed_in");
  const later = await team.run("user", "reset-password", "Solo").output();
  assert.deepEqual(await check(secretIn(later)), { name: "Solo" });
});

test("a later export ends the access that has ended in Slack, before newer messages arrive", async () => {
  const slack = new SlackExport("leaving");
  const [stays, removed, gone] = ["Stays", "Removed", "Gone"].map((name) => slack.user(name));
  const board = slack.group("board-of-leaving", [stays, removed, gone]);
  slack.post(board, stays, `before, <@${gone.id}>`);
  await runImport(team, slack);
  const reader = await team.claim("Removed");
  const room = await reader.room("board-of-leaving");

  board.members = [stays.id, gone.id];
  gone.deleted = true;
  slack.post(board, stays, "after");
  const changes = ({ findings }) => findings.filter((one) => one.reason === "access").map((one) => one.entry);
  assert.deepEqual(changes(await runImport(team, slack, "--dry-run")), ["Gone", "Removed"]);
  assert.deepEqual(await reader.texts(room), ["before, @Gone"]);
  assert.deepEqual(changes(await runImport(team, slack)), ["Gone", "Removed"]);
  assert.notEqual((await reader.send("GET", `/rooms/${room.id}/events`)).status, 200);
  const unclaimed = (await owner.ok("GET", "/unclaimed")).people.map((one) => one.name);
  assert.deepEqual([unclaimed.includes("Stays"), unclaimed.includes("Gone")], [true, false]);

  await owner.ok("POST", `/people/${(await owner.person("Gone")).id}/erase`, { cid: newCid() });
  const checked = await runImport(team, slack, "--check");
  assert.deepEqual([checked.missing, changes(checked), checked.renamed], [0, [], []]);
});
