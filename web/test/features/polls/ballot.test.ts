// The user's last click becomes their vote, through lost responses and outages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { fakePoll } from "./fake-poll.ts";

const LOST = new RequestFailed("internal", "timeout", true);

test("retries a vote with its cid before it sends the last click", async () => {
  const { clock, ballot, writes, show } = fakePoll();
  await show();
  for (const choice of [0, 1, 2]) ballot.replace([choice]);
  await writes[0]?.fail(LOST);
  assert.deepEqual([ballot.choices, ballot.isRetrying.value], [[2], true]);
  await clock.advance(1_000);
  await writes[1]?.answer({ choices: [0] });
  assert.deepEqual(ballot.choices, [2]);
  await writes[2]?.answer({ choices: [2] });
  assert.deepEqual(
    writes.map(({ cid, choices }) => `${cid}: ${choices}`),
    ["cid-1: 0", "cid-1: 0", "cid-2: 2"],
  );
  assert.deepEqual([ballot.choices, ballot.pending.value, ballot.isRetrying.value], [[2], undefined, false]);
});

test("waits without a connection, and retries as soon as it is back", async () => {
  const { clock, ballot, writes, show, connect } = fakePoll();
  await show();
  ballot.replace([1]);
  connect("waiting");
  await writes[0]?.fail(LOST);
  await clock.advance(3_600_000);
  assert.equal(writes.length, 1);
  connect("ready");
  assert.equal(writes[1]?.cid, "cid-1");
});

test("keeps the earlier choices when a box is ticked before they are loaded", async () => {
  const { ballot, reads, writes } = fakePoll();
  ballot.set(0, true);
  await reads[0]?.answer({ choices: [1, 2] });
  ballot.set(1, false);
  await writes[0]?.answer({ choices: [0, 1, 2] });
  assert.deepEqual(
    writes.map(({ choices }) => choices),
    [
      [0, 1, 2],
      [0, 2],
    ],
  );
});

test("returns to the saved vote and reports it when the server rejects a vote", async () => {
  const { ballot, writes, rejections, show } = fakePoll();
  await show({ choices: [0] });
  ballot.replace([1]);
  await writes[0]?.fail(new RequestFailed("forbidden", "this poll has ended", false));
  assert.deepEqual([ballot.choices, rejections], [[0], ["vote"]]);
});

test("ends a poll only after the user's pending vote", async () => {
  const { live, ballot, writes, show } = fakePoll();
  await show();
  ballot.replace([1]);
  ballot.close();
  assert.equal(writes.length, 1);
  await writes[0]?.answer({ choices: [1] });
  await writes[1]?.answer({ choices: [1], closed_ms: 5, head: 11 });
  assert.deepEqual([live.result.value?.closed_ms, ballot.isClosing.value], [5, false]);
});
