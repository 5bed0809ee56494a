// Admins and tokens cannot reach more than they may read. tests/api/leaks searches for other ways.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret, PASSWORD } from "../../../../support/credentials.mjs";
import { assertFields, column, expectSignedOut, expectStatus } from "../../src/checks.mjs";
import { changeAccount, connect, createBot, createToken } from "../../src/steps.mjs";
import { localUrl } from "../../src/team.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("lets an admin have a reset link emailed, but not see it or set a password", async () => {
  const { admin } = await adminWithRoom();
  const user = await team.signUp();
  const path = `POST /people/${user.id}`;
  await expectStatus(admin, 403, `${path}/password`, { password: PASSWORD });
  await expectStatus(admin, 403, `${path}/password-link`, { secret: newSecret() });
  await expectStatus(admin, 400, `${path}/password-link/mail`);

  await expectStatus(user, 204, "PUT /me/email", { email: "forgetful@example.org", language: "en" });
  const [confirmation] = /^http\S+$/m.exec(await team.mail.next());
  assert.equal((await fetch(localUrl(team, confirmation), { method: "POST" })).status, 200);
  await expectStatus(admin, 204, `${path}/password-link/mail`);
  const email = await team.mail.next();
  assert.match(email, /^To: .*forgetful@example\.org/m);
  const [, link] = /#\/password\/(\S+)/.exec(email);
  await expectStatus(team.visitor(), 200, "POST /sign-in/password", { link, password: "another horse" });
  assert.equal(await team.visitor().signIn(user.name, "another horse"), "signed_in");
});

test("lets no token make an account that could do more than the token", async () => {
  const token = await createToken(team, team.owner, "all");
  const { admin } = await adminWithRoom();
  const user = await team.signUp();
  await expectStatus(token, 403, `POST /people/${admin.id}/password`, { password: PASSWORD });
  for (const role of ["owner", "admin"]) await expectStatus(token, 403, `PATCH /people/${user.id}`, { role });
  await expectStatus(token, 204, `PATCH /people/${user.id}`, { role: "moderator" });
  for (const [{ id }, status] of [
    [user, 204],
    [admin, 403],
  ]) {
    await expectStatus(token, 204, `PATCH /people/${id}`, { active: false });
    await expectStatus(token, status, `PATCH /people/${id}`, { active: true });
  }
});

test("suspends a bot with its admin, until another admin adopts it", async (t) => {
  const { admin, room } = await adminWithRoom();
  const bot = await createBot(team, team.newName("Bot"), admin);
  await admin.request({ t: "invite", room: room.id, user: bot.id });
  const socket = await connect(t, bot);
  const entry = async () => (await team.owner.ok("GET", "/bots")).bots.find(({ id }) => id === bot.id);
  assertFields(await entry(), { admin: admin.id, suspended: undefined });

  await changeAccount(team, admin, { role: "member" });
  await expectSignedOut(socket);
  await expectStatus(bot, 401, `GET /rooms/${room.id}/events`);
  assertFields(await entry(), { admin: admin.id, suspended: true });

  const { token } = await expectStatus(team.owner, 201, `POST /bots/${bot.id}/token`, {
    secret: newSecret(),
  });
  await (await team.withToken(token)).post(room, "back at work");
  await changeAccount(team, admin, { role: "admin" });
  await expectStatus(bot, 401, "GET /me");
});

test("records every bulk read in the audit log", async () => {
  const { owner, cluster } = team;
  const room = await owner.create(team.newName("secret"), { private: true });
  await owner.bytes(`/rooms/${room.id}/export`);
  await owner.bytes("/audit.csv");
  await owner.ok("GET", "/legal-holds/rooms");
  await cluster.ctl("backup", `${cluster.data}/audited-backup`);
  await cluster.ctl("log", "r1", "--decode");
  const { entries } = await owner.ok("GET", "/audit?limit=5");
  const expected = ["exported_room", "exported_audit", "private_rooms_listed", "backup_started", "log_read"];
  assert.deepEqual(column(entries, "action").toReversed(), expected);
  assert.equal(entries.at(-1).room_name, room.name);
});
