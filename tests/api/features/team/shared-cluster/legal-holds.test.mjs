// The routes for legal holds. The state machine's tests cover what a hold keeps.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, column, expectStatus, soon } from "../../src/checks.mjs";
import { adminWithRoom, team } from "./team.mjs";

const { owner } = team;
const roomsOf = async (query) => (await owner.ok("GET", `/legal-holds/rooms?${query}`)).rooms;

test("an owner finds a direct conversation through a person, and holds it from outside", async () => {
  const [ann, ben] = [await team.signUp(), await team.signUp()];
  const { room: id } = await ann.request({ t: "direct", people: [ben.id] });
  const first = await owner.ok("GET", `/legal-holds/rooms?person=${ben.id}&limit=1`);
  const name = `${ann.name}, ${ben.name}`;
  const found = { id, name, kind: "direct", members: 2, hold: false, person_hold: false };
  await soon(async () => assert.deepEqual(await roomsOf(`person=${ben.id}&after=${first.next}`), [found]));

  await expectStatus(owner, 204, `PUT /rooms/${id}/retention`, { hold: true });
  assert.deepEqual(await roomsOf("held=true"), [{ ...found, hold: true }]);
  assertFields(await team.lastAudit("retention_changed"), { detail: "hold" });
  await expectStatus(owner, 404, `GET /rooms/${id}/events`);
  await expectStatus(owner, 404, `PUT /rooms/${id}/retention`, { days: 1 });

  await expectStatus(owner, 204, `PUT /legal-holds/rooms/${id}`, { hold: false });
  assert.deepEqual(await roomsOf("held=true"), []);
  assertFields(await team.lastAudit("legal_hold_lifted"), { room_name: name });
});

test("a hold on a person delays the deletion of an erased account's room", async () => {
  const ann = await team.signUp();
  const { admin, room } = await adminWithRoom(ann);
  const other = await admin.create(team.newName("room"));
  await expectStatus(owner, 204, `PUT /legal-holds/people/${ann.id}`, { hold: true });
  assert.deepEqual(column((await owner.ok("GET", "/legal-holds/people")).people, "name"), [ann.name]);
  for (const list of ["people", "rooms"]) {
    await expectStatus(admin, 403, `GET /legal-holds/${list}`);
    await expectStatus(admin, 403, `PUT /legal-holds/${list}/1`, { hold: true });
    await expectStatus(owner, 404, `PUT /legal-holds/${list}/0`, { hold: false });
    await expectStatus(owner, 400, `GET /legal-holds/${list}?limit=201`);
  }

  await expectStatus(admin, 403, `POST /people/${admin.id}/erase`, { rooms: true });
  await expectStatus(owner, 204, `POST /people/${admin.id}/erase`, { rooms: true });
  await soon(async () => assert.deepEqual(await roomsOf(`q=${other.name}`), []));
  await expectStatus(ann, 200, `GET /rooms/${room.id}/events`);

  await expectStatus(owner, 204, `PUT /legal-holds/people/${ann.id}`, { hold: false });
  await soon(() => expectStatus(ann, 404, `GET /rooms/${room.id}/events`));
});

test("only an explicit `hold: false` lifts a hold through the retention policy", async () => {
  const { id } = await owner.create(team.newName("room"));
  const policy = async (query = "") =>
    (await owner.ok("GET", `/retention${query}`)).rooms.find((room) => room.id === id);
  await expectStatus(owner, 204, `PUT /legal-holds/rooms/${id}`, { hold: true });
  assertFields(await policy(`?room=${id}&days=30`), { days: 30, hold: true });
  await expectStatus(owner, 204, `PUT /rooms/${id}/retention`, { days: 30 });
  assertFields(await policy(), { days: 30, hold: true });
  await expectStatus(owner, 204, `PUT /rooms/${id}/retention`, { days: 30, hold: false });
  assertFields(await policy(), { days: 30, hold: false });
});
