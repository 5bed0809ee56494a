// Messages for one user are replaced and removed by their id, and never pile up.

import assert from "node:assert/strict";
import test, { beforeEach } from "node:test";

import type { Ephemeral } from "../../../src/generated/api.ts";
import { NOTES_MAX, private_notes, showEphemeral } from "../../../src/core/store/private-notes.ts";

function ephemeral(id: string, body: string, fields: Partial<Ephemeral> = {}): Ephemeral {
  return { id, room: 1, author: { id: 7, name: "Deploy" }, body, ...fields };
}

const bodies = () => private_notes.value.map(({ body }) => body);

beforeEach(() => {
  private_notes.value = [];
});

test("a replacement keeps the position, and nothing of the old controls", () => {
  showEphemeral(ephemeral("a", "first", { blocks: [{ type: "divider" }], proof: "p" }));
  showEphemeral(ephemeral("b", "second"));
  showEphemeral(ephemeral("a", "changed"));
  assert.deepEqual(bodies(), ["changed", "second"]);
  const [note] = private_notes.value;
  assert.deepEqual([note?.name, note?.blocks, note?.proof], ["Deploy", undefined, undefined]);
});

test("the answer to a command stays in its thread, which the gateway does not know", () => {
  showEphemeral(ephemeral("a", "first"), { thread: 5 });
  showEphemeral(ephemeral("a", "changed"));
  showEphemeral(ephemeral("b", "reply", { reply_to: 9 }));
  assert.deepEqual(
    private_notes.value.map(({ thread }) => thread),
    [5, 9],
  );
});

test("an empty body removes its message, and adds none", () => {
  showEphemeral(ephemeral("a", "first"));
  showEphemeral(ephemeral("b", "second"));
  showEphemeral(ephemeral("a", ""));
  showEphemeral(ephemeral("unknown", ""));
  assert.deepEqual(bodies(), ["second"]);
});

test("a flood leaves the latest ones", () => {
  const sent = Array.from({ length: 3 * NOTES_MAX }, (_, index) => `note ${index}`);
  for (const body of sent) showEphemeral(ephemeral(body, body));
  assert.deepEqual(bodies(), sent.slice(-NOTES_MAX));
});
