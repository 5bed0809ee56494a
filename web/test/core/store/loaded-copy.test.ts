// A copy is loaded once for all its readers, again after a change, and through an outage.

import assert from "node:assert/strict";
import { test } from "node:test";

import { type Copy, LoadedCopy } from "../../../src/core/store/loaded-copy.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { FakeClock, settle } from "../../fakes/clock.ts";

const MINUTE_MS = 60_000;

function setUp() {
  const clock = new FakeClock();
  const requests: { resolve(copy: Copy<string>): void; reject(error: Error): void }[] = [];
  const load = () => new Promise<Copy<string>>((resolve, reject) => requests.push({ resolve, reject }));
  return { clock, requests, loaded: new LoadedCopy(load, clock) };
}

test("loads once for all readers, and again for a change during the request", async () => {
  const { requests, loaded } = setUp();
  loaded.require(5);
  loaded.require(5);
  loaded.require(6);
  assert.equal(requests.length, 1);
  requests[0]?.resolve({ value: "old", asOf: 5 });
  await settle();
  requests[1]?.resolve({ value: "new", asOf: 6 });
  await settle();
  loaded.require(6);
  assert.deepEqual([loaded.copy.value?.value, requests.length], ["new", 2]);
});

test("repeats a request that failed for the moment, while a reader needs it", async () => {
  const { clock, requests, loaded } = setUp();
  const stop = loaded.require(1);
  requests[0]?.reject(new RequestFailed("internal", "offline", true));
  await clock.advance(MINUTE_MS);
  assert.equal(requests.length, 2);
  stop();
  requests[1]?.reject(new RequestFailed("internal", "offline", true));
  await clock.advance(MINUTE_MS);
  assert.equal(requests.length, 2);
});

test("does not repeat a request that was refused", async () => {
  const { clock, requests, loaded } = setUp();
  loaded.require(1);
  requests[0]?.reject(new RequestFailed("bad_request", "no such message", false));
  await clock.advance(MINUTE_MS);
  assert.deepEqual([loaded.copy.value, requests.length], [undefined, 1]);
});
