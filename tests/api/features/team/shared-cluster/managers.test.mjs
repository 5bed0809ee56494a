// A private room outlives its creator, and its guests are visible to admins.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { postJson } from "../../src/steps.mjs";
import { createHook } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("an admin hands a leaver's private room to a member, who then runs it", async () => {
  const { admin } = await adminWithRoom();
  const [ann, bob] = [await team.signUp(), await team.signUp()];
  const guest = await team.signUp(team.newName("Guest"), { role: "guest" });
  const room = await ann.create(team.newName("plans"), { private: true, members: [bob] });
  const path = `/rooms/${room.id}`;
  const people = { people: [guest.id] };
  const { error } = await expectStatus(bob, 403, `POST ${path}/add-people`, people);
  assert.equal(error.reason, "guest_requires_manager");

  const { rows } = await admin.ok("GET", `/admin/rooms?only_manager=${ann.id}`);
  assert.deepEqual(column(column(rows, "room"), "name"), [room.name]);
  assertFields((await admin.ok("GET", "/audit")).entries[0], { action: "private_rooms_listed" });
  await expectStatus(admin, 400, `PUT ${path}/managers/${admin.id}`, { manager: true });
  await expectStatus(admin, 204, `PUT ${path}/managers/${bob.id}`, { manager: true });
  await expectStatus(admin, 204, `PATCH /people/${ann.id}`, { active: false });
  await admin.ok("PUT", `${path}/name`, { name: `${room.name}-2` });
  await expectStatus(admin, 404, `GET ${path}/events`);

  await expectStatus(bob, 204, `POST ${path}/add-people`, people);
  assert.deepEqual(column((await bob.ok("GET", `${path}/members?guests=true`)).members, "id"), [guest.id]);
  const { names } = await guest.ok("GET", `/room-names?names=${room.name}`);
  assertFields(names[0], { room: room.id, current_name: `${room.name}-2` });
  const { url } = await createHook(team, bob, room);
  assert.equal(await postJson(url, { text: "deployed" }), "200 ok");
});
