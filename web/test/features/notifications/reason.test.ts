// Which messages notify: the rows of the table in the manual.

import assert from "node:assert/strict";
import test from "node:test";

import type { NotificationPreferences } from "../../../src/generated/api.ts";
import { isQuiet, notifies, type Room, ringingCall } from "../../../src/features/notifications/reason.ts";
import type { MessageEvent } from "../../../src/core/protocol/event.ts";

const ME = 1;
const NOON = new Date(2026, 11, 20, 12);
const NONE: NotificationPreferences = {
  paused_until_ms: 0,
  quiet_from: 0,
  quiet_until: 0,
  time_zone: "",
  keywords: [],
  hide_text: false,
};

function room(changed: Partial<Room> = {}): Room {
  return { kind: "public", level: "mentions", muted_until_ms: 0, is_system: false, ...changed };
}

function message(changed: Partial<MessageEvent> = {}): MessageEvent {
  const author = { id: 2, name: "Ann" };
  return { seq: 5, slot: 5, ts: 0, author, kind: "message", msg_no: 1, cid: "", body: "hi", ...changed };
}

test("notifies of what concerns the user", () => {
  const check = (where: Room, event: MessageEvent, preferences = NONE) =>
    notifies(where, event, ME, preferences, NOON);
  assert.equal(check(room(), message()), false);
  assert.equal(check(room({ kind: "direct" }), message()), true);
  assert.equal(check(room({ level: "all" }), message()), true);
  assert.equal(check(room(), message({ mentions: [ME] })), true);
  assert.equal(check(room(), message({ mentions: [0] })), true);
  assert.equal(check(room({ level: "nothing" }), message({ mentions: [ME] })), false);
  const muted_until_ms = NOON.getTime() + 1;
  assert.equal(check(room({ muted_until_ms, level: "all" }), message()), false);
  assert.equal(check(room({ kind: "direct" }), message({ author: { id: ME, name: "Me" } })), false);
  const keywords = ["Zürich", "db down"];
  assert.equal(check(room(), message({ body: "the DB, down again" }), { ...NONE, keywords }), true);
  assert.equal(check(room(), message({ body: "zurichsee" }), { ...NONE, keywords }), false);
});

test("notifies of a reply by who follows its thread", () => {
  const check = (where: Room, changed: Partial<MessageEvent>, preferences = NONE) =>
    notifies(where, message({ reply_to: 2, ...changed }), ME, preferences, NOON);
  const thread_only = true;
  assert.equal(check(room(), { thread_only, following: true }), true);
  assert.equal(check(room(), { thread_only, mentions: [ME] }), true);
  assert.equal(check(room(), { thread_only, body: "db down" }, { ...NONE, keywords: ["db"] }), true);
  assert.equal(check(room({ level: "nothing" }), { thread_only, following: true }), false);
  assert.equal(
    check(room(), { thread_only, following: true }, { ...NONE, paused_until_ms: Infinity }),
    false,
  );
  // The user does not follow this thread.
  for (const where of [room(), room({ level: "all" }), room({ kind: "direct" })])
    assert.equal(check(where, { thread_only }), false);
  assert.equal(check(room(), { also_in_room: true }), false);
  assert.equal(check(room(), { also_in_room: true, following: true }), true);
  assert.equal(check(room({ level: "all" }), { also_in_room: true }), true);
});

test("is quiet at night and during a pause", () => {
  const night = { ...NONE, quiet_from: 22 * 60, quiet_until: 7 * 60 };
  assert.equal(isQuiet(night, NOON), false);
  assert.equal(isQuiet(night, new Date(2026, 11, 20, 23)), true);
  assert.equal(isQuiet(night, new Date(2026, 11, 20, 6, 59)), true);
  assert.equal(isQuiet({ ...NONE, paused_until_ms: NOON.getTime() + 1 }, NOON), true);
});

test("rings only for a recent call link in a direct message", () => {
  const address = "https://meet.example.org";
  const link = `${address}/abc`;
  const check = (kind: Room["kind"], changed: Partial<MessageEvent> = {}) =>
    ringingCall(room({ kind }), message({ body: link, ts: NOON.getTime(), ...changed }), address, NOON);
  assert.deepEqual(check("direct"), { link });
  assert.deepEqual(check("direct", { body: "🎧", huddle: {} }), {});
  assert.equal(check("direct", { body: "🎧", huddle: { ended_ms: 1 } }), undefined);
  assert.equal(check("private", { body: "🎧", huddle: {} }), undefined);
  assert.equal(check("direct", { body: "🎧" }), undefined);
  assert.equal(check("private"), undefined);
  assert.equal(check("direct", { ts: NOON.getTime() - 5 * 60_000 }), undefined);
  assert.equal(check("direct", { reply_to: 2 }), undefined);
  assert.equal(check("direct", { body: `Tomorrow at ${link}` }), undefined);
  assert.equal(check("direct", { body: "https://other.example/abc" }), undefined);
});
