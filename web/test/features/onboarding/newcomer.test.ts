import assert from "node:assert/strict";
import { test } from "node:test";

import type { RoomEvent } from "../../../src/core/protocol/event.ts";
import { hasJustJoined, NEW_FOR_MS, suggestedRooms } from "../../../src/features/onboarding/newcomer.ts";
import type { RoomSummary } from "../../../src/generated/api.ts";

const ME = 7;
const event = (kind: RoomEvent["kind"], id = ME) => ({ kind, ts: 0, author: { id } }) as RoomEvent;

test("a user is new for a day after joining, whatever others do", () => {
  const events = [event("message", 1), event("joined"), event("joined", 8)];
  assert.equal(hasJustJoined(events, ME, NEW_FOR_MS - 1), true);
  assert.equal(hasJustJoined(events, ME, NEW_FOR_MS), false);
});

test("a user who has written, returned or joined before the loaded history is not new", () => {
  for (const kinds of [["joined", "message"], ["left", "joined"], ["message"], []] as const)
    assert.equal(
      hasJustJoined(
        kinds.map((kind) => event(kind)),
        ME,
        1,
      ),
      false,
      kinds.join(),
    );
});

test("suggests the largest rooms that can be joined, the busier one first", () => {
  const room = (name: string, members: number, rest: Partial<RoomSummary> = {}): RoomSummary => {
    return { id: 1, name, members, head: 1, joined: false, kind: "public", ...rest };
  };
  const unsuitable = [
    room("joined", 90, { joined: true }),
    room("archived", 90, { archived: true }),
    room("private", 90, { kind: "private" }),
    room("deserted", 0),
  ];
  const rooms = [room("small", 1), room("quiet", 5), room("busy", 5, { head: 50 }), room("large", 9)];
  assert.deepEqual(suggestedRooms(unsuitable), []);
  assert.deepEqual(
    suggestedRooms(rooms).map(({ name }) => name),
    ["large", "busy", "quiet"],
  );
});
