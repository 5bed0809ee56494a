// A reminder is sent once, although all servers are killed before it is due and again afterwards.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "../src/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ cluster: { gateways: 2 }, users: ["ann"] });
const [ann] = users;

async function killAll() {
  const replicas = [await cluster.leader(), ...(await cluster.followers())];
  await Promise.all([...replicas, "gateway-1", "gateway-2"].map((name) => cluster.kill(name)));
}

test("sends a reminder once, whatever restarts", async () => {
  const status = await ann.page.evaluate(async () => {
    const body = { cid: "019aaf3e-6b7c-7a00-8000-000000000001", at_ms: Date.now() + 4000, text: "water the plants" };
    const headers = { "content-type": "application/json" };
    const request = { method: "POST", headers, body: JSON.stringify(body) };
    return (await fetch("api/v1/reminders", request)).status;
  });
  assert.equal(status, 204);
  await killAll();
  const room = ann.id("room-item").filter({ hasText: "Reminders" });
  await room.click({ timeout: 60_000 });
  const reminder = ann.id("message").filter({ hasText: "⏰ water the plants" });
  await reminder.waitFor();
  await killAll();
  // Long enough for all gateways to poll for reminders again.
  await sleep(10_000);
  await ann.page.reload();
  await reminder.first().waitFor({ timeout: 60_000 });
  await expect(reminder).toHaveCount(1);
});
