// What a start and a reconnect of the web app cost.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { firstVisit } from "../src/first-visit.mjs";
import { api } from "../src/http.mjs";
import { setUp } from "../src/setup.mjs";

// The limits include what follows in the background, so the result does not depend on the machine's speed.
const REQUESTS_MAX = 25;
const WORKER_REQUESTS_MAX = 8;
const BYTES_MAX = 400_000;

const { browser, cluster, users } = await setUp({ users: ["Olga", "Ben"] });
const [olga, ben] = users;

test("a first visit needs few requests and bytes, and loads each list once", async (t) => {
  await olga.send("Welcome");
  await ben.sees("Welcome");
  const visit = await firstVisit(browser, { url: cluster.url, cookies: await ben.context.cookies() });
  const paths = visit.all.filter(({ isWorker }) => !isWorker).map(({ path }) => path.split("?")[0]);
  t.diagnostic(
    `until usable: ${visit.requests} requests, ${visit.bytes} bytes; in all: ${visit.all.length}, ${visit.allBytes}`,
  );
  assert.ok(paths.includes("/ws") && paths.length <= REQUESTS_MAX, paths.join("\n"));
  assert.ok(visit.all.length - paths.length <= WORKER_REQUESTS_MAX, JSON.stringify(visit.all));
  assert.ok(visit.bytes > 0 && visit.allBytes <= BYTES_MAX, `${visit.allBytes} bytes`);
  const lists = paths.filter((path) => path.startsWith("/api/"));
  assert.deepEqual(lists, [...new Set(lists)]);
});

test("a reconnect loads only the list that has changed", async () => {
  // The cluster room has no read marker, whose user event could be missed.
  await ben.enter("cluster");
  await ben.restart();
  const paths = [];
  ben.page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  await ben.context.setOffline(true);
  await expect(ben.id("banner")).toHaveAttribute("data-kind", "offline");
  await api(olga, "POST", "/groups", { name: "design", members: [] });
  const loaded = ben.page.waitForResponse(/\/groups/);
  await ben.context.setOffline(false);
  await loaded;
  await expect(ben.id("banner")).toHaveAttribute("data-kind", "back");
  // `/cluster` looks for a proxy's sign-in page, if the machine is so slow that the interruption is long.
  assert.deepEqual(
    paths.filter((path) => /^\/api\/v1\/(?!cluster)/.test(path)),
    ["/api/v1/groups"],
  );
});
