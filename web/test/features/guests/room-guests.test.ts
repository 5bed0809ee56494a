import assert from "node:assert/strict";
import { test } from "node:test";

import { ObservedRoom } from "../../../src/core/store/observed-room.ts";
import { UserCache } from "../../../src/core/store/user-cache.ts";
import { RoomSync } from "../../../src/core/sync/room-sync.ts";
import { isActiveGuest, RoomGuests } from "../../../src/features/guests/room-guests.ts";
import type { PersonEntry } from "../../../src/generated/api.ts";
import { FakePeople, person } from "../../fakes/people.ts";

/** The room has the members 1 to 3, and those in `inRoom`. */
async function setUp(teamSize: number, guestIds: number[], inRoom: number[] = [], isOnline = true) {
  const server = new FakePeople(teamSize);
  server.people = server.people.map((one) => (guestIds.includes(one.id) ? { ...one, role: "guest" } : one));
  const userCache = new UserCache(server);
  const members = new Set([1, 2, 3, ...inRoom]);
  const source = new RoomSync(
    { id: 1, name: "room", kind: "private", head: 0, members: 300 },
    {
      ...server,
      page: () => new Promise(() => {}),
      added: () => {},
      changed: () => observed.changed(),
      repaired: () => {},
    },
  );
  const observed: ObservedRoom = new ObservedRoom(source);
  let requests = 0;
  const fetch = async () => {
    requests += 1;
    return server.people.filter((one) => members.has(one.id) && isActiveGuest(one)).map(({ id }) => id);
  };
  const guests = new RoomGuests({ ...server, room: observed.room, userCache, fetch });
  const stop = guests.follow();
  if (isOnline) await userCache.load();
  else userCache.restore(server.people);
  await server.clock.advance(1);
  return {
    source,
    members,
    userCache,
    stop,
    move(kind: "added" | "joined" | "left", id: number) {
      members[kind === "left" ? "delete" : "add"](id);
      source.event({ kind, seq: source.head + 1, slot: 1, ts: 0, author: { id, name: "" }, by: 1 });
    },
    change(id: number, fields: Partial<PersonEntry>) {
      const changed = { ...(server.people[id - 1] ?? person(id, "New")), ...fields };
      server.people[id - 1] = changed;
      userCache.changed({ people: [changed] });
    },
    async after(ms = 60_000) {
      await server.clock.advance(ms);
      return { ids: guests.ids, requests };
    },
  };
}

test("a small team without guests sends no request, not even when the first guest signs up", async () => {
  const { move, change, after } = await setUp(10, []);
  move("added", 4);
  assert.deepEqual(await after(), { ids: [], requests: 0 });
  move("added", 11);
  change(11, { role: "guest" });
  change(12, { role: "guest" });
  assert.deepEqual(await after(), { ids: [11], requests: 0 });
});

test("follows guests who join, leave, are deactivated or become members without a request", async () => {
  const { move, change, after } = await setUp(10, [2, 3, 5, 6]);
  assert.deepEqual(await after(0), { ids: [2, 3], requests: 1 });
  move("added", 5);
  move("added", 7);
  assert.deepEqual(await after(0), { ids: [2, 3, 5], requests: 1 });
  move("left", 2);
  change(3, { active: false });
  change(5, { role: "member" });
  assert.deepEqual(await after(), { ids: [], requests: 1 });
});

test("asks again when someone becomes a guest, and after a gap", async () => {
  const { source, members, change, after } = await setUp(10, [3]);
  change(2, { role: "guest" });
  change(9, { role: "guest" });
  assert.deepEqual(await after(), { ids: [2, 3], requests: 2 });
  members.delete(3);
  source.gap(50);
  assert.deepEqual(await after(), { ids: [2], requests: 3 });
});

test("in a large team, a join takes no request, and unknown people who are added share a delayed one", async () => {
  const { move, stop, after } = await setUp(1_000, [500, 610], [500]);
  move("joined", 599);
  assert.deepEqual(await after(), { ids: [500], requests: 1 });
  for (let id = 600; id < 620; id++) {
    move("added", id);
    assert.equal((await after(500)).requests, 1);
  }
  assert.deepEqual(await after(), { ids: [500, 610], requests: 2 });
  move("added", 700);
  stop();
  assert.equal((await after()).requests, 2);
});

test("until the server answers, counts the guests in the loaded events who have not left", async () => {
  const { source, userCache, move, after } = await setUp(10, [2, 3, 5, 6], [], false);
  source.event({
    kind: "message",
    seq: 1,
    slot: 1,
    ts: 0,
    author: { id: 2, name: "" },
    body: "Hello",
    cid: "a",
    msg_no: 1,
  });
  for (const id of [4, 5, 6]) move("added", id);
  move("left", 6);
  assert.deepEqual(await after(), { ids: [2, 5], requests: 0 });
  await userCache.load();
  assert.deepEqual(await after(), { ids: [2, 3, 5], requests: 1 });
});
