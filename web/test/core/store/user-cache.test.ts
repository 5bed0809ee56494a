// The list of people follows the frame `changed`, and is loaded only when no frame can tell.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { PersonEntry } from "../../../src/generated/api.ts";
import {
  BATCH_DELAY_MS,
  Directory,
  LARGE_RELOAD_MS_MAX,
  RELOAD_DELAY_MS,
} from "../../../src/core/store/user-cache.ts";
import { findNames } from "../../../src/core/store/find-names.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { FakePeople, person } from "../../fakes/people.ts";

function setUp() {
  const { clock, status } = new FakePeople(0);
  const requests: { resolve(people: PersonEntry[]): void; reject(error: Error): void }[] = [];
  const directory = new Directory({
    clock,
    status,
    random: () => 0.5,
    fetch: () =>
      new Promise((resolve, reject) =>
        requests.push({ resolve: (items) => resolve({ items, hasMore: false }), reject }),
      ),
  });
  const heard: (readonly string[])[] = [];
  directory.onChange((kinds) => heard.push(kinds));
  const names = () => directory.people.value.map(({ name }) => name);
  return { directory, requests, heard, names, wait: () => clock.advance(2 * RELOAD_DELAY_MS) };
}

test("replaces and adds people without a request", async () => {
  const { directory, requests, heard, names, wait } = setUp();
  directory.changed({ people: [person(2, "Ben")] });
  directory.changed({ people: [person(2, "Benno"), person(1, "Ann")], reload: ["groups"] });
  await wait();
  assert.deepEqual([names(), requests.length], [["Ann", "Benno"], 0]);
  assert.deepEqual(heard, [["groups"]]);
});

test("keeps a change that arrives while an older list is on its way", async () => {
  const { directory, requests, names, wait } = setUp();
  directory.changed({ reload: ["people"] });
  directory.changed({ people: [person(2, "Benno")] });
  requests[0]?.resolve([person(1, "Ann"), person(2, "Ben")]);
  await wait();
  assert.deepEqual(names(), ["Ann", "Benno"]);
});

test("ignores an answer that a later one has overtaken, but not if that one failed", async () => {
  const { directory, requests, names, wait } = setUp();
  for (let count = 0; count < 3; count += 1) void directory.load();
  requests[2]?.reject(new Error("offline"));
  requests[1]?.resolve([person(1, "new")]);
  await wait();
  requests[0]?.resolve([person(1, "old")]);
  await wait();
  assert.deepEqual(names(), ["new"]);
});

test("asks for an unknown author only if no frame brings them, as with an older gateway", async () => {
  const { directory, requests, wait } = setUp();
  directory.expect([1]);
  directory.changed({ people: [person(1, "Ann")] });
  await wait();
  assert.equal(requests.length, 0);
  directory.expect([2]);
  directory.expect([3]);
  await wait();
  assert.equal(requests.length, 1);
});

test("has all lists loaded at once at the start, once after reconnects, and not after it has stopped", async () => {
  const { directory, requests, heard, wait } = setUp();
  directory.outdate();
  assert.equal(requests.length, 1);
  directory.outdate();
  directory.outdate();
  await wait();
  directory.outdate();
  directory.stop();
  await wait();
  assert.deepEqual([requests.length, heard], [2, Array(2).fill(["people", "groups", "emoji", "settings"])]);
});

async function largeTeam() {
  const server = new FakePeople(1_000);
  const directory = new Directory(server);
  directory.changed({ reload: ["people"] });
  await server.clock.advance(1);
  assert.deepEqual(server.queries.splice(0), [{ limit: 200 }]);
  return { ...server, server, directory };
}

test("loads the shown people of a large team in batches, and asks for each only once", async () => {
  const { clock, directory, queries } = await largeTeam();
  directory.expect([500]);
  for (let render = 0; render < 2; render += 1) {
    // The last ten do not exist.
    for (let id = 861; id <= 1_010; id += 1) directory.get(id);
    await clock.advance(LARGE_RELOAD_MS_MAX);
  }
  assert.deepEqual(
    queries.map(({ ids }) => ids?.length),
    [100, 50],
  );
  assert.equal(directory.get(1_000)?.name, "Ann 1000");
});

test("sends no request for further people during a back-off", async () => {
  const { clock, directory, queries, server } = await largeTeam();
  server.error = new RequestFailed("overloaded", "", true, 4_000);
  for (const id of [501, 502]) {
    directory.get(id);
    await clock.advance(2_000);
  }
  assert.equal(queries.length, 1);
  server.error = undefined;
  await clock.advance(2_000);
  assert.deepEqual(queries, [{ ids: [501] }, { ids: [501, 502] }]);
});

test("spreads the requests for the people of a new message", async () => {
  const { clock, directory, queries } = await largeTeam();
  directory.spread(501, [0, 502], 10_000);
  directory.get(501);
  await clock.advance(5_000);
  assert.equal(queries.length, 0);
  await clock.advance(BATCH_DELAY_MS);
  assert.deepEqual(queries, [{ ids: [501, 502] }]);
});

test("delays a reload of a large team, and then renews the people who are shown", async () => {
  const { clock, directory, queries, server } = await largeTeam();
  await directory.require([501, 502]);
  server.people.splice(500, 2, person(501, "Renamed"));
  directory.changed({ reload: ["people"] });
  assert.equal(queries.length, 1);
  await clock.advance(LARGE_RELOAD_MS_MAX);
  assert.equal(directory.people.value.at(-1)?.id, 200, "pickers offer no outdated entry");
  const names = () => [501, 502].map((id) => directory.get(id)?.name);
  assert.deepEqual(names(), ["Ann 501", "Ann 502"]);
  await clock.advance(BATCH_DELAY_MS);
  assert.deepEqual(names(), ["Renamed", undefined]);
});

test("finds a name whose first word is common, without sending the rest of the text", async () => {
  const { directory, queries } = await largeTeam();
  await findNames(directory, ["Ann 987, the password"]);
  assert.deepEqual(
    queries.map(({ q }) => q),
    ["Ann", "Ann 987"],
  );
  assert.ok(directory.byId.value.has(987));
});
