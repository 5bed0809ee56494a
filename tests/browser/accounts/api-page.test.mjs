// The page that describes the HTTP API and sends requests to it.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["ann"] });
const [ann] = users;

test("sends a request as the person who is signed in", async () => {
  const page = await ann.page.context().newPage();
  // Swagger UI renders only the visible part of a long list.
  await page.setViewportSize({ width: 1280, height: 15_000 });
  await page.goto(`${cluster.url}/api/v1/docs`);
  const listRooms = page.locator(".opblock", { has: page.locator('[data-path="/rooms"]') }).first();
  await listRooms.locator(".opblock-summary").click();
  await listRooms.getByRole("button", { name: "Execute" }).click();
  const answer = listRooms.locator(".live-responses-table");
  await expect(answer.locator(".response-col_status").last()).toHaveText(/^200/);
  await answer.getByText("general").first().waitFor();
  await page.close();
});
