// The owner, who has no confirmed email address, ends an import with one account.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { readHistory } from "../../support/exports/readback.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { fingerprint, importAndCheck, runImport, startImport } from "../../support/exports/steps.mjs";
import { testWith } from "../../support/not-run.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";

const team = await Team.start();
const { owner } = team;

/** An export with a room of this name, in which each of the people has written. */
function exportOf(name, ...people) {
  const slack = new SlackExport(name);
  const users = people.map(([person, fields]) => slack.user(person, fields));
  const room = slack.channel(name, users);
  for (const user of users) slack.post(room, user, "Mine");
  return { slack, users };
}

const authors = async (room) => (await readHistory(owner, room)).map((one) => one.author);

test("the command stops at the owner's namesake until --owner says who the owner is", async () => {
  const source = new MattermostExport("namesake");
  const [olga, ben] = [source.user("olga", { email: "Owner@example.org" }), source.user("ben")];
  source.post(source.channel("namesake", [olga, ben]), olga, "Mine");
  const before = await fingerprint(team);
  assert.match(await (await startImport(team, source)).error(), /seems to be olga .*--owner/);
  assert.match(await (await startImport(team, source, "--owner", "nemo")).error(), /no such user/);
  const trial = await (await startImport(team, source, "--dry-run")).ended;
  assert.match(`${trial.status} ${trial.stderr}`, /^0 warning: .*second account/);
  assert.deepEqual(await fingerprint(team), before);

  const report = await importAndCheck(team, source, "--owner", "owner@example.org");
  assert.deepEqual([report.matched, report.added.people], [[{ from: "olga", to: "Owner" }], 1]);
  assert.deepEqual(await authors("namesake"), ["Owner"]);
  source.user("owner");
  assert.equal((await runImport(team, source)).added.people, 1, "a later import remembers the answer");
  assert.match(await (await startImport(team, source, "--owner", "ben")).error(), /already has the account/);
});

test("a script goes on without a namesake, or with --owner none", async () => {
  const stranger = exportOf("strangers", ["Stranger"]).slack;
  const { status, stderr } = await (await startImport(team, stranger, "--source", "strangers")).ended;
  assert.match(`${status} ${stderr}`, /^0 warning: the owner "Owner" matches no user/);
  const { slack } = exportOf("other", ["o.wner"]);
  const report = await runImport(team, slack, "--source", "other", "--owner", "none");
  assert.deepEqual([report.matched, report.added.people], [[], 1]);
});

test("a second workspace asks for the owner again", async () => {
  const [first, second] = ["first", "second"].map((name) => exportOf(name, ["Owner"]).slack);
  await runImport(team, first, "--source", "two", "--owner", "Owner");
  assert.match(await (await startImport(team, second, "--source", "two")).error(), /seems to be .*--owner/);
});

testWith("script", "the command asks in a terminal", async (t) => {
  const { slack } = exportOf("asked", ["Abe"], ["Zoe", { is_admin: true }]);
  const command = 'exec "$CHATTERBOX" import slack "$EXPORT" --source asked --data "$DATA"';
  const env = {
    ...process.env,
    CHATTERBOX,
    EXPORT: await slack.writeZip(team.path()),
    DATA: team.cluster.data,
  };
  const child = spawn("script", ["-qec", command, "/dev/null"], { env });
  t.after(() => child.kill());
  let screen = "";
  child.stdout.on("data", (data) => {
    screen += data;
  });
  await until("the question", async () => screen.includes("Type a number"));
  assert.match(screen, /Which of these people is the owner "Owner"\?.*1 {2}Zoe.*2 {2}Abe/s);
  child.stdin.write("1\n");
  assert.equal((await once(child, "close"))[0], 0, screen);
  assert.deepEqual(await authors("asked"), ["Abe", "Owner"]);
});

test("the route lists the candidates, and imports only with an answer", async () => {
  const { slack, users } = exportOf("route", ["Al"], ["Ship Owner"], ["OWNER"], ["Boss", { is_admin: true }]);
  slack.bot("Robot");
  const body = await readFile(await slack.writeZip(team.path()));
  const ask = async (query) => {
    const path = `/import?format=slack&source=route&ask_owner=true&${query}`;
    const text = await (await owner.fetch(path, { method: "POST", body })).text();
    return Object.assign({}, ...text.trimEnd().split("\n").map(JSON.parse));
  };
  const before = await fingerprint(team);
  const { candidates, error } = await ask("mode=import");
  assert.deepEqual(
    [error.code, candidates.map((one) => `${one.name} ${one.same_name}`)],
    ["bad_request", ["OWNER true", "Ship Owner false", "Boss false", "Al false"]],
  );
  assert.deepEqual((await ask("mode=dry_run&owner=")).report.matched, []);
  assert.deepEqual(await fingerprint(team), before);
  assert.deepEqual((await ask(`owner=${users[3].id}`)).report.matched, [{ from: "Boss", to: "Owner" }]);
  assert.deepEqual((await ask("mode=import")).candidates, []);
});
