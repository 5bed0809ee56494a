// A call keeps the peers whose gateway is down, and drops those who have left or lost access.

import assert from "node:assert/strict";
import test from "node:test";

import { ABSENCE_MS, CHECK_MS, Mesh } from "../../../../src/features/huddles/call/mesh.ts";
import type { HuddleParticipant } from "../../../../src/generated/api.ts";
import { FakeClock } from "../../../fakes/clock.ts";

const ME = { id: 1, name: "Anna", peer: "a" };
const BEN = { id: 2, name: "Ben", peer: "b" };

/** A mesh that is connected to Ben. */
function start() {
  const clock = new FakeClock();
  const server = { checks: 0, revoked: [] as string[] | undefined };
  const newLink = () => ({
    isUp: true,
    isBroken: false,
    isClosed: false,
    tick() {},
    close() {
      this.isClosed = true;
    },
  });
  const mesh = new Mesh({
    clock,
    user: ME.id,
    link: newLink,
    check: async () => {
      server.checks += 1;
      return server.revoked ?? assert.fail("the servers are down");
    },
  });
  mesh.update([ME, BEN]);
  const link = mesh.members.get(BEN.peer)?.link ?? assert.fail();
  /** Returns the peers afterwards. */
  const run = async (spanMs: number, list: HuddleParticipant[] | undefined) => {
    for (let ms = 0; ms <= spanMs; ms += 1_000) {
      mesh.update(list);
      await clock.advance(1_000);
    }
    return [...mesh.members.keys()];
  };
  return { mesh, link, server, run };
}

test("never connects to the user's own other tab, and checks no listed peer", async () => {
  const { server, run } = start();
  assert.deepEqual(await run(20_000, [{ ...ME, peer: "other" }, BEN]), ["b"]);
  assert.equal(server.checks, 0);
});

test("keeps a connected peer that is not listed, whether or not the check gets a response", async () => {
  const { server, run } = start();
  assert.deepEqual(await run(2 * CHECK_MS, [ME]), ["b"]);
  assert.equal(server.checks, 3);
  server.revoked = undefined;
  assert.deepEqual(await run(60_000, undefined), ["b"]);
});

test("drops a peer that has lost access at once, and an outdated list does not bring it back", async () => {
  const { link, server, run } = start();
  server.revoked = [BEN.peer];
  assert.deepEqual(await run(0, [ME]), []);
  assert.ok(link.isClosed);
  assert.deepEqual(await run(0, [ME, BEN]), []);
});

test("drops a peer that is neither listed nor connected, until it is listed again", async () => {
  const { link, run } = start();
  link.isUp = false;
  assert.deepEqual(await run(60_000, [ME, BEN]), ["b"]);
  assert.deepEqual(await run(0, [ME]), ["b"]);
  assert.deepEqual(await run(ABSENCE_MS, [ME]), []);
  assert.deepEqual(await run(0, [ME, BEN]), ["b"]);
});

test("keeps an interrupted connection without the servers until it fails", async () => {
  const { link, run } = start();
  link.isUp = false;
  assert.deepEqual(await run(60_000, undefined), ["b"]);
  link.isBroken = true;
  assert.deepEqual(await run(0, undefined), []);
});

test("replaces the connection of a user who has moved to another tab", async () => {
  const { link, run } = start();
  assert.deepEqual(await run(0, [ME, { ...BEN, peer: "c" }]), ["c"]);
  assert.ok(link.isClosed);
});
