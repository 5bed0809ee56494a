// What a user is typing never continues in another room or thread.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { meet } from "../src/conversation.mjs";
import { expect } from "../../support/expect.mjs";
import { idOf } from "../src/lists.mjs";
import { request } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({
  users: ["ben", ["ann", { permissions: ["clipboard-read", "clipboard-write"] }]],
});
const [ben, ann] = users;

async function replyIn(room) {
  await meet(ben, ann, room);
  await ben.send("What do we offer?");
  await ann.act("What do we offer?", "reply");
  await ann.id("reply-field").pressSequentially("The offer is ");
}

/** Types on without looking, and checks that no message field has taken it. */
async function typesIntoNothing() {
  await ann.page.keyboard.type("52,000\nor 53,000");
  const texts = await ann.page.locator("textarea").evaluateAll((fields) => fields.map(({ value }) => value));
  assert.doesNotMatch(texts.join(), /000/);
  await expect(ann.id("message").filter({ hasText: "000" })).toHaveCount(0);
}

test("shows a notice and the draft to a user who is removed while typing", async () => {
  await meet(ben, ann, "plans");
  await ann.id("composer").pressSequentially("The offer is");
  await ben.id("room-members").click();
  await ben.page.locator('[data-person="ann"] [data-testid="member-menu"]').click();
  await ben.id("remove-member").click();
  await ben.id("confirm").click();
  await ben.page.locator('[data-person="ann"]').waitFor({ state: "detached" });
  await ben.page.keyboard.press("Escape");
  await ann.page.getByRole("heading", { name: "You're no longer in #plans" }).waitFor();
  await typesIntoNothing();
  assert.deepEqual(await findings(ann.page), []);
  await ann.id("copy-unsent-text").click();
  assert.equal(await ann.page.evaluate(() => navigator.clipboard.readText()), "The offer is");
  await ann.page.reload();
  await expect(ann.id("unsent-text")).toHaveText("The offer is");
});

test("keeps the reply of a user who leaves on another device", async () => {
  await replyIn("offers");
  await request(ann, [{ t: "leave", room: "offers" }]);
  await expect(ann.id("unsent-text")).toHaveText("The offer is");
  await typesIntoNothing();
});

test("gives the room's field nothing of a reply whose thread has closed, until a click", async () => {
  await replyIn("prices");
  await ann.page.goBack();
  await ann.id("side-panel").waitFor({ state: "detached" });
  await typesIntoNothing();
  await ann.page.locator(".bar-heading").click();
  await ann.page.keyboard.type("hello");
  await expect(ann.id("composer")).toHaveValue("hello");
});

test("gives no text to the room that a notification opens", async () => {
  await meet(ben, ann, "secrets");
  await ann.id("composer").pressSequentially("The offer is ");
  await ann.page.evaluate(() => {
    const data = { open: { room: 1, seq: 1 } };
    navigator.serviceWorker.dispatchEvent(new MessageEvent("message", { data }));
  });
  await ann.opened("general");
  await typesIntoNothing();
});

test("keeps the field and its text when the room is archived and restored", async () => {
  await replyIn("old");
  for (const archived of [true, false]) {
    await request(ben, [{ t: "archive", room: "old", archived }]);
    await expect(ann.id("composer")).toHaveCount(archived ? 0 : 1);
    await ann.page.keyboard.type("5");
  }
  await expect(ann.id("reply-field")).toHaveValue("The offer is 55");
});

test("opens another room for a user who leaves by their own click", async () => {
  await meet(ben, ann, "kitchen");
  await ann.id("room-settings").click();
  await ann.id("leave-room").click();
  await ann.id("confirm").click();
  await ann.opened("general");
});

test("moves the focus from search to the composer only when another room opens", async () => {
  await meet(ben, ann, "garden");
  await ann.id("search").click();
  await ann.id("search-field").fill("secret ");
  await request(ann, [{ t: "leave", room: "garden" }]);
  await expect(ann.id("composer")).toHaveCount(0);
  await request(ben, [{ t: "invite", room: "garden", user: await idOf(ann) }]);
  await ann.id("composer").waitFor();
  await expect(ann.id("search-field")).toBeFocused();
  await ann.page.keyboard.press("Alt+ArrowDown");
  await expect(ann.id("composer")).toBeFocused();
});
