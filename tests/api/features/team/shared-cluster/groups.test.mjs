// Mentions of several members, by `@here` and by groups, and the settings that admins change.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { connect, expectAdminOnly, postJson } from "../../src/steps.mjs";
import { GENERAL } from "../../src/team.mjs";
import { createHook } from "../src/steps.mjs";
import { adminWithRoom, restoreTeamAfter, team } from "./team.mjs";

test("calls those who are online from sockets, HTTP and webhooks", async (t) => {
  const admin = await team.signUp(team.newName("Admin"), { role: "admin" });
  const [ann, bob, offline] = [await team.signUp(), await team.signUp(), await team.signUp()];
  // Ann creates the room, so that the admin never has a socket.
  const room = await ann.create(team.newName("room"), { members: [admin, bob, offline] });
  const [active, idle] = [await connect(t, ann), await connect(t, bob, { away: true })];
  // The answer shows that the session has handled everything before.
  for (const socket of [active, idle]) assert.ok(await socket.ping());

  await admin.post(room, "@here by HTTP");
  for (const calls_room of [true, false]) {
    const { url } = await createHook(team, admin, room, { calls_room });
    assert.equal(await postJson(url, { text: "<!here>" }), "200 ok");
  }
  await idle.request({ t: "send", room: room.id, body: "@here" });
  await admin.post(room, "@channel");
  assert.deepEqual(column(await admin.messages(room), "mentions"), [
    [ann.id],
    [ann.id],
    undefined,
    [ann.id],
    [0],
  ]);
});

test("lets admins manage groups and settings that survive a crash", async (t) => {
  await restoreTeamAfter(t);
  const { admin, room: news } = await adminWithRoom();
  const ann = await team.signUp();
  const group = { name: "@design", description: "Draws", members: [admin.id] };
  const { id } = await expectStatus(admin, 201, "POST /groups", group);
  await expectStatus(admin, 409, "POST /groups", group);
  await expectStatus(admin, 204, `PATCH /groups/${id}`, { add: [ann.id], remove: [admin.id] });
  const [entry] = (await admin.ok("GET", "/audit")).entries;
  assertFields(entry, { action: "group_changed", group: "design", address: "127.0.0.1" });

  const settings = { default_rooms: [news.id], call_url: "https://meet.example.org/{room}" };
  await expectStatus(admin, 204, "PATCH /team", settings);
  await expectStatus(admin, 400, "PATCH /team", {});
  for (const call_url of ["http://a.example", "https://u:p@a.example", "https://a.example/{name}"])
    await expectStatus(admin, 400, "PATCH /team", { call_url });
  await expectAdminOnly(
    team,
    GENERAL,
    ["POST /groups", group],
    [`PATCH /groups/${id}`, { name: "mine" }],
    [`DELETE /groups/${id}`],
    ["PATCH /team", settings],
  );

  await team.cluster.crash();
  const newcomer = await team.signUp();
  assert.deepEqual(await newcomer.ok("GET", "/team"), {
    ...settings,
    public_rooms_readable: true,
    device_history: true,
    huddles: "on",
    manager_webhooks: true,
  });
  assert.deepEqual(await newcomer.ok("GET", "/settings"), { sign_up: "open", has_accounts: true });
  assert.deepEqual((await newcomer.ok("GET", "/groups")).groups, [
    { id, name: "design", description: "Draws", members: [ann.id] },
  ]);
  await newcomer.post(news, "hello");
  await newcomer.post(GENERAL, "@design");
  assertFields((await ann.messages(GENERAL)).at(-1), { body: "@design", mentions: [ann.id] });
  await expectStatus(admin, 204, `DELETE /groups/${id}`);
  assert.deepEqual((await admin.ok("GET", "/groups")).groups, []);
});
