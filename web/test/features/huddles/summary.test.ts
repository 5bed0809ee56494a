// What the huddle panel says about a call.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { CallParticipant } from "../../../src/features/huddles/call/state.ts";
import { changesOf, summaryOf } from "../../../src/features/huddles/panel/summary.ts";

const NAMES = ["Ann", "Ben", "Cleo"];
const TEXT = {
  joined: (names: string) => `+${names}`,
  left: (names: string) => `-${names}`,
  sharing: (name: string) => `screen of ${name}`,
} as Parameters<typeof changesOf>[2];

function person(id: number, connection: CallParticipant["connection"] = "connected", screen?: MediaStream) {
  return { id, name: NAMES[id] ?? "", connection, screen };
}

test("says connected only while someone can hear the user", () => {
  for (const [kind, connections, expected] of [
    ["connecting", [], "connecting"],
    ["connected", [], "waiting"],
    ["connected", ["connecting"], "connecting"],
    ["connected", ["reconnecting", "failed"], "reconnecting"],
    ["connected", ["failed"], "failed"],
    ["connected", ["failed", "connected"], "connected"],
    ["servers_unreachable", ["connected"], "serversUnreachable"],
    ["servers_unreachable", ["reconnecting"], "serversUnreachableAlone"],
    ["servers_unreachable", [], "serversUnreachableAlone"],
  ] as const) {
    const others = connections.map((connection, id) => person(id, connection));
    assert.equal(summaryOf({ kind }, others), expected, `${kind} with ${connections}`);
  }
});

test("announces who joins, leaves and starts to share, each once", () => {
  const sharing = person(0, "connected", {} as MediaStream);
  assert.deepEqual(changesOf([person(0)], [person(1), person(2)], TEXT), ["+Ben and Cleo", "-Ann"]);
  assert.deepEqual(changesOf([person(0)], [sharing], TEXT), ["screen of Ann"]);
  assert.deepEqual(changesOf([sharing], [sharing], TEXT), []);
  assert.deepEqual(changesOf([person(0)], [person(0, "reconnecting")], TEXT), []);
});
