// Everyday jobs take one or two clicks. The page counts them, so a control that moves into a menu fails.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Ada", "Bob"] });
const [ada, bob] = users;

before(async () => {
  await bob.send("Lunch at noon?");
  await ada.sees("Lunch at noon?");
  await ada.page.evaluate(() => addEventListener("pointerdown", () => (globalThis.clicks += 1), true));
});

function job(name, clicks, run) {
  test(`${name}: ${clicks}`, async () => {
    await ada.page.evaluate(() => (globalThis.clicks = 0));
    await run();
    assert.equal(await ada.page.evaluate(() => globalThis.clicks), clicks);
  });
}

job("reacts with a thumb", 1, async () => {
  await ada.message("Lunch").hover();
  await ada.id("quick-reaction").filter({ hasText: "👍" }).click();
  await expect(bob.message("Lunch").getByTestId("reaction")).toContainText("👍");
});

job("replies in a thread", 1, async () => {
  await ada.act("Lunch", "reply");
  await expect(ada.id("reply-field")).toBeFocused();
  await ada.page.keyboard.type("Gladly\n");
  await bob.id("thread-link").waitFor();
  await ada.page.keyboard.press("Escape");
});

job("edits the last own message", 2, async () => {
  await ada.send("At the canteen");
  await ada.committed(2);
  await ada.act("At the canteen", "edit");
  await ada.id("edit-field").fill("At the park");
  await ada.id("edit-field").press("Enter");
  await bob.sees("At the park");
});

job("sends a file", 2, async () => {
  const choosing = ada.page.waitForEvent("filechooser");
  await ada.id("attach").click();
  await (await choosing).setFiles({ name: "menu.txt", mimeType: "text/plain", buffer: Buffer.from("Soup") });
  await ada.id("attachment").waitFor();
  await ada.id("send").click();
  await bob.id("file-card").waitFor();
});

job("marks as unread from a message on", 2, async () => {
  await ada.act("Lunch", "unread");
  await expect(ada.room("general")).toHaveAttribute("data-unread", "true");
});

job("joins another room", 2, async () => {
  await bob.createRoom("garden");
  await ada.id("browse-rooms").click();
  await ada.page.locator('[data-testid="join-room"][data-room-name="garden"]').click();
  await expect(ada.page).toHaveTitle(/garden/);
});

job("goes to the next mention", 1, async () => {
  await bob.enter("general");
  await expect(bob.page).toHaveTitle(/general/);
  await bob.send("@Ada are you coming?");
  await ada.page.locator('[data-testid="room-item"][data-mentions="1"]').click();
  await expect(ada.message("are you coming?")).toBeInViewport();
});

job("mutes a room", 2, async () => {
  await ada.id("room-notifications").click();
  await ada.page.locator('input[name="room-level"][value="nothing"]').check();
});
