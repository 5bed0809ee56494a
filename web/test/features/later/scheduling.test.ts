// An attempt that may have been committed is repeated or replaced by the next one, never doubled.

import assert from "node:assert/strict";
import test from "node:test";

import { Scheduling } from "../../../src/features/later/scheduling.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";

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
  const attempt = (typed: string, atMs: number, files: string[] = [], alsoInRoom = false) =>
    new Scheduling({
      place: "1",
      storage: { read: (key) => stored.get(key), write: (key, value) => stored.set(key, value) },
      requests: {
        schedule: ({ cid, at_ms }) => answer(`schedule ${cid} ${at_ms}`),
        changeScheduled: (id, { at_ms, body }) => answer(`change ${id} ${at_ms} ${body}`),
        deleteScheduled: (id) => answer(`delete ${id}`),
      },
      newCid: () => `c${++cids}`,
    }).schedule(typed, { room: 1, body: typed, at_ms: atMs, files, also_in_room: alsoInRoom });
  return { sent, attempt };
}

test("repeats an unanswered request, and moves the message to the latest choice of time", async () => {
  const { sent, attempt } = field(LOST);
  await assert.rejects(attempt("hello", 10));
  assert.equal((await attempt("hello", 20)).cid, "c1");
  assert.deepEqual(sent, ["schedule c1 10", "schedule c1 20", "change c1 20 hello"]);
});

test("schedules the same text again after a success or a refusal", async () => {
  const { sent, attempt } = field(undefined, new RequestFailed("room_archived", "archived", false));
  await attempt("hello", 10);
  await assert.rejects(attempt("hello", 10));
  await attempt("hello", 10);
  assert.deepEqual(sent, ["schedule c1 10", "schedule c2 10", "schedule c3 10"]);
});

test("gives an unanswered request the corrected text", async () => {
  const { sent, attempt } = field(LOST);
  await assert.rejects(attempt("helo", 10));
  assert.equal((await attempt("hello", 10)).typed, "hello");
  assert.deepEqual(sent, ["schedule c1 10", "schedule c1 10", "change c1 10 hello"]);
});

test("withdraws an unanswered request before one with other files or another tick", async () => {
  const gone = RequestFailed.of({ code: "not_found", reason: "scheduled_message_not_found", message: "" });
  const { sent, attempt } = field(LOST, LOST, undefined, LOST, gone);
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("hello", 10, [], true));
  await assert.rejects(attempt("hello", 10, [], true));
  await attempt("hello", 10, ["7"], true);
  assert.equal(sent.join(), "schedule c1 10,delete c1,delete c1,schedule c2 10,delete c2,schedule c3 10");
});

test("withdraws an unanswered request whose retry was refused", async () => {
  const { sent, attempt } = field(
    LOST,
    new RequestFailed("bad_request", "at_ms: must be in the future", false),
  );
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("hello", 5));
  await attempt("hello", 20);
  assert.deepEqual(sent.slice(2), ["delete c1", "schedule c2 20"]);
});

test("reports that the first attempt was sent already", async () => {
  const gone = new RequestFailed("not_found", "there is no such scheduled message", false);
  const { attempt } = field(LOST, undefined, gone);
  await assert.rejects(attempt("hello", 10));
  await assert.rejects(attempt("hello", 20), gone);
  assert.notEqual((await attempt("hello", 20)).cid, "c1");
});
