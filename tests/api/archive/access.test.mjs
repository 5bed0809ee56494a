// A restore brings back content, but no id and no revoked credential. `make disaster` runs this file too.

import assert from "node:assert/strict";
import { test } from "node:test";

import { GENERAL } from "../../support/client.mjs";
import { newSecret, PASSWORD } from "../../support/credentials.mjs";
import { Team } from "../../support/team.mjs";
import { Archive } from "./archive.mjs";

const team = await Team.start();
const { owner } = team;
const archive = new Archive(team);
archive.start();
await archive.archived();

// What exists at the restore point.
const [ann, ben, cat] = [await team.signUp("Ann"), await team.signUp("Ben"), await team.signUp("Cat")];
const secret = await owner.create("secret", { private: true, members: [ann, cat] });
const [bot, keptBot] = [await owner.newBot("Leaked"), await owner.newBot("Kept")];
const [hook, keptHook, invitation] = [newSecret(), newSecret(), newSecret()];
for (const [name, one] of Object.entries({ Old: hook, Alerts: keptHook }))
  await owner.ok("POST", "/hooks", { name, room: GENERAL, secret: one });
await owner.ok("POST", "/invitations", { secret: invitation, role: "member", uses: 1 });
const token = await ben.newToken("read");
const phone = team.visitor();
await phone.signIn("Ann", PASSWORD);
const point = await owner.post(secret, "restored");
const backup = team.path("backup");
await team.cluster.ctl("backup", backup);

// What is lost.
const stolen = phone.copy();
await phone.ok("POST", "/sign-out", {});
await team.changeAccount(ben, { active: false });
await owner.request({ t: "remove", room: secret.id, user: ann.id });
await cat.ok("POST", "/me/password", { current: PASSWORD, password: `new ${PASSWORD}` });
await owner.ok("POST", `/bots/${(await owner.person("Leaked")).id}/token`, { secret: newSecret() });
await owner.ok("DELETE", `/hooks/${(await owner.person("Old")).id}`);
await team.visitor().signUp("Invited", invitation);
const lostIds = await createThings(owner, team.visitor());
await archive.archived(await owner.post(secret, "the end"));

async function createThings(creator, visitor) {
  const user = await visitor.signUp("Newcomer");
  await creator.newBot("Robot");
  return {
    users: [user.id, (await creator.person("Robot")).id],
    rooms: [(await creator.create("new")).id],
    files: [await creator.upload("new.txt", Buffer.from("new"))],
  };
}

async function assertFreshIds(creator, visitor) {
  for (const [kind, ids] of Object.entries(await createThings(creator, visitor)))
    assert.ok(Math.min(...ids) > Math.max(...lostIds[kind]), `${kind}: ${ids} after ${lostIds[kind]}`);
}

/** The names of the credentials that work in a restored cluster. */
async function working({ as }) {
  const visitor = () => as(team.visitor());
  const signsIn = async (client) => (await client.send("GET", "/me")).status === 200;
  const withToken = (one) => signsIn(Object.assign(visitor(), { token: one }));
  const posts = async (one) => (await visitor().http("POST", `/hooks/${one}`, { text: "hi" })).status === 200;
  const signUp = { name: "Stranger", password: PASSWORD, invitation };
  const results = {
    "a revoked session": await signsIn(as(stolen)),
    "a deactivated user's session": await signsIn(as(ben)),
    "a deactivated user's token": await withToken(token),
    "a replaced bot token": await withToken(bot),
    "a deleted webhook": await posts(hook),
    "a used invitation": (await visitor().send("POST", "/sign-up", signUp)).status < 300,
    "a session": await signsIn(as(ann)),
    "a bot token": await withToken(keptBot),
    "a webhook": await posts(keptHook),
  };
  return Object.keys(results).filter((name) => results[name]);
}

/** @param {string[]} options */
function restoreBackup(...options) {
  return Object.assign(new Archive(team, { key: archive.key }), { location: backup }).restore(...options);
}

test("an archive's earlier point keeps what was revoked since revoked", async () => {
  const restored = await archive.restore("--to-slot", String(point.slot));
  assert.deepEqual(await working(restored), ["a session", "a bot token", "a webhook"]);
  for (const name of ["Ben", "Cat"])
    assert.notEqual(await restored.as(team.visitor()).signIn(name, PASSWORD), "signed_in", name);
  assert.equal((await restored.as(ann).send("GET", `/rooms/${secret.id}/events`)).status, 404);
  assert.deepEqual(await restored.as(cat).texts(secret), ["restored"]);
  assert.match(restored.output, /1 account cannot sign in/);
});

test("no id is used again after an archive's earlier point", async () => {
  const restored = await archive.restore("--to-slot", String(point.slot));
  await assertFreshIds(restored.owner, restored.as(team.visitor()));
});

test("a backup ends all credentials, and an admin can resume the integrations", async () => {
  const restored = await restoreBackup();
  assert.deepEqual(await working(restored), []);
  const admin = restored.as(team.visitor());
  assert.equal(await admin.signIn("Owner", PASSWORD), "signed_in");
  await assertFreshIds(admin, restored.as(team.visitor()));

  const [alerts] = (await admin.ok("GET", "/hooks")).hooks.filter(({ name }) => name === "Alerts");
  await admin.ok("PATCH", `/people/${alerts.id}`, { active: true });
  assert.deepEqual(await working(restored), ["a webhook"]);
  const [kept] = (await admin.ok("GET", "/bots")).bots.filter(({ name }) => name === "Kept");
  assert.equal(kept.suspended, true);
  const adopted = await admin.ok("POST", `/bots/${kept.id}/token`, { secret: newSecret() });
  await Object.assign(restored.as(team.visitor()), { token: adopted.token }).ok("GET", "/me");
});

test("--keep-access keeps all of them", async () => {
  assert.equal((await working(await restoreBackup("--keep-access"))).length, 9);
});
