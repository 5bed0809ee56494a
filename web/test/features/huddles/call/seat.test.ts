// A tab keeps its seat through outages, and hangs up when nobody can be listening.

import assert from "node:assert/strict";
import test from "node:test";

import type { BestEffortFrame } from "../../../../src/core/protocol/event.ts";
import { RequestFailed } from "../../../../src/core/protocol/history.ts";
import {
  HEARTBEAT_MS,
  ISOLATION_MS_MAX,
  JOIN_MS_MAX,
  RING_MS,
  Seat,
  TICKET_MS,
  WAKE_MS,
} from "../../../../src/features/huddles/call/seat.ts";
import type { EndReason } from "../../../../src/features/huddles/call/state.ts";
import type { HuddleParticipant } from "../../../../src/generated/api.ts";
import { FakeClock } from "../../../fakes/clock.ts";

const ME = { id: 1, name: "Anna", peer: "peer-1" };
const BEN = { id: 2, name: "Ben", peer: "ben" };
const HERE = { t: "huddle_here", room: 5, seq: 10, peer: ME.peer };
const DOWN = new RequestFailed("internal", "", true);

function start(isOneToOne = false) {
  const clock = new FakeClock();
  const server = { joins: 0, seq: 10, error: undefined as RequestFailed | undefined };
  const sent: BestEffortFrame[] = [];
  const ends: (EndReason | undefined)[] = [];
  const seat: Seat = new Seat({
    clock,
    room: 5,
    isOneToOne,
    join: async () => {
      if (server.error) throw server.error;
      server.joins += 1;
      const ice_servers = [{ urls: ["turn:turn.test"], username: String(server.joins) }];
      return { seq: server.seq, peer: `peer-${server.joins}`, people_max: 8, ice_servers, relay_only: false };
    },
    send: (frame) => sent.push(frame),
    renewed() {},
    ended: (reason) => {
      ends.push(reason);
      seat.close();
    },
  });
  /** Returns the frames that were sent meanwhile. */
  const run = async (spanMs: number, people: HuddleParticipant[] | undefined, hasConnection = false) => {
    for (let ms = 0; ms < spanMs; ms += 1_000) {
      seat.update(people, hasConnection);
      await clock.advance(1_000);
    }
    return sent.splice(0);
  };
  return { clock, seat, server, ends, run };
}

async function seated(isOneToOne = false) {
  const started = start(isOneToOne);
  await started.run(1_000, []);
  await started.run(1_000, [ME]);
  return started;
}

test("repeats `take` until it is listed, and never afterwards", async () => {
  const { run } = start();
  assert.deepEqual(await run(3_000, []), Array(3).fill({ ...HERE, take: true }));
  assert.deepEqual(await run(2 * HEARTBEAT_MS, [ME]), [HERE, HERE]);
  assert.deepEqual(await run(3_000, undefined), []);
  assert.deepEqual(await run(1_000, []), [HERE]);
});

test("retries joining on transient errors, but not for ever", async () => {
  const { server, ends, run } = start();
  server.error = DOWN;
  await run(JOIN_MS_MAX, undefined);
  assert.deepEqual(ends, []);
  await run(2_000, undefined);
  assert.deepEqual(ends, ["unavailable"]);
});

test("reports why the server rejects the user", async () => {
  const reasons = {
    huddle_full: "full",
    not_member: "access_lost",
    forbidden: "forbidden",
    turn_missing: "turn_missing",
    rate_limited: "too_often",
  } as const;
  for (const [code, reason] of Object.entries(reasons)) {
    const { server, ends, run } = start();
    server.error = new RequestFailed(code as keyof typeof reasons, "", false);
    assert.deepEqual([await run(5_000, []), ends], [[], [reason]]);
  }
});

test("continues with the same peer id in a new huddle after a long outage", async () => {
  const { seat, server, ends, run } = await seated();
  server.error = DOWN;
  await run(2 * TICKET_MS, undefined, true);
  server.error = undefined;
  server.seq = 11;
  seat.rejected("ended", true);
  assert.deepEqual([(await run(1_000, [], true)).at(-1), ends], [{ ...HERE, seq: 11 }, []]);
});

test("starts no new huddle if its own has ended and nobody is connected", async () => {
  const { seat, server, ends, run } = await seated();
  seat.rejected("ended", false);
  await run(2_000, []);
  assert.deepEqual([ends, server.joins], [[undefined], 1]);
});

test("renews the TURN credentials before they expire", async () => {
  const { seat, run } = await seated();
  await run(TICKET_MS, [ME]);
  assert.equal(seat.ticket?.ice_servers[0]?.username, "2");
});

test("hangs up an unanswered direct call, but neither an answered one nor one in a room", async () => {
  const [unanswered, answered, room] = [await seated(true), await seated(true), await seated()];
  await answered.run(1_000, [ME, BEN]);
  assert.deepEqual((await unanswered.run(RING_MS, [ME])).at(-1), { t: "huddle_leave" });
  for (const { run } of [answered, room]) await run(2 * RING_MS, [ME]);
  assert.deepEqual([unanswered.ends, answered.ends, room.ends], [["no_answer"], [], []]);
});

test("hangs up when it reaches neither the servers nor a peer", async () => {
  const { ends, run } = await seated();
  await run(ISOLATION_MS_MAX + 1_000, undefined);
  assert.deepEqual(ends, ["interrupted"]);
});

test("does not return to the huddle after a sleep, although its old state looks alive at first", async () => {
  const { clock, server, ends, run } = await seated();
  clock.sleep(3_600_000);
  assert.deepEqual(await run(5_000, [ME, BEN], true), []);
  assert.deepEqual(await run(WAKE_MS, [BEN]), [{ t: "huddle_leave" }]);
  assert.deepEqual([ends, server.joins], [["interrupted"], 1]);
});

test("continues after the page was blocked, if a peer is still connected", async () => {
  const { clock, ends, run } = await seated();
  clock.sleep(60_000);
  assert.deepEqual([await run(WAKE_MS + 1_000, [BEN], true), ends], [[HERE], []]);
});
