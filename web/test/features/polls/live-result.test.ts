// A poll's card misses no vote, and causes few requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { fakePoll } from "./fake-poll.ts";

const HOUR_MS = 3_600_000;

test("reads only while a card is shown, and once for all cards", async () => {
  const { clock, live, reads, show } = fakePoll();
  live.changed(8);
  await clock.advance(HOUR_MS);
  assert.equal(reads.length, 0);
  const hideOther = live.watch();
  (await show())();
  hideOther();
  await show();
  await clock.advance(HOUR_MS);
  assert.equal(reads.length, 1);
});

test("reads one result at a time, and again for an event that the result lacks", async () => {
  const { clock, live, reads, show } = fakePoll();
  await show();
  for (const seq of [11, 12, 13]) {
    live.changed(seq);
    await clock.advance(1);
  }
  assert.equal(reads.length, 2);
  await reads[1]?.answer({ head: 12 });
  await clock.advance(1_000);
  await reads[2]?.answer({ head: 14, voters: 4 });
  live.changed(14);
  await clock.advance(HOUR_MS);
  assert.deepEqual([reads.length, live.result.value?.voters], [3, 4]);
});

test("reads a large poll once more after the time without events, with jitter", async () => {
  const { clock, live, reads, show } = fakePoll();
  const large = { refresh_ms: 10_000, head: 11 };
  await show();
  live.changed(11);
  await clock.advance(0);
  await reads[1]?.answer({ ...large, voters: 1_000 });
  await clock.advance(14_999);
  assert.equal(reads.length, 2);
  await clock.advance(1);
  await reads[2]?.answer({ ...large, voters: 1_200 });
  await clock.advance(HOUR_MS);
  assert.deepEqual([reads.length, live.result.value?.voters], [3, 1_200]);

  live.changed(12);
  await clock.advance(4_999);
  assert.equal(reads.length, 3, "the read after an event is spread too");
  await clock.advance(1);
  assert.equal(reads.length, 4);
});

test("spreads the reads of a large room, and a stream of events does not postpone them", async () => {
  const { clock, live, reads } = fakePoll({ spreadMs: 4_000, isNew: true });
  live.watch();
  for (let seq = 1; seq <= 4; seq++) {
    assert.equal(reads.length, 0);
    live.changed(seq);
    await clock.advance(500);
  }
  assert.equal(reads.length, 1);
});

test("reads again after a reconnect, also if the card was hidden meanwhile", async () => {
  const { clock, live, reads, show, connect } = fakePoll();
  const hide = await show();
  connect("waiting");
  live.changed(11);
  await clock.advance(HOUR_MS);
  assert.equal(reads.length, 1);
  connect("ready");
  await clock.advance(0);
  await reads[1]?.answer({ head: 11 });
  hide();
  connect("waiting");
  connect("ready");
  await show({ head: 11, voters: 2 });
  assert.deepEqual([reads.length, live.result.value?.voters], [3, 2]);
});

test("retries a transient error, and does not read a closed poll again", async () => {
  const { clock, live, reads } = fakePoll();
  live.watch();
  await clock.advance(0);
  await reads[0]?.fail(new RequestFailed("no_quorum", "", true));
  await clock.advance(1_000);
  await reads[1]?.answer({ closed_ms: 1, refresh_ms: 10_000 });
  live.invalidate();
  await clock.advance(HOUR_MS);
  assert.equal(reads.length, 2);
});

test("keeps the result of a vote when a slower read arrives, with or without an event", async () => {
  for (const head of [10, 11]) {
    const { clock, live, ballot, reads, writes, show } = fakePoll();
    await show();
    live.invalidate();
    await clock.advance(0);
    ballot.replace([1]);
    await writes[0]?.answer({ head, slot: 101, choices: [1] });
    await reads[1]?.answer({ head: 10, choices: [] });
    assert.deepEqual(ballot.choices, [1]);
  }
});
