// The list of people follows the frame `changed`, and is loaded only when no frame can tell.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { PersonEntry } from "../../../src/generated/api.ts";
import {
  BATCH_DELAY_MS,
  UserCache,
  LARGE_RELOAD_MS_MAX,
  RELOAD_DELAY_MS,
} from "../../../src/core/store/user-cache.ts";
import { findNames } from "../../../src/core/store/find-names.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { FakePeople, person } from "../../fakes/people.ts";

function setUp() {
  const { clock, status } = new FakePeople(0);
  const requests: { resolve(people: PersonEntry[]): void; reject(error: Error): void }[] = [];
  const userCache = new UserCache({
    clock,
    status,
    random: () => 0.5,
    fetch: () =>
      new Promise((resolve, reject) =>
        requests.push({ resolve: (items) => resolve({ items, hasMore: false }), reject }),
      ),
  });
  const heard: (readonly string[])[] = [];
  userCache.onChange((kinds) => heard.push(kinds));
  const names = () => userCache.people.value.map(({ name }) => name);
  return { userCache, requests, heard, names, wait: () => clock.advance(2 * RELOAD_DELAY_MS) };
}

test("replaces and adds people without a request", async () => {
  const { userCache, requests, heard, names, wait } = setUp();
  userCache.changed({ people: [person(2, "Ben")] });
  userCache.changed({ people: [person(2, "Benno"), person(1, "Ann")], reload: ["groups"] });
  await wait();
  assert.deepEqual([names(), requests.length], [["Ann", "Benno"], 0]);
  assert.deepEqual(heard, [["groups"]]);
});

test("keeps a change that arrives while an older list is on its way", async () => {
  const { userCache, requests, names, wait } = setUp();
  userCache.changed({ reload: ["people"] });
  userCache.changed({ people: [person(2, "Benno")] });
  requests[0]?.resolve([person(1, "Ann"), person(2, "Ben")]);
  await wait();
  assert.deepEqual(names(), ["Ann", "Benno"]);
});

test("ignores an answer that a later one has overtaken, but not if that one failed", async () => {
  const { userCache, requests, names, wait } = setUp();
  for (let count = 0; count < 3; count += 1) void userCache.load();
  requests[2]?.reject(new Error("offline"));
  requests[1]?.resolve([person(1, "new")]);
  await wait();
  requests[0]?.resolve([person(1, "old")]);
  await wait();
  assert.deepEqual(names(), ["new"]);
});

test("asks for an unknown author only if no frame brings them, as for a guest", async () => {
  const { userCache, requests, wait } = setUp();
  userCache.expect([1]);
  userCache.changed({ people: [person(1, "Ann")] });
  await wait();
  assert.equal(requests.length, 0);
  userCache.expect([2]);
  userCache.expect([3]);
  await wait();
  assert.equal(requests.length, 1);
});

test("has all lists loaded at once at the start, once after reconnects, and not after it has stopped", async () => {
  const { userCache, requests, heard, wait } = setUp();
  userCache.outdate();
  assert.equal(requests.length, 1);
  userCache.outdate();
  userCache.outdate();
  await wait();
  userCache.outdate();
  userCache.stop();
  await wait();
  assert.deepEqual([requests.length, heard], [2, Array(2).fill(["people", "groups", "emoji", "settings"])]);
});

async function largeTeam() {
  const server = new FakePeople(1_000);
  const userCache = new UserCache(server);
  userCache.changed({ reload: ["people"] });
  await server.clock.advance(1);
  assert.deepEqual(server.queries.splice(0), [{ limit: 200 }]);
  return { ...server, server, userCache };
}

test("loads the shown people of a large team in batches, and asks for each only once", async () => {
  const { clock, userCache, queries } = await largeTeam();
  userCache.expect([500]);
  for (let render = 0; render < 2; render += 1) {
    // The last ten do not exist.
    for (let id = 861; id <= 1_010; id += 1) userCache.get(id);
    await clock.advance(LARGE_RELOAD_MS_MAX);
  }
  assert.deepEqual(
    queries.map(({ ids }) => ids?.length),
    [100, 50],
  );
  assert.equal(userCache.get(1_000)?.name, "Ann 1000");
});

test("sends no request for further people during a back-off", async () => {
  const { clock, userCache, queries, server } = await largeTeam();
  server.error = new RequestFailed("overloaded", "", true, 4_000);
  for (const id of [501, 502]) {
    userCache.get(id);
    await clock.advance(2_000);
  }
  assert.equal(queries.length, 1);
  server.error = undefined;
  await clock.advance(2_000);
  assert.deepEqual(queries, [{ ids: [501] }, { ids: [501, 502] }]);
});

test("spreads the requests for the people of a new message", async () => {
  const { clock, userCache, queries } = await largeTeam();
  userCache.spread(501, [0, 502], 10_000);
  userCache.get(501);
  await clock.advance(5_000);
  assert.equal(queries.length, 0);
  await clock.advance(BATCH_DELAY_MS);
  assert.deepEqual(queries, [{ ids: [501, 502] }]);
});

test("delays a reload of a large team, and then renews the people who are shown", async () => {
  const { clock, userCache, queries, server } = await largeTeam();
  await userCache.require([501, 502]);
  server.people.splice(500, 2, person(501, "Renamed"));
  userCache.changed({ reload: ["people"] });
  assert.equal(queries.length, 1);
  await clock.advance(LARGE_RELOAD_MS_MAX);
  assert.equal(userCache.people.value.at(-1)?.id, 200, "pickers offer no outdated entry");
  const names = () => [501, 502].map((id) => userCache.get(id)?.name);
  assert.deepEqual(names(), ["Ann 501", "Ann 502"]);
  await clock.advance(BATCH_DELAY_MS);
  assert.deepEqual(names(), ["Renamed", undefined]);
});

test("finds a name whose first word is common, without sending the rest of the text", async () => {
  const { userCache, queries } = await largeTeam();
  await findNames(userCache, ["Ann 987, the password"]);
  assert.deepEqual(
    queries.map(({ q }) => q),
    ["Ann", "Ann 987"],
  );
  assert.ok(userCache.byId.value.has(987));
});
