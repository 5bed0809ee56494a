// Message results in the quick switcher (Ctrl+K).

import assert from "node:assert/strict";
import { before, beforeEach, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SEARCH = /\/api\/v1\/search\?/;

const { users } = await setUp({ users: ["Ann"] });
const [ann] = users;
const field = ann.id("palette-field");
const hits = ann.id("palette-hit");
const selected = ann.id("palette").getByRole("option", { selected: true });

before(async () => {
  await request(ann, [{ t: "create", name: "budget" }]);
  await sendAll(ann, "budget", [
    "日本の予算",
    ...numbered("Draft of the budget, version", 5),
    "The **budget** for <b>March</b> is approved, so we can order the new laptops and book the rooms for the offsite",
  ]);
  await expect.poll(async () => (await api(ann, "GET", "/search?q=approved")).hits.length).toBe(1);
});

beforeEach(async () => {
  await ann.enter("general");
  await ann.page.keyboard.press("Control+k");
});

test("adds messages below the names without moving the selection, and opens one with Enter", async () => {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await ann.context.route(SEARCH, (route) => released.then(() => route.continue()), { times: 1 });
  await field.fill("budget");
  await field.press("ArrowUp");
  await expect(selected).toContainText("Messages with");
  const place = await selected.boundingBox();
  release();
  await expect(hits).toHaveCount(5);
  await expect(selected).toContainText("Messages with");
  assert.deepEqual(await selected.boundingBox(), place);
  await expect(hits.first()).toContainText(/Ann #budget Today.*The budget for <b>March<\/b>/);
  await expect(hits.first().locator("mark")).toHaveText("budget");
  await checkScreen(ann.page, "live-search");
  await field.press("ArrowDown");
  await field.press("Enter");
  await expect(ann.page.locator(".message-target")).toContainText("is approved");
});

test("keeps the field and the selected message in view on a low screen", async (t) => {
  await ann.page.setViewportSize({ width: 1280, height: 420 });
  t.after(() => ann.page.setViewportSize({ width: 1280, height: 800 }));
  await field.fill("budget");
  await expect(hits).toHaveCount(5);
  await field.press("ArrowUp");
  await expect(selected).toContainText("version 2");
  for (const element of [field, selected]) await expect(element).toBeInViewport({ ratio: 0.9 });
});

test("searches what an input method has confirmed, not its unconverted text", async () => {
  const queries = [];
  ann.page.on(
    "request",
    (sent) => SEARCH.test(sent.url()) && queries.push(new URL(sent.url()).searchParams.get("q")),
  );
  const session = await ann.context.newCDPSession(ann.page);
  await expect(field).toBeFocused();
  await session.send("Input.imeSetComposition", { text: "にほん", selectionStart: 3, selectionEnd: 3 });
  await expect(selected).toContainText("にほん");
  // A timer that begins later and is longer than the search's delay ends after it.
  await ann.page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 400)));
  await session.send("Input.insertText", { text: "日本" });
  await expect(hits).toContainText(["日本の予算"]);
  assert.deepEqual(queries, ["日本"]);
});

test("finds only rooms while offline, says so, and adds the messages when the connection returns", async () => {
  await ann.context.setOffline(true);
  await field.fill("budget");
  await expect(ann.id("palette-failure")).toContainText("You're offline");
  await expect(selected).toContainText("budget");
  await ann.context.setOffline(false);
  await expect(hits).toHaveCount(5);
  await expect(ann.id("palette-failure")).toHaveCount(0);
});
