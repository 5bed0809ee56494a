// A message counts as read only when the user could see it, and a thread shows the reply that they
// came for.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { finds } from "../src/search.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const DAY_MS = 86_400_000;
const { users } = await setUp({ users: ["ann", ["ben", PHONE], "cleo"] });
const [ann, ben, cleo] = users;

const general = (user) => user.room("general");
const inThread = (user, text) => user.id("panel-message").filter({ hasText: text });
const reply = (to, bodies) =>
  request(
    cleo,
    bodies.map((body) => ({ t: "send", room: "general", body, reply_to: to })),
    8,
  );

/** Returns the `seq`. */
async function post(user, text) {
  await sendAll(user, "general", [text]);
  return Number(await ann.message(text).getAttribute("data-seq"));
}

async function staysUnreadUntil(user, text, uncover) {
  await post(cleo, text);
  await user.message(text).waitFor({ state: "attached" });
  await settle(user.page);
  await expect(general(user)).toHaveAttribute("data-unread-count", "1");
  await uncover();
  await expect(general(user)).toHaveAttribute("data-unread-count", "");
}

test("keeps a message unread behind a panel on a phone, but reads it beside one", async () => {
  for (const user of [ann, ben]) await user.id("search").click();
  await staysUnreadUntil(ben, "behind the search", () => ben.id("close-panel").tap());
  await expect(general(ann)).toHaveAttribute("data-unread-count", "");
  await ann.id("close-panel").click();
});

test("keeps a message unread behind a dialog", async () => {
  await ann.page.keyboard.press("Control+k");
  await staysUnreadUntil(ann, "behind the palette", () => ann.page.keyboard.press("Escape"));
});

test("keeps a message unread in a hidden tab", async () => {
  const become = (state) =>
    ann.page.evaluate((value) => {
      Object.defineProperty(document, "visibilityState", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, state);
  await become("hidden");
  await staysUnreadUntil(ann, "in a hidden tab", () => become("visible"));
});

test("keeps a message unread at a deserted computer, until the next touch", async () => {
  await ann.page.clock.setSystemTime(Date.now() + 6 * 60_000);
  await staysUnreadUntil(ann, "please call me", () => ann.page.mouse.move(600, 300));
  await expect(ann.page.locator(".new-line + article")).toContainText("please call me");
});

test("lands on a linked reply among hundreds, and stays there while more arrive", async () => {
  const root = await post(cleo, "The trip");
  await reply(root, numbered("early", 20));
  await reply(root, ["the door code"]);
  await reply(root, numbered("late", 220));
  await ann.page.goto(`${ann.page.url()}/${root + 21}`);
  const target = inThread(ann, "the door code");
  for (const arrive of [() => {}, () => ann.page.reload()]) {
    await arrive();
    await expect(target).toHaveClass(/message-target/);
    await expect(target).toBeInViewport();
  }
  await expect(inThread(ann, "The trip")).toHaveCount(1);
  await reply(root, ["one more"]);
  await expect(ann.id("thread-latest")).toHaveText("1 new reply");
  await expect(target).toBeInViewport();
  await ann.id("thread-latest").click();
  await reply(root, ["the very last"]);
  await expect(inThread(ann, "the very last")).toBeInViewport();
  await expect(ann.id("thread-latest")).toHaveCount(0);
  await ann.id("close-panel").click();
});

test("lands on the reply that a search has found in a long thread", async () => {
  const root = await post(cleo, "The move");
  await reply(root, ["the key is under the zebra"]);
  await reply(root, numbered("box", 30));
  await finds(ann, "zebra", 1);
  await ann.id("search-hit").click();
  await expect(inThread(ann, "box").nth(29)).toBeAttached();
  await expect(inThread(ann, "zebra")).toHaveClass(/message-target/);
  await expect(inThread(ann, "zebra")).toBeInViewport();
  await ann.id("close-panel").click();
});

test("edits the first message of an open thread in the panel", async () => {
  await reply(await post(ben, "Lunhc?"), ["Yes"]);
  await ben.message("Lunhc?").getByTestId("thread-link").tap();
  await inThread(ben, "Lunhc?").locator(".message-body").tap();
  await ben.id("menu-edit").tap();
  await ben.id("side-panel").getByTestId("edit-field").fill("Lunch?");
  await expect(ben.id("edit-field")).toHaveCount(1);
  await ben.page.getByRole("button", { name: "Save" }).tap();
  await ann.sees("Lunch?");
});

test("shows dates and present names in the panels", async () => {
  const seq = await post(cleo, "No training tomorrow");
  await reply(seq, ["A pity"]);
  await request(cleo, [{ t: "pin", room: "general", seq, on: true }]);
  await cleo.id("account").click();
  await cleo.id("account-name").fill("Cleopatra");
  await cleo.id("account-name").press("Enter");
  // A date includes its year only in another year.
  await ann.page.clock.setSystemTime(Date.now() + 400 * DAY_MS);
  await ann.message("No training tomorrow").getByTestId("thread-link").click();
  await inThread(ann, "A pity").waitFor();
  await expect(ann.id("thread").locator(".day")).toHaveText([/\d+ [A-Z][a-z]+/]);
  await ann.id("show-pins").click();
  await expect(ann.id("pins").locator("time")).toHaveText(/\d+ [A-Z][a-z]+ \d{4}/);
  await expect(ann.id("pins").locator("b")).toHaveText("Cleopatra");
  assert.deepEqual(await findings(ann.page), []);
});

test("removes the text above a file", async () => {
  const file = { name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("x") };
  await cleo.enter("general");
  await cleo.id("file-picker").setInputFiles(file);
  await cleo.send("wrong caption");
  await ann.sees("wrong caption");
  await cleo.act("wrong caption", "edit");
  await cleo.id("edit-field").fill("");
  await cleo.id("edit-field").press("Enter");
  await expect(ann.message("plan.txt")).not.toContainText("wrong caption");
});
