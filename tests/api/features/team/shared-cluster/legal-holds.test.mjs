// The routes for legal holds and for the export of selected messages. The state machine's tests cover what a hold keeps.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { readZip } from "../../../../support/exports/archive.mjs";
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

test("a hold on a person keeps an erased account's deleted room for the owner's export", async () => {
  const ann = await team.signUp();
  const { admin, room } = await adminWithRoom(ann);
  const other = await admin.create(team.newName("room"));
  const file = (await ann.ok("PUT", "/files/plan%20%231.txt", Buffer.from("the plan"))).file.id;
  const { seq } = await ann.request({ t: "send", room: room.id, body: "=1+1 <b>first</b>", files: [file] });
  await ann.request({ t: "edit", room: room.id, seq, body: "second" });
  const exportPath = `/export/messages?people=${ann.id}&rooms=${room.id}`;
  const exported = async () => readZip((await owner.send("GET", exportPath)).bytes);
  await expectStatus(owner, 204, `PUT /legal-holds/people/${ann.id}`, { hold: true });
  assert.deepEqual(column((await owner.ok("GET", "/legal-holds/people")).people, "name"), [ann.name]);
  for (const list of ["people", "rooms"]) {
    await expectStatus(admin, 403, `GET /legal-holds/${list}`);
    await expectStatus(admin, 403, `PUT /legal-holds/${list}/1`, { hold: true });
    await expectStatus(owner, 404, `PUT /legal-holds/${list}/0`, { hold: false });
    await expectStatus(owner, 400, `GET /legal-holds/${list}?limit=201`);
  }

  await expectStatus(admin, 403, `GET ${exportPath}`);
  await expectStatus(admin, 403, `POST /people/${admin.id}/erase`, { rooms: true });
  await expectStatus(owner, 204, `POST /people/${admin.id}/erase`, { rooms: true });
  await soon(async () => assert.deepEqual(await roomsOf(`q=${other.name}`), []));
  await soon(() => expectStatus(ann, 404, `GET /rooms/${room.id}/events`));
  await expectStatus(ann, 404, `GET /files/${file}`);

  const zip = await soon(async () => {
    const found = await exported();
    assert.match(String(found.get("messages.csv")), /"deleted"/);
    return found;
  });
  const path = `files/${file}/plan #1.txt`;
  const rows = String(zip.get("messages.csv")).split("\r\n");
  assert.match(rows[1], new RegExp(`"","","room_deleted",[^,]*,"${owner.id}","${owner.name}"`));
  assert.ok(rows[2].endsWith(`"${ann.name}","true","'=1+1 <b>first</b>","","${path}"`), rows[2]);
  assert.match(rows[3], /"edited",.*"true","second"/);
  assert.equal(String(zip.get(path)), "the plan");
  assert.match(
    String(zip.get(`rooms/${room.id}-1.html`)),
    /deleted the room.*&lt;b&gt;first.*plan%20%231%2Etxt.*second/s,
  );
  const sha256 = (name) => createHash("sha256").update(zip.get(name)).digest("hex");
  const { files } = JSON.parse(zip.get("manifest.json"));
  assert.deepEqual(column(files, "sha256"), column(files, "path").map(sha256));
  assert.equal(files.length, zip.size - 1);
  assertFields(await team.lastAudit("exported_selection"), { detail: sha256("manifest.json") });
  const detail = `people=${ann.id} rooms=${room.id} time_zone=UTC`;
  assertFields(await team.lastAudit("messages_selected"), { detail });

  await expectStatus(owner, 204, `PUT /legal-holds/people/${ann.id}`, { hold: false });
  await soon(async () =>
    assert.deepEqual([...(await exported()).keys()], ["index.html", "messages.csv", "manifest.json"]),
  );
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

test("an export counts its days in the chosen time zone, and rejects a wrong selection", async () => {
  const ann = await team.signUp();
  const { id } = await ann.create(team.newName("room"));
  const { ts } = await ann.request({ t: "send", room: id, body: "today" });
  // These zones are 26 hours apart, so they never have the same date.
  const day = new Date(ts).toLocaleDateString("sv", { timeZone: "Pacific/Kiritimati" });
  for (const [zone, isFound] of [
    ["Pacific/Kiritimati", true],
    ["Etc/GMT+12", false],
  ]) {
    const query = new URLSearchParams({ rooms: id, from: day, to: day, time_zone: zone });
    const zip = await readZip((await owner.send("GET", `/export/messages?${query}`)).bytes);
    assert.equal(zip.get("messages.csv").includes("today"), isFound, zone);
  }
  const tooMany = `rooms=${Array.from({ length: 101 }, (_, n) => n)}`;
  for (const query of [
    "people=Ann",
    "people=999999",
    "rooms=999999",
    "from=1.3.2026",
    "time_zone=Mars",
    tooMany,
  ])
    await expectStatus(owner, 400, `GET /export/messages?${query}&probe=true`);
  await expectStatus(owner, 400, "GET /export/messages?from=2026-03-02&to=2026-03-01");
  await expectStatus(owner, 204, "GET /export/messages?from=0000-01-01&to=9999-12-31&probe=true");
});
