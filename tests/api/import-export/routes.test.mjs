// Import and export over HTTP: who may use each route, and what it answers.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { before, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { readZip } from "../../support/exports/archive.mjs";
import { readBulk, readManifest } from "../../support/exports/bulk-rules.mjs";
import { noise, pdf } from "../../support/exports/contents.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { readHistory, sha256 } from "../../support/exports/readback.mjs";
import { CHART, PLAN, ROTA, SLACK_COUNTS, slackSample } from "../../support/exports/samples.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { countsOf, fingerprint, NOTHING, runImport } from "../../support/exports/steps.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { FileServer } from "../../support/servers/file-server.mjs";
import { Team } from "../../support/team.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */

const clock = await MovedClock.create();
const team = await Team.start({
  env: {
    ...clock.env,
    CHATTERBOX_GATEWAY_IMPORT_MIB: "1",
    CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32",
  },
});
const { owner } = team;
/** @type {Record<string, Client>} */
const callers = { owner };

/** @type {(source: SlackExport) => Promise<Buffer>} */
const pack = async (source) => readFile(await source.writeZip(team.path()));

/** @type {(query: string, body: Buffer | string, signal?: AbortSignal) => Promise<Response>} */
const send = (query, body, signal) => owner.fetch(`/import?${query}`, { method: "POST", body, signal });

/** The last line of the answer to an import. @type {(query: string, body: Buffer | string) => Promise<Record<string, any>>} */
async function upload(query, body) {
  const response = await send(query, body);
  const text = await response.text();
  assert.deepEqual(
    [response.status, response.headers.get("content-type")],
    [200, "application/x-ndjson"],
    text,
  );
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  assert.ok(
    lines.slice(0, -1).every((line) => line.progress),
    text,
  );
  return lines.at(-1);
}

/** `ok`, or the code of the error. @type {(caller: Client, route: string, body?: object) => Promise<string>} */
async function outcome(caller, route, body) {
  const { status, code } = await caller.send(...route.split(" "), body);
  return status < 300 ? "ok" : code;
}

before(async () => {
  for (const role of ["admin", "moderator", "member", "guest", "bot"])
    callers[role] = await team.signUp(`A ${role}`, { role });
  callers.deactivated = await team.signUp("Left", { role: "admin" });
  await owner.ok("PATCH", `/people/${(await callers.deactivated.me()).id}`, { active: false });
  callers.visitor = team.visitor();
});

test("an owner tries, imports and checks an export, with a mapping before it", async () => {
  const map = Buffer.from("Cem;A member\r\n");
  const body = Buffer.concat([map, await pack(slackSample())]);
  const run = async (mode) =>
    (await upload(`format=slack&mode=${mode}&map_bytes=${map.length}`, body)).report;
  const untouched = await fingerprint(team);
  const predicted = await run("dry_run");
  assert.deepEqual(
    [countsOf(predicted), predicted.matched],
    [SLACK_COUNTS, [{ from: "Cem", to: "A member" }]],
  );
  assert.ok((await run("check")).missing > 0);
  assert.deepEqual(await fingerprint(team), untouched);
  assert.deepEqual(await run("import"), predicted);
  assert.equal((await run("check")).missing, 1, "the sample lacks one file");
  assert.deepEqual((await runImport(team, slackSample())).added, NOTHING);
  assert.equal((await team.audit("import_started")).at(-1).author.name, "Owner");
});

test("takes a .jsonl, which can name no file of the gateway's machine", async () => {
  const source = new MattermostExport("loose");
  const lou = source.user("lou");
  const post = source.post(source.channel("loose", [lou]), lou, "From a single file");
  assert.equal((await upload("format=mattermost&mode=import", source.jsonl())).report.added.messages, 1);
  const local = await team.write("local.txt", "only on this machine");
  for (const path of [local, local.slice(local.indexOf("chatterbox-exports-"))]) {
    post.attachments = [{ path }];
    await upload("format=mattermost&mode=import", source.jsonl());
    assert.deepEqual(
      (await owner.visibleMessages("loose")).map((one) => one.files),
      [undefined],
    );
  }
});

