// A request that cannot reach the cluster is shown as pending, also after a reload. The user can cancel
// it, and then it never takes effect.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["alice", "bob"] });
const [alice, bob] = users;

before(async () => {
  await alice.createRoom("prices");
  await bob.joinRoom("prices");
  await alice.send("Price: 100");
  await alice.send("Closed on floor one");
  await bob.sees("Closed on floor one");
  await alice.committed(2);
});

const pending = (what) => alice.page.locator(`[data-testid="waiting"] [data-what="${what}"]`);

async function goOffline() {
  await alice.context.setOffline(true);
  await alice.page.locator('[data-testid="banner"][data-kind="offline"]').waitFor();
}

/** Returns after all earlier requests, because the message is the last one. */
async function goOnline(message) {
  await alice.context.setOffline(false);
  await alice.send(message);
  await bob.sees(message, 30_000);
}

test("never saves an edit that was cancelled while offline", async () => {
  await goOffline();
  await alice.act("Price", "edit");
  await alice.id("edit-field").fill("Price: 900");
  await alice.id("edit-field").press("Enter");
  await alice.id("edit-waiting").filter({ hasText: "Not saved yet" }).waitFor();
  await alice.page.getByRole("button", { name: "Cancel" }).click();
  await goOnline("back after the edit");
  assert.equal((await bob.messages())[0].text, "Price: 100");
  await expect(bob.message("Price: 100").getByTestId("edited")).toHaveCount(0);
});

test("saves only the last of two edits that were made while offline", async () => {
  await goOffline();
  await alice.act("floor", "edit");
  for (const floor of ["two", "three"]) {
    await alice.id("edit-field").fill(`Closed on floor ${floor}`);
    await alice.id("edit-field").press("Enter");
  }
  await goOnline("back after two edits");
  await bob.act("Closed on floor three", "versions");
  await bob.id("versions").filter({ hasText: "Closed on floor one" }).waitFor();
  await expect(bob.id("versions").filter({ hasText: "floor two" })).toHaveCount(0);
  await bob.id("close-panel").click();
  await alice.id("edit-field").waitFor({ state: "detached" });
});

test("shows a pending deletion, reaction, pin and new name, and cancels them", async () => {
  await goOffline();
  await alice.act("Price", "react");
  await alice.page.locator('[data-testid="emoji-picker"] [data-emoji="👍"]').click();
  await alice.act("Price", "pin");
  await alice.act("Price", "delete");
  await alice.id("confirm").click();
  await alice.id("room-settings").click();
  await alice.id("room-new-name").fill("costs");
  await alice.id("room-save").click();
  await alice.page.keyboard.press("Escape");
  for (const what of ["react", "pin", "delete", "rename"]) await pending(what).waitFor();
  await pending("delete").filter({ hasText: "Price: 100" }).waitFor();
  for (const what of ["react", "delete", "rename"]) {
    await pending(what).getByTestId("cancel-request").click();
    await pending(what).waitFor({ state: "detached" });
  }
  // Clicking "Pin" again cancels the pending request.
  await alice.act("floor three", "pin");
  await pending("pin").filter({ hasText: "floor three" }).waitFor();
  await alice.act("floor three", "pin");
  await pending("pin").filter({ hasText: "floor three" }).waitFor({ state: "detached" });
  await goOnline("back after the others");
  // The first pin was not cancelled.
  await bob.id("notice").filter({ hasText: "alice pinned a message" }).waitFor();
  await expect(bob.id("notice").filter({ hasText: "pinned" })).toHaveCount(1);
  await alice.id("waiting").waitFor({ state: "detached" });
  assert.equal((await bob.messages())[0].text, "Price: 100");
  await expect(bob.id("reaction")).toHaveCount(0);
  await bob.room("prices").waitFor();
  await expect(bob.room("costs")).toHaveCount(0);
});

test("does not create a room that was cancelled while offline", async () => {
  await goOffline();
  await alice.id("new-room").click();
  await alice.id("new-room-name").fill("cancelled");
  await alice.id("new-room-submit").click();
  await alice.page.locator("dialog").getByRole("button", { name: "Cancel" }).click();
  await goOnline("back after the room");
  await expect(alice.room("cancelled")).toHaveCount(0);
});

test("saves after a reload what was changed while offline, and reports what is refused", async () => {
  await alice.send("Opens at nine");
  await alice.send("Closes at five");
  await bob.send("See you there");
  await alice.sees("See you there");
  await alice.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await goOffline();
  await alice.act("Opens", "edit");
  await alice.id("edit-field").fill("Opens at ten");
  await alice.id("edit-field").press("Enter");
  await alice.id("edit-waiting").filter({ hasText: "Not saved yet" }).waitFor();
  await alice.act("Closes", "delete");
  await alice.id("confirm").click();
  await alice.act("See you", "react");
  await alice.page.locator('[data-testid="emoji-picker"] [data-emoji="👍"]').click();
  await alice.id("room-settings").click();
  // Taken by another room before alice is back.
  await alice.id("room-new-name").fill("taken");
  await alice.id("room-save").click();
  await alice.page.keyboard.press("Escape");
  await pending("rename").waitFor();
  await alice.page.reload();
  for (const what of ["edit", "delete", "react", "rename"]) await pending(what).waitFor();
  await bob.createRoom("taken");
  await bob.enter("prices");

  await alice.context.setOffline(false);
  await bob.sees("Opens at ten", 30_000);
  await bob.message("See you").getByTestId("reaction").filter({ hasText: "👍" }).waitFor();
  await bob.message("Closes at five").waitFor({ state: "detached" });
  await alice.id("toast").filter({ hasText: "already taken" }).waitFor();
  await alice.id("waiting").waitFor({ state: "detached" });
  // No draft of the edit is left.
  await alice.act("Opens", "edit");
  await expect(alice.id("edit-field")).toHaveValue("Opens at ten");
  await alice.page.keyboard.press("Escape");
});
