// A reminder is sent once, although all servers are killed before it is due and again afterwards, and so is
// a scheduled message whose leader is killed.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { callLater, scheduleForTomorrow } from "../src/later.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ cluster: { replicas: 3, gateways: 2 }, users: ["ann"] });
const [ann] = users;

async function killAll() {
  const replicas = [await cluster.leader(), ...(await cluster.followers())];
  await Promise.all([...replicas, "gateway-1", "gateway-2"].map((name) => cluster.kill(name)));
}

/** Repeats the request, as clients do, until the cluster accepts it. */
async function remind(number, text, at_ms) {
  const data = { cid: `019aaf3e-6b7c-7a00-8000-00000000000${number}`, at_ms, text };
  const request = { headers: { origin: cluster.url }, data };
  await expect(async () => {
    const response = await ann.page.request.post(`${cluster.url}/api/v1/reminders`, request);
    expect(response.status()).toBe(204);
  }).toPass({ timeout: 60_000, intervals: [100] });
}

const reminder = (text) => ann.id("message").filter({ hasText: `⏰ ${text}` });

test("sends a reminder once, whatever restarts", async () => {
  await remind(1, "water the plants", Date.now() + 4_000);
  await killAll();
  await ann.id("room-item").filter({ hasText: "Reminders" }).click({ timeout: 60_000 });
  await reminder("water the plants").waitFor();
  await killAll();
  // Gateways send the due reminders oldest first, so a repetition would arrive before this one.
  await remind(2, "feed the cat", Date.now());
  await ann.page.reload();
  await reminder("feed the cat").waitFor({ timeout: 60_000 });
  await expect(reminder("water the plants")).toHaveCount(1);
});

test("sends a scheduled message once, although the leader is killed before its time", async () => {
  await ann.enter("general");
  await ann.id("composer").fill("Good morning, team");
  await scheduleForTomorrow(ann);
  await ann.id("field-question").waitFor();
  const [{ id, room }] = (await callLater(ann, "GET")).scheduled;
  const leader = await cluster.leader();
  await callLater(ann, "PATCH", `/scheduled/${id}`, { at_ms: Date.now() + 4_000 });
  await cluster.kill(leader);
  await ann.sees("Good morning, team", 60_000);
  await expect(ann.id("later-count")).toHaveCount(0);
  await cluster.kill(await cluster.leader());
  // The job sends the oldest first, so a repetition would arrive before this one.
  await cluster.leader();
  await callLater(ann, "POST", "/scheduled", { room, body: "Good night", at_ms: Date.now() + 4_000 });
  await ann.sees("Good night", 60_000);
  await expect(ann.id("message").filter({ hasText: "Good morning, team" })).toHaveCount(1);
});