test("refuses a foreign file, one above the limit and a request of another site, and changes nothing", async () => {
  const untouched = await fingerprint(team);
  const { error } = await upload("format=slack&mode=import", pdf("foreign"));
  assert.deepEqual([error.code, /ZIP/.test(error.message)], ["bad_request", true]);
  assert.equal((await send("format=slack&mode=import", noise("large", (1 << 20) + 1))).status, 413);
  assert.equal(await outcome(owner, "POST /import?format=teams&mode=import&probe=true"), "bad_request");
  const foreign = {
    method: "POST",
    body: await pack(slackSample()),
    headers: { origin: "https://example.org" },
  };
  assert.equal((await owner.fetch("/import?format=slack&mode=import", foreign)).status, 403);
  assert.deepEqual(await fingerprint(team), untouched);
});

test("runs one import at a time, stops it with its connection, and goes on when it is sent again", async (t) => {
  const server = await FileServer.start(t);
  const slack = new SlackExport("stopped");
  const stu = slack.user("Stu");
  const trickle = (response) => {
    const timer = setInterval(() => response.write("%"), 100);
    response.on("close", () => clearInterval(timer));
  };
  const files = [slack.link("slow.pdf", PLAN.length, server.answer("slow", trickle))];
  slack.post(slack.channel("stopped", [stu]), stu, "Slow", { files });
  const [query, body, leaving] = ["format=slack&mode=import", await pack(slack), new AbortController()];
  const response = await send(query, body, leaving.signal);
  const { value } = await response.body.getReader().read();
  assert.ok(JSON.parse(Buffer.from(value).toString().split("\n")[0]).progress.step);
  await expect.poll(() => server.requests).toEqual(["/slow"]);
  const probe = () => outcome(owner, `POST /import?${query}&probe=true`);
  assert.equal(await probe(), "overloaded");
  leaving.abort();
  await expect.poll(probe).toBe("ok");
  server.serve("slow", PLAN);
  await upload(query, body);
  assert.deepEqual(
    (await readHistory(owner, "stopped")).map((one) => one.files),
    [[["slow.pdf", sha256(PLAN)]]],
  );
});

test("an admin downloads the public rooms, and an owner all", async () => {
  for (const [caller, isPrivate, action] of [
    [callers.admin, false, "exported_public"],
    [owner, true, "exported_all"],
  ]) {
    const response = await caller.fetch(`/export?private=${isPrivate}`);
    assert.match(response.headers.get("content-disposition"), /^attachment;.*\.zip/);
    const files = await readZip(Buffer.from(await response.arrayBuffer()));
    readManifest(files);
    const texts = readBulk(files).texts.map((one) => one.message);
    assert.deepEqual(
      ["We came second.", "The rota", "Coffee?"].map((text) => texts.includes(text)),
      [true, isPrivate, isPrivate],
    );
    const [entry] = await team.audit(action);
    assert.deepEqual(
      [entry.author.id, entry.detail],
      [(await caller.me()).id, sha256(files.get("manifest.json"))],
    );
  }
});

test("a person downloads the own profile, messages and files, and nothing of others", async () => {
  const ann = await team.claim("Ann");
  const room = await ann.create("left-behind", { private: true });
  const deleted = await ann.post(room, "Regretted");
  await ann.request({ t: "delete", room: room.id, seq: deleted.seq });
  await ann.post(room, "Written here");
  const sections = [{ name: "Harbour", rooms: [room.id] }];
  await ann.ok("PUT", "/me/sections", { sections });
  const files = await readZip(await ann.bytes("/me/export"));
  readManifest(files);
  const profile = files.get("profile.json").toString();
  for (const part of ["Ann", "Pilot"]) assert.ok(profile.includes(part), profile);
  assert.deepEqual(JSON.parse(profile).sections, sections);
  assert.doesNotMatch(profile, /argon2|ben@example/);
  const lines = files.get("messages.jsonl").toString().trimEnd().split("\n");
  const own = ["Berth 4 & 5", "The plan and the chart", "The rota", "Written here"];
  assert.deepEqual(lines.map((line) => own.find((text) => line.includes(text))).sort(), own);
  const contents = [...files].filter(([name]) => name.startsWith("files/")).map(([, bytes]) => sha256(bytes));
  assert.deepEqual(contents.sort(), [PLAN, CHART, ROTA].map(sha256).sort());
  const [entry] = await team.audit("exported_own");
  assert.deepEqual([entry.author.name, entry.detail], ["Ann", sha256(files.get("manifest.json"))]);
});

