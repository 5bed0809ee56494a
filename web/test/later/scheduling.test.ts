// A retry repeats the `cid` exactly when the first attempt may have been committed.

import assert from "node:assert/strict";
import test from "node:test";

import { Scheduling } from "../../src/later/scheduling.ts";
import { RequestFailed } from "../../src/sync/history.ts";

const LOST = new RequestFailed("internal", "timeout", true);

/** Each request fails with the next of `errors`. Each attempt is made as after a reload. */
function field(...errors: (RequestFailed | undefined)[]) {
  const stored = new Map<string, string | undefined>();
  const sent: string[] = [];
  let cids = 0;
  const answer = async (request: string) => {
    sent.push(request);
    const error = errors.shift();
    if (error !== undefined) throw error;
  };
  const attempt = (typed: string, atMs: number, files: string[] = []) =>
    new Scheduling({
      place: "1",
      storage: { read: (key) => stored.get(key), write: (key, value) => stored.set(key, value) },
      requests: {
        schedule: ({ cid, at_ms }) => answer(`schedule ${cid} ${at_ms}`),
        changeScheduled: (id, { at_ms }) => answer(`move ${id} ${at_ms}`),
      },
      newCid: () => `c${++cids}`,
    }).schedule(typed, { room: 1, body: typed, at_ms: atMs, files });
  return { sent, attempt };
}

test("repeats an unanswered request, and moves the message to the latest choice of time", async () => {
  const { sent, attempt } = field(LOST);
  await assert.rejects(attempt("hello", 10));
  assert.equal((await attempt("hello", 20)).cid, "c1");
  assert.deepEqual(sent, ["schedule c1 10", "schedule c1 20", "move c1 20"]);
});

test("schedules the same text again after a success or a refusal", async () => {
  const { sent, attempt } = field(undefined, new RequestFailed("room_archived", "archived", false));
  await attempt("hello", 10);
  await assert.rejects(attempt("hello", 10));
  await attempt("hello", 10);
  assert.deepEqual(sent, ["schedule c1 10", "schedule c2 10", "schedule c3 10"]);
});

test("never takes another text or other files for a retry", async () => {
  const { sent, attempt } = field(LOST, LOST);
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("goodbye", 10));
  await attempt("goodbye", 10, ["7"]);
  assert.deepEqual(sent, ["schedule c1 10", "schedule c2 10", "schedule c3 10"]);
});

test("keeps the attempt when a released gateway answers the retry", async () => {
  const { attempt } = field(LOST, new RequestFailed("not_found", "there is no such address", false));
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("hello", 10));
  assert.equal((await attempt("hello", 10)).cid, "c1");
});

test("reports that the first attempt was sent already", async () => {
  const gone = new RequestFailed("not_found", "there is no such scheduled message", false);
  const { attempt } = field(LOST, undefined, gone);
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("hello", 20), gone);
  assert.notEqual((await attempt("hello", 20)).cid, "c1");
});
