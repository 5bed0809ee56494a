// Private, direct and archived rooms, and their members.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Ada", "Bob", "Eve"] });
const [ada, bob, eve] = users;

test("hides a private room from everyone but its members", async () => {
  await ada.createRoom("plans", { is_private: true });
  await ada.send("members only");
  await ada.id("room-members").click();
  await ada.id("add-member").click();
  await ada.page.locator('[data-testid="choose-person"][data-person="Bob"]').click();
  await ada.page.locator('[data-testid="members"] [data-person="Bob"]').waitFor();
  await bob.enter("plans");
  await bob.sees("members only");

  await eve.id("browse-rooms").click();
  await eve.page.locator(".browse-list", { hasText: "general" }).waitFor();
  await expect(eve.page.locator(".browse-list", { hasText: "plans" })).toHaveCount(0);
  await eve.page.keyboard.press("Escape");
  const room = /rooms\/(\d+)/.exec(ada.page.url())[1];
  const statuses = await eve.page.evaluate(
    (id) =>
      Promise.all(
        ["events", "members"].map(
          async (what) => (await fetch(`/api/v1/rooms/${id}/${what}`)).status,
        ),
      ),
    room,
  );
  assert.deepEqual(statuses, [404, 404]);

  // The room disappears as soon as a member is removed.
  await ada.page.locator('[data-person="Bob"] [data-testid="member-menu"]').click();
  await ada.id("remove-member").click();
  await ada.page.getByRole("dialog", { name: "Remove Bob from #plans?" }).waitFor();
  await ada.id("confirm").click();
  await bob.room("plans").waitFor({ state: "detached" });
  await ada.page.keyboard.press("Escape");
});

test("opens the same direct room for both users, named after the other one", async () => {
  for (const [from, to] of [
    [ada, "Eve"],
    [eve, "Ada"],
  ]) {
    await from.id("new-direct").click();
    await from.id("find-person").fill(to.toLowerCase());
    await from.page.locator(`[data-first="true"][data-person="${to}"]`).waitFor();
    await from.id("find-person").press("Enter");
    await from.id("open-direct").waitFor();
    await from.page.keyboard.press("Enter");
    await from.page.locator("h1", { hasText: to }).waitFor();
    await expect(from.id("room-members")).toHaveText(/2 members/);
  }
  await ada.send("only you");
  await eve.sees("only you");
  assert.equal(ada.page.url(), eve.page.url());
  await expect(bob.room("Ada")).toHaveCount(0);
});

test("restricts a room, makes it private and deletes it", async () => {
  /** @param {() => Promise<unknown>} change */
  async function changeControls(change) {
    await ada.id("room-controls").click();
    await change();
    await ada.id("save-controls").click();
    await ada.id("save-controls").waitFor({ state: "detached" });
  }
  await ada.createRoom("bulletin");
  await bob.joinRoom("bulletin");
  await ada.id("room-settings").click();
  await changeControls(() => ada.id("restrict-mentions").check());
  await bob.page.getByText("Ada changed the room controls").waitFor();
  await bob.id("composer").fill("@channel lunch?");
  await bob.id("composer").press("Enter");
  await expect(bob.id("field-error")).toHaveText(/Only some people can use @channel/);
  await expect(bob.id("composer")).toHaveValue("@channel lunch?");
  await bob.id("composer").fill("");

  await changeControls(() => ada.id("announcement-room").check());
  await expect(bob.id("composer-archived")).toHaveText(/announcement room/);
  await changeControls(() => ada.page.getByRole("checkbox", { name: "Bob" }).check());
  await bob.send("allowed now");
  await ada.sees("allowed now");

  await ada.id("make-private").click();
  await ada.id("confirm").click();
  await ada.id("make-private").waitFor({ state: "detached" });
  await ada.id("delete-room").click();
  await ada.id("confirm").click();
  await expect(ada.id("delete-room-name-hint")).toHaveText(/isn't the room's current name/);
  await ada.id("delete-room-name").fill("bulletin");
  await ada.id("confirm").click();
  await bob.room("bulletin").waitFor({ state: "detached" });
  await ada.createRoom("bulletin");
});

test("shows a new topic, a new name and archiving to other users", async () => {
  await ada.createRoom("lab");
  await bob.joinRoom("lab");
  // A member who did not create the room may set only its topic.
  await bob.id("room-settings").click();
  await bob.id("room-topic").fill("to be decided");
  await expect(bob.id("room-new-name")).toHaveCount(0);
  await bob.id("room-save").click();
  await ada.page.locator(".bar-heading", { hasText: "to be decided" }).waitFor();
  await bob.page.keyboard.press("Escape");
  await ada.id("room-settings").click();
  await ada.id("room-topic").fill("what we do here");
  await ada.id("room-new-name").fill("labor");
  await ada.id("room-save").click();
  await bob.room("labor").waitFor();
  await bob.page.locator(".bar-heading", { hasText: "what we do here" }).waitFor();
  // A field that was saved follows later changes, so that saving again does not undo them.
  await bob.id("room-settings").click();
  await bob.id("room-topic").fill("a better topic");
  await bob.id("room-save").click();
  await expect(ada.id("room-topic")).toHaveValue("a better topic");
  await bob.page.keyboard.press("Escape");
  await ada.id("archive-room").click();
  await ada.id("confirm").click();
  await bob.page.locator(".bar-heading", { hasText: "archived" }).waitFor();
  await bob.id("composer-archived").filter({ hasText: "no one can post" }).waitFor();
  await expect(bob.id("composer")).toHaveCount(0);
});

test("leaves a room, and joins it again from the palette", async () => {
  await bob.createRoom("tea-kitchen");
  await bob.send("the kettle is on");
  await eve.page.keyboard.press("Control+k");
  await eve.id("palette-field").fill("tea");
  await eve.page.locator('[role="option"]', { hasText: "tea-kitchen" }).click();
  await eve.sees("the kettle is on");
  await eve.id("join-other-room").click();
  await eve.id("composer").waitFor();
  await eve.id("room-settings").click();
  await eve.id("leave-room").click();
  // Enter cancels, and returns to the dialog of the room.
  await eve.page.keyboard.press("Enter");
  await eve.id("confirm").waitFor({ state: "detached" });
  await eve.id("leave-room").click();
  await eve.id("confirm").click();
  await eve.room("tea-kitchen").waitFor({ state: "detached" });
  await eve.page.locator("h1", { hasText: "tea-kitchen" }).waitFor({ state: "detached" });
  await eve.page.locator("dialog").waitFor({ state: "detached" });
  await bob.page.locator('[data-testid="history"]', { hasText: "Eve left" }).waitFor();
  await eve.page.keyboard.press("Control+k");
  await eve.id("palette-field").fill("tea");
  // The palette loads the public rooms when it opens.
  const selected = eve.page.locator('[role="option"][aria-selected="true"]');
  await selected.filter({ hasText: "tea-kitchen" }).waitFor();
  await eve.page.keyboard.press("Enter");
  await eve.sees("the kettle is on");
});