test("exports notes to oneself with the user listed twice, as Mattermost does", async () => {
  const { room } = await owner.request({ t: "direct", people: [(await owner.me()).id] });
  await owner.post({ id: room }, "Buy rope");
  const { texts } = readBulk(await readZip(await owner.bytes("/export?private=true")));
  const [first, ...others] = texts.find(({ message }) => message === "Buy rope").channel_members;
  assert.deepEqual(others, [first]);
});

test("each route admits only its roles, with and without a probe", async () => {
  const unclaimed = { people: [(await owner.person("Ben")).id], mail: false, language: "en" };
  const admins = ["owner", "admin"];
  const routes = [
    ["POST /import?format=slack&mode=dry_run", ["owner"]],
    ["GET /export?private=true", ["owner"]],
    ["GET /export?private=false", admins],
    ["GET /me/export?", [...admins, "moderator", "member", "guest", "bot"]],
  ].flatMap(([route, roles]) => [
    [route, roles],
    [`${route}&probe=true`, roles],
  ]);
  routes.push(["GET /imported-bots", admins]);
  routes.push(["GET /unclaimed", admins], ["POST /unclaimed/links", ["owner"], unclaimed]);
  for (const [route, roles, body] of routes) {
    for (const [role, caller] of Object.entries(callers)) {
      const refusal = ["visitor", "deactivated"].includes(role) ? "unauthenticated" : "forbidden";
      assert.equal(
        await outcome(caller, route, body),
        roles.includes(role) ? "ok" : refusal,
        `${route} as ${role}`,
      );
    }
  }
});

test("a room is saved by those who can read it", async () => {
  const [open, closed] = [
    await callers.member.create("open"),
    await callers.member.create("closed", { private: true }),
  ];
  const outcomes = async (caller) =>
    Promise.all([open, closed].map(({ id }) => outcome(caller, `GET /rooms/${id}/export`)));
  assert.deepEqual(await outcomes(callers.member), ["ok", "ok"]);
  assert.deepEqual(await outcomes(owner), ["ok", "not_found"]);
  assert.deepEqual(await outcomes(callers.guest), ["not_found", "not_found"]);
  await owner.ok("PATCH", "/settings", { public_rooms_readable: false });
  assert.deepEqual(await outcomes(owner), ["not_member", "not_found"]);
  assert.deepEqual(await outcomes(callers.guest), ["not_found", "not_found"]);
  assert.deepEqual(await outcomes(callers.deactivated), ["unauthenticated", "unauthenticated"]);
  const { headers } = await callers.member.fetch(`/rooms/${open.id}/export`);
  assert.match(headers.get("content-disposition"), /^attachment;.*\.html/);
});

test("a link is made only for an unclaimed account that the caller may manage", async () => {
  const slack = new SlackExport("ranks");
  slack.user("Peer", { is_admin: true });
  await runImport(team, slack, "--keep-roles");
  for (const name of ["Owner", "A member", "Peer", "Dora", "Tide"]) {
    const request = { people: [(await owner.person(name)).id], mail: false, language: "en" };
    const { status, body } = await callers.admin.send("POST", "/unclaimed/links", request);
    assert.ok(status < 500 && !JSON.stringify(body).includes('"secret"'), `${name}: ${JSON.stringify(body)}`);
  }
});

test("neither an access token nor a session that is not confirmed moves data", async () => {
  const { token } = await owner.ok("POST", "/me/tokens", {
    name: "script",
    scope: "all",
    secret: "s".repeat(40),
  });
  const routes = ["POST /import?format=slack&mode=import", "GET /export?private=false", "GET /me/export?"];
  for (const route of routes) {
    const [method, path] = route.split(" ");
    const response = await team
      .visitor()
      .fetch(path, { method, headers: { authorization: `Bearer ${token}` } });
    assert.equal(response.status, 403, route);
  }
  clock.advance(11);
  await owner.post(await owner.room("general"), "The leader's clock has moved, too");
  const links = { people: [(await owner.person("Ben")).id], mail: false, language: "en" };
  for (const route of routes) assert.equal(await outcome(owner, route), "confirmation_needed", route);
  assert.equal(await outcome(owner, "POST /unclaimed/links", links), "confirmation_needed");
  const botToken = `POST /imported-bots/${(await owner.person("Tide")).id}/token`;
  assert.equal(await outcome(owner, botToken, { secret: "t".repeat(40) }), "confirmation_needed");
  await owner.ok("POST", "/me/confirm", { password: PASSWORD });
  for (const route of routes) assert.equal(await outcome(owner, `${route}&probe=true`), "ok", route);
});
