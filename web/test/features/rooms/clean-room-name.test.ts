import assert from "node:assert/strict";
import test from "node:test";

import { cleanRoomName } from "../../../src/features/rooms/clean-room-name.ts";

/** As a user types it: each letter is cleaned before the next one. */
const typed = (text: string) => [...text].reduce((name, letter) => cleanRoomName(name + letter), "");

test("keeps what a room name can have, typed or pasted", () => {
  for (const [text, name] of [
    ["Q4 plans & ideas", "Q4-plans-ideas"],
    ["release-2-4", "release-2-4"],
    ["#design", "design"],
    [" a  b ", "a-b-"],
    ["v1.2", "v12"],
    ["हिन्दी", "हिन्दी"],
    ["ห้องประชุม", "ห้องประชุม"],
    ["Gro\u0308ße", "Größe"],
    ["🎉 party", "party"],
  ] as const) {
    assert.equal(cleanRoomName(text), name);
    assert.equal(typed(text), name);
  }
});
