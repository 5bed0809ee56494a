// A list follows the server on all its pages, with few requests, and through an outage.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PAUSE_PER_REQUEST_MS, PagedList } from "../../../src/core/store/paged-list.ts";
import { FakeClock, settle } from "../../fakes/clock.ts";

const MINUTE_MS = 60_000;

/** The server has pages of two letters, and leaves out each `-`. */
async function opened(letters: string, pages: number) {
  const clock = new FakeClock();
  const server = { letters, isDown: false, requests: 0 };
  const load = async (from = 0) => {
    server.requests += 1;
    if (server.isDown) throw new Error("lost");
    const items = [...server.letters.slice(from, from + 2)].filter((letter) => letter !== "-");
    return { items, next: from + 2 < server.letters.length ? from + 2 : undefined };
  };
  const list = new PagedList<string, number>({ clock, random: () => 0.5, load });
  for (let page = 0; page < pages; page += 1) {
    list.loadMore();
    await settle();
  }
  return { clock, server, list, shown: () => list.shown.value?.items.join("") };
}

test("skips empty pages", async () => {
  assert.equal((await opened("ab----cdef", 2)).shown(), "abcd");
});

test("drops an item of a later page, and leaves no hole after many new ones", async () => {
  const { server, list, shown } = await opened("abcdef", 2);
  server.letters = "xyzabdef";
  list.outdate();
  list.loadMore();
  await settle();
  assert.equal(shown(), "xyzabd");
});

test("reloads once for all changes during its pause, which grows with the list", async () => {
  const { clock, server, list, shown } = await opened("abcdef", 3);
  server.requests = 0;
  for (const letter of "uvwxyz") {
    server.letters = `abcde${letter}`;
    list.outdate();
    await clock.advance(PAUSE_PER_REQUEST_MS / 3);
  }
  await clock.advance(MINUTE_MS);
  assert.deepEqual([shown(), server.requests], ["abcdez", 6]);
});

test("keeps its rows through an outage, and catches up by itself", async () => {
  const { clock, server, list, shown } = await opened("ab", 1);
  Object.assign(server, { letters: "c", isDown: true });
  list.outdate();
  await clock.advance(MINUTE_MS);
  assert.deepEqual([shown(), list.state.value], ["ab", "idle"]);
  server.isDown = false;
  await clock.advance(MINUTE_MS);
  assert.equal(shown(), "c");
});

test("loads a first page that has failed when the list is outdated", async () => {
  const { server, list, shown } = await opened("ab", 0);
  server.isDown = true;
  list.loadMore();
  await settle();
  assert.equal(list.state.value, "failed");
  server.isDown = false;
  list.outdate();
  await settle();
  assert.deepEqual([shown(), list.state.value], ["ab", "idle"]);
});

test("asks for nothing after it is closed", async () => {
  const { clock, server, list } = await opened("ab", 1);
  server.isDown = true;
  list.outdate();
  list.close();
  await clock.advance(MINUTE_MS);
  assert.equal(server.requests, 2);
});
