import assert from "node:assert/strict";
import { test } from "node:test";

import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { LiveSearch, TYPING_PAUSE_MS } from "../../../src/features/search/live-search.ts";
import type { SearchHit } from "../../../src/generated/api.ts";
import { FakeClock } from "../../fakes/clock.ts";

const HITS = [{ seq: 7 }] as SearchHit[];

function start() {
  const clock = new FakeClock();
  const queries: string[] = [];
  const pending: { resolve(hits: SearchHit[]): void; reject(error: unknown): void }[] = [];
  const live = new LiveSearch(clock, (query) => {
    queries.push(query);
    return new Promise((resolve, reject) => pending.push({ resolve, reject }));
  });
  const type = (query: string, pauseMs = TYPING_PAUSE_MS) => {
    live.search(query);
    return clock.advance(pauseMs);
  };
  const respond = (response: SearchHit[] | Error) => {
    const request = pending.shift();
    if (response instanceof Error) request?.reject(response);
    else request?.resolve(response);
    return clock.advance(0);
  };
  return { clock, queries, live, type, respond };
}

test("searches once the user pauses, and not again for the same query", async () => {
  const { queries, live, type, respond } = start();
  for (const query of ["in", "inv", "invo"]) await type(query, TYPING_PAUSE_MS - 1);
  await type("invoice");
  await respond(HITS);
  await type("invoice");
  assert.deepEqual(queries, ["invoice"]);
  assert.deepEqual(live.result.value, { query: "invoice", hits: HITS });
});

test("skips a single letter, but not a single Chinese character or emoji", async () => {
  const { queries, type, respond } = start();
  for (const query of ["", "a", "é", "猫", "🎉", "go"]) {
    await type(query);
    await respond([]);
  }
  assert.deepEqual(queries, ["猫", "🎉", "go"]);
});

test("waits for a slow search, drops its response and then sends only the latest query", async () => {
  const { clock, queries, live, type, respond } = start();
  for (const query of ["one", "two", "three"]) await type(query);
  assert.deepEqual(queries, ["one"]);
  await respond(HITS);
  assert.equal(live.result.value, undefined);
  await clock.advance(TYPING_PAUSE_MS);
  assert.deepEqual(queries, ["one", "three"]);
});

test("keeps the pause that a rate limit asks for", async () => {
  const { clock, queries, type, respond } = start();
  await type("one");
  await respond(new RequestFailed("rate_limited", "", true, 2_000));
  await type("two", 1_999);
  assert.deepEqual(queries, ["one"]);
  await clock.advance(1);
  assert.deepEqual(queries, ["one", "two"]);
});

test("reports and repeats a failed search, but ignores a half-typed filter", async () => {
  const { queries, live, type, respond } = start();
  const unreachable = new RequestFailed("internal", "", true);
  await type("before:20");
  await respond(unreachable);
  assert.equal(live.result.value?.error, unreachable);
  await type("before:20");
  await respond(new RequestFailed("bad_request", "", false));
  assert.equal(queries.length, 2);
  assert.deepEqual(live.result.value, { query: "before:20", hits: [] });
});

test("sends nothing after it has stopped", async () => {
  const { clock, queries, live, type, respond } = start();
  await type("one");
  await type("two", 1);
  live.stop();
  await respond(HITS);
  await clock.advance(10 * TYPING_PAUSE_MS);
  assert.deepEqual(queries, ["one"]);
});
