// The sidebar and the palette of a user with thousands of rooms. `npm run speed` measures them.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { gatewayEnv } from "../../support/cluster.mjs";
import { request } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const ROOMS = 2_000;

const { users } = await setUp({ cluster: { env: gatewayEnv({ rooms_per_hour: 1_000_000 }) }, users: ["alice"] });
const [alice] = users;

before(async () => {
  const names = Array.from({ length: ROOMS }, (_, n) => `project-${String(n + 1).padStart(4, "0")}`);
  await request(alice, names.map((name) => ({ t: "create", name })), 8);
  await alice.id("quiet-rooms").filter({ hasText: "1,9" }).waitFor({ timeout: 60_000 });
});

test("scrolls through all rooms, of which only those near the visible part exist", async () => {
  await alice.id("quiet-rooms").click();
  await alice.id("room-list").hover();
  const last = alice.room(`project-${ROOMS}`);
  for (let step = 0; step < 100 && !(await last.isVisible()); step += 1) {
    await alice.page.mouse.wheel(0, 2_000);
    await alice.page.waitForTimeout(40);
  }
  await last.waitFor();
  assert.ok((await alice.id("room-item").count()) < 300);
});

test("finds a room in the palette", async () => {
  await alice.page.keyboard.press("Control+k");
  await alice.id("palette-field").pressSequentially("project-1234");
  await alice.page.keyboard.press("Enter");
  await alice.page.locator("h1", { hasText: "project-1234" }).waitFor();
});
