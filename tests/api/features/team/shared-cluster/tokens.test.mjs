// Access tokens: what an integration may do in the name of a user, and until when.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret, PASSWORD } from "../../../../support/credentials.mjs";
import { DAY_MS, HOUR_MS } from "../../../../support/moved-clock.mjs";
import { assertFields, expectSignedOut, expectStatus, soon } from "../../src/checks.mjs";
import { changeAccount, connect, createBot, createToken } from "../../src/steps.mjs";
import { GENERAL } from "../../src/team.mjs";
import { listedToken, watchList } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

async function connectAdmitted(t, client) {
  const socket = await connect(t, client);
  assert.ok(!socket.isClosed, "the gateway has closed the socket");
  return socket;
}

test("allows what the scope and the role allow until the token is revoked", async (t) => {
  const member = await team.signUp();
  const { admin, room } = await adminWithRoom(member);
  const read = await createToken(team, admin, "read");
  const write = await createToken(team, admin, "write");
  const all = await createToken(team, admin, "all");
  const ofMember = await createToken(team, member, "all");

  for (const [route, body, statuses] of [
    [`GET /rooms/${room.id}/events`, undefined, [200, 200, 200, 200]],
    [`POST /rooms/${room.id}/messages`, { body: "hi" }, [403, 201, 201, 201]],
    ["GET /me/sessions", undefined, [403, 403, 200, 200]],
    ["POST /me/tokens", { name: "more", scope: "read", secret: newSecret() }, [403, 403, 201, 201]],
    ["GET /audit", undefined, [403, 403, 200, 403]],
  ])
    for (const [index, caller] of [read, write, all, ofMember].entries())
      await expectStatus(caller, statuses[index], route, body);
  assertFields((await admin.messages(room))[0], {
    author: { id: admin.id, name: admin.name },
    shown_name: undefined,
  });
  await expectSignedOut(await connect(t, read));

  const { id, scope } = await listedToken(admin, "write");
  assert.equal(scope, "write");
  // Whatever the response is, another user must not revoke the token.
  await member.send("DELETE", `/me/sessions/${id}`);
  const socket = await connectAdmitted(t, write);
  await expectStatus(admin, 204, `DELETE /me/sessions/${id}`);
  await expectStatus(write, 401, "GET /rooms");
  await expectSignedOut(socket);
  assert.equal(await listedToken(admin, "write"), undefined);
  await expectStatus(read, 200, "GET /rooms");

  await expectStatus(admin, 204, "POST /me/password", { current: PASSWORD, password: "another horse" });
  await expectStatus(read, 401, "GET /rooms");
  await expectStatus(ofMember, 200, "GET /rooms");
  await changeAccount(team, member, { active: false });
  await expectStatus(ofMember, 401, "GET /rooms");
});

test("lets a token create none that outlives it", async () => {
  const admin = await team.signUp(team.newName("Admin"), { role: "admin" });
  const endMs = Date.now() + DAY_MS;
  const parent = await createToken(team, admin, "all", { until_ms: endMs });
  for (const [name, until_ms, expectedMs] of [
    ["endless", 0, endMs],
    ["longer", endMs + HOUR_MS, endMs],
    ["shorter", endMs - HOUR_MS, endMs - HOUR_MS],
  ]) {
    await createToken(team, parent, "all", { name, until_ms });
    assert.equal((await listedToken(admin, name)).until_ms, expectedMs, name);
  }
  const bot = await createBot(team, team.newName("Robot"), parent);
  assertFields(await bot.me(), { role: "bot", until_ms: endMs });
});

test("ends the descendants of a revoked token with their sockets", async (t) => {
  const admin = await team.signUp(team.newName("Admin"), { role: "admin" });
  const newEntries = await watchList(admin, "/audit", "entries");
  const parent = await createToken(team, admin, "all", { name: "parent" });
  const child = await createToken(team, parent, "all", { name: "child" });
  const grandchild = await createToken(team, child, "all", { name: "grandchild" });
  const bot = await createBot(team, team.newName("Robot"), child);
  const unrelated = [
    await createToken(team, admin, "all"),
    await createBot(team, team.newName("Deploy"), admin),
  ];
  const sockets = new Map();
  for (const client of [child, grandchild, bot]) sockets.set(client, await connectAdmitted(t, client));

  await expectStatus(admin, 204, `DELETE /me/sessions/${(await listedToken(admin, "parent")).id}`);
  for (const [client, socket] of sockets) {
    await expectSignedOut(socket);
    await soon(() => expectStatus(client, 401, "GET /rooms"));
  }
  for (const client of unrelated) await expectStatus(client, 200, "GET /rooms");

  const revoked = (await newEntries()).filter(({ action }) => action === "token_revoked");
  assert.deepEqual(revoked.map(({ user }) => user.name).sort(), [
    admin.name,
    admin.name,
    admin.name,
    bot.name,
  ]);
});

// Release 2925fb2b promises the whole WebSocket to the scope `write`.
test("manages rooms on a socket with the scope write", async () => {
  const mia = await team.signUp();
  const write = await createToken(team, team.owner, "write");
  const { id: room } = await write.create(team.newName("lab"));
  const { seq } = await mia.post(GENERAL, "hello");
  for (const request of [
    { t: "invite", room, user: mia.id },
    { t: "remove", room, user: mia.id },
    { t: "rename", room, name: team.newName("studio") },
    { t: "archive", room, archived: true },
    { t: "take_away", room: GENERAL.id, seq },
  ])
    assertFields(await write.request(request), { t: "done", room: request.room });
});
