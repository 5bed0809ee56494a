// A failed load is retried without adding to an overload.

import assert from "node:assert/strict";
import { test } from "node:test";

import { failureOf } from "../../../src/core/http/api.ts";
import { Loader } from "../../../src/core/store/loader.ts";
import { FakePeople } from "../../fakes/people.ts";

/** Returns the times of the requests since the first one. */
async function failWith(answer: ResponseInit) {
  const server = new FakePeople(0);
  server.error = failureOf(new Response(null, answer));
  const startMs = server.clock.now();
  const times: number[] = [];
  const loader = new Loader(server, async () => {
    times.push(server.clock.now() - startMs);
    await server.fetch({});
  });
  await loader.load();
  return { server, loader, times };
}

test("doubles the delay until it is stopped", async () => {
  const { server, loader, times } = await failWith({ status: 503 });
  await server.clock.advance(2_000);
  loader.stop();
  await server.clock.advance(60_000);
  assert.deepEqual(times, [0, 250, 750, 1_750]);
});

test("waits for Retry-After plus jitter", async () => {
  const { server, times } = await failWith({ status: 429, headers: { "Retry-After": "4" } });
  await server.clock.advance(6_000);
  assert.deepEqual(times, [0, 5_000]);
});

test("pauses without a connection, and loads after a reconnect only what has failed", async () => {
  const { server, times } = await failWith({ status: 503 });
  server.error = undefined;
  for (const kind of ["waiting", "ready", "waiting", "ready"] as const) {
    server.status.value = { kind };
    await server.clock.advance(60_000);
  }
  assert.deepEqual(times, [0, 60_000]);
});

test("does not retry a permanent error on the same connection", async () => {
  const { server, times } = await failWith({ status: 404 });
  await server.clock.advance(60_000);
  assert.deepEqual(times, [0]);
});
