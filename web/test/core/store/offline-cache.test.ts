import assert from "node:assert/strict";
import { test } from "node:test";

import { ME } from "../../fakes/device.ts";
import { fakeLocalStorage } from "../../fakes/local-storage.ts";

Object.assign(globalThis, { localStorage: fakeLocalStorage(), location: new URL("http://localhost/") });
// It reads `location` when it is loaded.
const { CACHED_ROOMS_MAX, cacheActivity, cachedActivity, cachedRooms, cacheRooms } = await import(
  "../../../src/core/store/offline-cache.ts"
);

test("of many rooms, keeps the favourites and the most recently active ones", () => {
  const count = 3 * CACHED_ROOMS_MAX;
  const common = {
    members: 2,
    is_system: false,
    kind: "direct",
    topic: "",
    archived: false,
    people: [],
  } as const;
  const rooms = Array.from({ length: count }, (_, index) => index + 1).map((id) => ({
    ...common,
    id,
    name: `room-${id}`,
    favourite: id === 1,
    hidden: id === count,
  }));
  const latest = new Map(rooms.map(({ id }) => [id, id]));
  cacheRooms(ME, rooms, latest);
  cacheActivity(ME, latest);
  const cached = cachedRooms(ME);
  assert.deepEqual([cached.length, cachedActivity(ME).size], [CACHED_ROOMS_MAX, CACHED_ROOMS_MAX]);
  assert.deepEqual(
    cached.slice(0, 3).map(({ id, hidden }) => [id, hidden]),
    [
      [1, undefined],
      [count, true],
      [count - 1, undefined],
    ],
  );
});

test("keeps the managers of a room, who may post in an announcement room", () => {
  const room = { id: 1, name: "news", members: 2, is_system: false, kind: "public", topic: "" } as const;
  const own = { archived: false, people: [], favourite: false, hidden: false };
  cacheRooms(ME, [{ ...room, ...own, managers: [ME.id] }], new Map());
  assert.deepEqual(cachedRooms(ME)[0]?.managers, [ME.id]);
});
