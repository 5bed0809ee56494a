import assert from "node:assert/strict";
import { test } from "node:test";

import { destinationOf, ownName } from "../../../src/features/sidebar/placement.ts";

const sections = [{ name: "rooms", rooms: [2] }];
const loose = { id: 1, kind: "public", favourite: false } as const;
const placed = { ...loose, id: 2 };

test("a room that is dropped where it is does not move", () => {
  assert.equal(destinationOf(loose, "rooms", sections), undefined);
  assert.equal(destinationOf(loose, "direct", sections), undefined);
  assert.equal(destinationOf(placed, "own.rooms", sections), undefined);
  assert.equal(destinationOf({ ...placed, favourite: true }, "favourites", sections), undefined);
});

test("both built-in lists return a room to the list for its kind", () => {
  assert.equal(destinationOf(placed, "direct", sections), "rooms");
  assert.equal(destinationOf({ ...placed, kind: "direct" }, "rooms", sections), "direct");
});

test("a favourite can return to the section that it came from", () => {
  assert.equal(destinationOf({ ...placed, favourite: true }, "own.rooms", sections), "own.rooms");
});

test("a section's name cannot be mistaken for a built-in section", () => {
  assert.equal(ownName("rooms"), undefined);
  assert.equal(ownName("own.rooms"), "rooms");
  assert.equal(ownName("own.own.a"), "own.a");
});
