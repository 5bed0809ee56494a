// The frame `changed`, by which the web app learns of changes to people, groups and settings.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, expectStatus } from "../../src/checks.mjs";
import { changeAccount, connect } from "../../src/steps.mjs";
import { GENERAL } from "../../src/team.mjs";
import { restoreTeamAfter, team } from "./team.mjs";

/** Removes frames from the socket up to the first that matches, and returns the `changed` frames among them. */
async function changesUntil(socket, isLast) {
  assert.ok(await socket.find(isLast), "the socket has closed");
  return socket.frames
    .splice(0, socket.frames.findIndex(isLast) + 1)
    .filter((frame) => frame.t === "changed");
}

const reloads = (kind) => (frame) => frame.reload?.includes(kind);

/** The newest entry of this person in the frames. */
const entry = (frames, user) =>
  frames.flatMap(({ people = [] }) => people).findLast(({ id }) => id === user.id);

test("reports changes to those who ask and may know", async (t) => {
  await restoreTeamAfter(t);
  const { owner } = team;
  const [ann, hidden, visitor] = [await team.signUp(), await team.signUp(), await team.signUp()];
  await hidden.request({ t: "leave", room: GENERAL.id });
  const open = async (user, changes) => {
    const socket = await connect(t, user, { start: { changes } });
    await changesUntil(socket, (frame) => frame.t === "ready");
    return socket;
  };
  const [insider, demoted, released] = [
    await open(owner, true),
    await open(visitor, true),
    await open(owner, false),
  ];

  await changeAccount(team, visitor, { role: "guest" });
  await expectStatus(owner, 201, "POST /groups", { name: "design" });
  for (const socket of [insider, demoted])
    assert.equal(entry(await changesUntil(socket, reloads("groups")), visitor).role, "guest");

  const profile = { name: team.newName("Renamed"), title: "Cook" };
  await expectStatus(ann, 204, "PATCH /me", profile);
  await changeAccount(team, hidden, { active: false });
  const newcomer = await team.signUp();
  await expectStatus(owner, 204, "PATCH /team", { call_url: "https://meet.example.org" });
  for (const socket of [insider, demoted]) {
    const frames = await changesUntil(socket, reloads("settings"));
    assertFields(entry(frames, ann), profile);
    assert.ok(entry(frames, newcomer), JSON.stringify(frames));
    if (socket === insider) assert.equal(entry(frames, hidden).active, false);
    else assert.equal(entry(frames, hidden), undefined);
    assert.deepEqual(frames.filter(reloads("people")), []);
  }

  const last = team.newName("last");
  await owner.post(GENERAL, last);
  assert.deepEqual(await changesUntil(released, (frame) => frame.ev?.body === last), []);
});

test("sends a reconnecting client only what it has missed and may see", async (t) => {
  const { owner } = team;
  const missed = async (user, changes_since) => {
    const socket = await connect(t, user, { start: { changes: true, changes_since } });
    return (await changesUntil(socket, (frame) => frame.t === "changed"))[0];
  };
  const [guest, hidden] = [await team.signUp(), await team.signUp()];
  await hidden.request({ t: "leave", room: GENERAL.id });
  await changeAccount(team, guest, { role: "guest" });
  const first = await missed(owner, 0);
  assert.deepEqual(first.reload, ["people", "groups", "emoji", "settings"]);
  await expectStatus(hidden, 204, "PATCH /me", { title: "Cook" });
  for (const [user, title] of [
    [owner, "Cook"],
    [guest, undefined],
  ]) {
    const frame = await missed(user, first.slot);
    assert.deepEqual([frame.people?.[0]?.title, frame.reload], [title, undefined]);
    assert.equal((await missed(user, frame.slot)).people, undefined);
  }
});

test("lists a room as unchanged until it or the user has an event", async () => {
  const [ann, other] = [await team.signUp(), await team.signUp()];
  /** The `ready` frame of a reconnect after the `ready` frame `before`. */
  const reconnect = async (before, lazy) => {
    const rooms = Object.fromEntries(before.rooms.map(({ id, head }) => [id, head]));
    const socket = await ann.connect({ start: { useq: before.useq, rooms, lazy } });
    assert.ok(await socket.find((frame) => frame.t === "live" && frame.room === GENERAL.id));
    await socket.close();
    return socket.frames.find((frame) => frame.t === "ready");
  };
  for (const [user, change, field] of [
    [other, { t: "leave" }, "members"],
    [ann, { t: "wish", level: "all", favourite: true }, "favourite"],
  ]) {
    const first = await reconnect({ useq: 0, rooms: [] }, true);
    const second = await reconnect(first, true);
    assert.deepEqual(second.unchanged, [GENERAL.id]);
    assert.notEqual(second.rooms[0]?.id, GENERAL.id);
    assert.equal((await reconnect(first, false)).rooms[0].id, GENERAL.id);
    await user.request({ ...change, room: GENERAL.id });
    const third = await reconnect(first, true);
    assert.equal(third.unchanged, undefined);
    assert.notEqual(third.rooms[0][field], first.rooms[0][field]);
  }
});
