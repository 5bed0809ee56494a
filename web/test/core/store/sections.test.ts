// Which rooms the sidebar shows, and which are folded.

import assert from "node:assert/strict";
import test from "node:test";

import {
  FOLDED_FROM,
  foldQuiet,
  QUIET_AFTER_MS,
  READ_ROOMS_MAX,
  type SectionRoom,
} from "../../../src/core/store/sections.ts";

const NOW = 1_700_000_000_000;

interface Room extends SectionRoom {
  name: string;
}

function room(name: string, about: Partial<SectionRoom> = {}): Room {
  return { name, is_unread: false, needs_attention: false, latest_ms: NOW, ...about };
}

const many = (count: number, about: (index: number) => Partial<SectionRoom> = () => ({})) =>
  Array.from({ length: count }, (_, index) => room(`r${index}`, about(index)));
const names = (rooms: readonly Room[]) => rooms.map(({ name }) => name);
const quiet = { latest_ms: NOW - QUIET_AFTER_MS - 1 };

test("folds read rooms without news for two weeks, and keeps the order", () => {
  const rooms = [
    room("a", quiet),
    room("b"),
    room("c", { ...quiet, is_unread: true }),
    room("d", { ...quiet, needs_attention: true }),
    room("e", { latest_ms: undefined }),
    ...many(FOLDED_FROM),
  ];
  const section = foldQuiet(rooms, NOW);
  assert.deepEqual(names(section.quiet), ["a"]);
  assert.deepEqual(names(section.shown), names(rooms.slice(1)));
});

test("shows a short section as a whole", () => {
  const rooms = many(FOLDED_FROM, () => quiet);
  assert.deepEqual(foldQuiet(rooms, NOW), { shown: rooms, quiet: [] });
});

test("of thousands of rooms shows those with the latest news, and all unread ones", () => {
  const rooms = many(5_000, (index) => ({ latest_ms: NOW - 5_000 + index, is_unread: index < 3 }));
  const { shown, quiet: folded } = foldQuiet(rooms, NOW);
  assert.deepEqual(names(shown.slice(0, 3)), ["r0", "r1", "r2"]);
  assert.equal(shown.length, 3 + READ_ROOMS_MAX);
  assert.equal(shown.at(-1)?.name, "r4999");
  assert.equal(shown.length + folded.length, rooms.length);
});
