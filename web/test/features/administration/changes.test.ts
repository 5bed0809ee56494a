// Whom a change of accounts concerns, which rooms it orphans, and when a guest's last day ends.

import assert from "node:assert/strict";
import { test } from "node:test";

import { isChangedBy, orphanedRooms } from "../../../src/features/administration/changes.ts";
import { dayValue, endOfDay } from "../../../src/features/administration/end-date.ts";
import type { PersonEntry, RoomTableRow } from "../../../src/generated/api.ts";

test("a room is orphaned only if all of its managers leave", () => {
  const rows = [[1], [1, 2], [2, 3], []].map(
    (ids, id): RoomTableRow => ({
      room: { id, name: "", kind: "public", head: 0, members: 3, joined: false },
      created_ms: 0,
      managers: ids.map((one) => ({ id: one, name: "" })),
    }),
  );
  const orphaned = (...ids: number[]) => orphanedRooms(rows, new Set(ids)).map(({ room }) => room.id);
  assert.deepEqual([orphaned(1), orphaned(2), orphaned(1, 2)], [[0], [], [0, 1]]);
});

test("a change leaves out erased accounts, the role of bots, and people who have it already", () => {
  const member: PersonEntry = { id: 1, name: "Ann", role: "member", active: true, colour: 0 };
  const people: PersonEntry[] = [
    member,
    { ...member, role: "guest", active: false },
    { ...member, role: "bot" },
    { ...member, active: false, erased: true },
  ];
  const changed = (change: Parameters<typeof isChangedBy>[0]) =>
    people.map((one) => isChangedBy(change, one));
  assert.deepEqual(changed({ role: "guest" }), [true, false, false, false]);
  assert.deepEqual(changed({ active: false }), [true, false, true, false]);
  assert.deepEqual(changed({ active: true }), [false, true, false, false]);
});

test("an end date is the end of the local day, also when the clocks change", () => {
  for (const [zone, day, end] of [
    ["Europe/Berlin", "2027-03-28", "2027-03-28T21:59:59.999Z"],
    ["America/Los_Angeles", "2027-11-07", "2027-11-08T07:59:59.999Z"],
    ["Pacific/Auckland", "2027-12-31", "2027-12-31T10:59:59.999Z"],
  ] as const) {
    Object.assign(process.env, { TZ: zone });
    assert.deepEqual([new Date(endOfDay(day)).toISOString(), dayValue(endOfDay(day))], [end, day]);
  }
});
