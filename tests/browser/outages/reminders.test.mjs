// A reminder is sent once, although all servers are killed before it is due and again afterwards.

import { test } from "node:test";

import { expect } from "../src/expect.mjs";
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
