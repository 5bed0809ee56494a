// The page requests the presence of the people that it shows, and reports when its user is away.

import assert from "node:assert/strict";
import test from "node:test";

import type { ClientFrame } from "../../../src/generated/api.ts";
import { AWAY_AFTER_MS } from "../../../src/core/sync/away.ts";
import {
  PresenceTracker,
  WATCH_DELAY_MS,
  WATCHED_MAX,
} from "../../../src/core/sync/presence.ts";
import { FakeClock } from "../../fakes/clock.ts";

function start() {
  const clock = new FakeClock();
  const sent: ClientFrame[] = [];
  const count = { changes: 0 };
  const presence = new PresenceTracker({
    clock,
    send: (frame) => sent.push(frame),
    changed: () => {
      count.changes += 1;
    },
  });
  return { clock, sent, count, presence };
}

test("watches each shown person once, and again after a reconnect", async () => {
  const { clock, sent, count, presence } = start();
  const unwatchBoth = presence.watch([7, 8]);
  const unwatchOne = presence.watch([8]);
  await clock.advance(WATCH_DELAY_MS);
  assert.deepEqual(sent, [{ t: "watch_changes", add: [7, 8], remove: [] }]);
  presence.received({ t: "presence", people: [{ id: 7, presence: "away" }] });
  assert.equal(presence.of(7), "away");
  assert.equal(presence.of(8), undefined);
  presence.disconnected();
  assert.equal(presence.of(7), undefined, "unknown without a connection");
  assert.equal(count.changes, 2);
  presence.connected();
  unwatchBoth();
  await clock.advance(WATCH_DELAY_MS);
  unwatchOne();
  await clock.advance(WATCH_DELAY_MS);
  assert.deepEqual(sent.slice(1), [
    { t: "watch_changes", add: [7, 8], remove: [] },
    { t: "watch_changes", add: [], remove: [7] },
    { t: "watch_changes", add: [], remove: [8] },
  ]);
});

test("sends only differences, and everyone again after a reconnect", async () => {
  const { clock, sent, presence } = start();
  presence.connected();
  const unwatch = presence.watch([7, 8]);
  await clock.advance(WATCH_DELAY_MS);
  presence.watch([8]);
  await clock.advance(WATCH_DELAY_MS);
  unwatch();
  presence.watch([9]);
  await clock.advance(WATCH_DELAY_MS);
  presence.connected();
  assert.deepEqual(sent, [
    { t: "watch_changes", add: [7, 8], remove: [] },
    { t: "watch_changes", add: [9], remove: [7] },
    { t: "watch_changes", add: [8, 9], remove: [] },
  ]);
});

test("watches at most as many people as the gateway allows", async () => {
  const { clock, sent, presence } = start();
  presence.watch(Array.from({ length: WATCHED_MAX + 1 }, (_, index) => index));
  await clock.advance(WATCH_DELAY_MS);
  const [watch] = sent;
  assert.ok(watch?.t === "watch_changes" && watch.add.length === WATCHED_MAX);
});

test("reports the user as away without input, and as active with the next input", async () => {
  const { clock, sent, presence } = start();
  await clock.advance(AWAY_AFTER_MS - 1);
  presence.userInput();
  await clock.advance(AWAY_AFTER_MS - 1);
  assert.deepEqual(sent, []);
  await clock.advance(1);
  assert.deepEqual(sent, [{ t: "away", away: true }]);
  presence.connected();
  assert.equal(sent.length, 2, "a new connection gets the state, too");
  presence.userInput();
  presence.userInput();
  assert.deepEqual(sent.slice(2), [{ t: "away", away: false }]);
  await clock.advance(AWAY_AFTER_MS);
  assert.deepEqual(sent.at(-1), { t: "away", away: true });
  presence.close();
});

test("stays away by choice, through input and a reconnect", async () => {
  const { clock, sent, presence } = start();
  presence.stayAway(true);
  await clock.advance(AWAY_AFTER_MS);
  presence.userInput();
  presence.connected();
  assert.deepEqual(sent, Array(3).fill({ t: "away", away: true }));
  presence.stayAway(false);
  assert.deepEqual(sent.at(-1), { t: "away", away: false });
});
