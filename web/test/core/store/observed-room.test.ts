// A reader of a room follows the changes of what it has read, and no others.

import assert from "node:assert/strict";
import test from "node:test";

import { effect } from "@preact/signals";

import { ObservedRoom } from "../../../src/core/store/observed-room.ts";
import type { RoomEvent } from "../../../src/core/protocol/event.ts";
import { RoomSync } from "../../../src/core/sync/room-sync.ts";
import { FakeClock } from "../../fakes/clock.ts";

const JOINED = { id: 1, name: "lab", head: 0, members: 2, kind: "public" } as const;

/** `source` is the engine's room, and `room` what a view gets. */
function observedRoom() {
  const source = new RoomSync(JOINED, {
    clock: new FakeClock(),
    random: () => 0.5,
    page: () => Promise.reject(new Error("offline")),
    added: () => {},
    changed: () => observed.changed(),
    repaired: () => {},
  });
  const observed = new ObservedRoom(source);
  return { source, room: observed.room };
}

/** The results of `read`, one for each time that a component with it would be rendered. */
function renders<Value>(read: () => Value): Value[] {
  const results: Value[] = [];
  effect(() => void results.push(read()));
  return results;
}

function topicEvent(seq: number, topic: string): RoomEvent {
  return { kind: "topic", topic, seq, slot: seq, ts: 0, author: { id: 7, name: "Ada" } };
}

test("notifies the reader of each property that changes", () => {
  const { source, room } = observedRoom();
  const keys = [
    "name",
    "topic",
    "members",
    "archived",
    "kind",
    "head",
    "level",
    "favourite",
    "muted_until_ms",
  ] as const;
  const seen = keys.map((key) => renders(() => room[key]));
  const before = keys.map((key) => source[key]);
  const details = { name: "ops", topic: "on call", members: 3, archived: true, head: 4 };
  source.update({ ...JOINED, ...details, kind: "private", level: "all", favourite: true, muted_until_ms: 9 });
  assert.deepEqual(
    seen,
    keys.map((key, index) => [before[index], source[key]]),
  );
});

test("notifies the readers of the log and of the gaps being loaded, which change in place", async () => {
  const { source, room } = observedRoom();
  const last = renders(() => room.log.last);
  source.event(topicEvent(1, "tea"));
  source.gap(5);
  assert.deepEqual(last, [0, 1, 5]);
  const filling = renders(() => room.filling.size);
  await assert.rejects(room.fillGap(3, "before"), /offline/);
  assert.deepEqual(filling, [0, 1, 0]);
});

test("notifies the caller of a method, whose own reads bypass the proxy", () => {
  const { source, room } = observedRoom();
  const addition = { hasTopic: () => source.topic !== "" };
  Object.assign(source, addition);
  const seen = renders(() => (room as RoomSync & typeof addition).hasTopic());
  source.event(topicEvent(1, "tea"));
  assert.deepEqual(seen, [false, true]);
});

test("leaves the readers of other properties and of other rooms alone", () => {
  const { source, room } = observedRoom();
  const other = observedRoom().room;
  const names = renders(() => `${room.id} ${room.kind} ${room.people.length} ${room.name}`);
  const others = renders(() => other.log.last);
  source.event(topicEvent(1, "tea"));
  assert.equal(room.topic, "tea");
  assert.deepEqual([names, others], [["1 public 0 lab"], [0]]);
});

test("passes on what a view writes", () => {
  const { source, room } = observedRoom();
  room.is_scrolled_up = true;
  assert.equal(source.is_scrolled_up, true);
});

test("follows the managers, who lose the role when they leave", () => {
  const { source, room } = observedRoom();
  const seen = renders(() => room.managers);
  const by = (seq: number, id: number) => ({ seq, slot: seq, ts: 0, author: { id, name: "Ada" } });
  source.event({ ...by(1, 7), kind: "managers", managers: [7, 8], user: 8 });
  source.event({ ...by(2, 9), kind: "left" });
  source.event({ ...by(3, 7), kind: "left" });
  assert.deepEqual(seen, [[], [7, 8], [8]]);
});
