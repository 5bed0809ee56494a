// Only a list that is longer than a page is searched on the server.

import assert from "node:assert/strict";
import { test } from "node:test";

import { SEARCH_DELAY_MS, SearchedList } from "../../../src/core/store/searched-list.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { FakePeople } from "../../fakes/people.ts";

function setUp(count: number) {
  const server = new FakePeople(count);
  const list = new SearchedList(server, server.fetch);
  const type = async (...texts: string[]) => {
    for (const text of texts) list.search(text);
    await server.clock.advance(1);
    await server.clock.advance(2 * SEARCH_DELAY_MS);
  };
  return { server, list, type, searched: () => server.queries.map(({ q }) => q) };
}

test("loads a short list once", async () => {
  const { list, type, searched } = setUp(200);
  await type("", "A");
  await type("B");
  assert.deepEqual([searched(), list.items.value.length, list.hasMore.value], [[""], 200, false]);
});

test("searches after a pause, and not again within a complete result", async () => {
  const { list, type, searched } = setUp(1_000);
  await type("", "A", "Ann");
  assert.equal(list.hasMore.value, true);
  await type("Ann 9", "Ann 98");
  await type("Ann 987");
  assert.deepEqual([searched(), list.hasMore.value], [["", "Ann", "Ann 98"], false]);
  assert.ok(list.items.value.some(({ id }) => id === 987));
});

test("pages in the server's order, also after a search and a failure", async () => {
  const { server, list, type } = setUp(300);
  await type("Ann 299");
  await type("");
  server.error = new RequestFailed("overloaded", "", true);
  list.loadMore();
  await server.clock.advance(1);
  assert.equal(list.error.value, server.error);
  server.error = undefined;
  await server.clock.advance(1_000);
  assert.deepEqual(
    [list.items.value, list.hasMore.value, list.error.value],
    [server.people, false, undefined],
  );
});

test("drops removed items on a reload", async () => {
  const { server, list, type } = setUp(300);
  await type("Ann 30");
  server.people.pop();
  list.reload();
  await type();
  assert.deepEqual(
    list.items.value.map(({ id }) => id),
    [30],
  );
});
