// Editing, deleting, reacting, replying, pinning and linking, and unread counts on two devices of
// one user.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({
  users: ["alice", ["bob", { locale: "de-DE", colorScheme: "dark" }]],
});
const [alice, bob] = users;

test("shows an edit to all users, and keeps the original text", async () => {
  await alice.send("the meting is at nine");
  await bob.sees("the meting is at nine");
  await alice.act("the meting", "edit");
  await alice.id("edit-field").fill("the meeting is at nine");
  await alice.id("edit-field").press("Enter");
  await bob.sees("the meeting is at nine");
  await bob.message("the meeting").getByTestId("edited").waitFor();
  await bob.act("the meeting", "versions");
  await bob.id("versions").filter({ hasText: "the meting is at nine" }).waitFor();
  await bob.id("close-panel").click();
  await bob.message("the meeting").press("Enter");
  await bob.id("menu-reply").waitFor();
  await expect(bob.id("menu-edit"), "only the author can edit").toHaveCount(0);
  await bob.page.keyboard.press("Escape");
});

test("counts reactions once per user, and removes them again", async () => {
  await bob.act("the meeting", "react");
  await bob.id("find-emoji").fill("thumbs up");
  await bob.page.locator('[data-testid="emoji-picker"] [data-emoji="👍"]').click();
  const reaction = (person) => person.message("the meeting").getByTestId("reaction");
  await reaction(alice).filter({ hasText: "1" }).waitFor();
  await reaction(alice).click();
  await reaction(bob).filter({ hasText: "2" }).waitFor();
  await reaction(bob).click();
  await reaction(alice).filter({ hasText: "1" }).waitFor();
  await expect(reaction(alice)).toHaveAttribute("aria-pressed", "true");
});

test("shows a thread to both users", async () => {
  await bob.act("the meeting", "reply");
  await bob.id("reply-field").fill("which room?");
  await bob.id("reply-field").press("Enter");
  await alice.message("the meeting is at nine").getByTestId("thread-link").click();
  await alice.id("thread").filter({ hasText: "which room?" }).waitFor();
  await alice.id("reply-field").fill("the small one");
  await alice.id("reply-field").press("Enter");
  await bob.id("thread").filter({ hasText: "the small one" }).waitFor();
  await bob.id("thread").filter({ hasText: "2 Antworten" }).waitFor();
  await alice.id("close-panel").click();
  await bob.id("close-panel").click();
});

test("lists pinned messages", async () => {
  await bob.act("the meeting", "pin");
  await alice.id("notice").filter({ hasText: "bob pinned a message" }).waitFor();
  await alice.id("show-pins").click();
  await alice.id("pins").filter({ hasText: "the meeting" }).waitFor();
  await alice.id("close-panel").click();
});

test("removes the text of a deleted message for all users, also from history", async () => {
  await alice.send("a secret that nobody should have seen");
  await bob.sees("a secret that nobody");
  await alice.act("a secret", "delete");
  await alice.id("confirm").click();
  for (const person of [alice, bob]) {
    const text = person === alice ? "This message was deleted." : "Diese Nachricht wurde gelöscht.";
    await person.id("message").filter({ hasText: text }).waitFor();
    await expect(person.message("a secret")).toHaveCount(0);
  }
  await bob.page.reload();
  await bob.id("message").filter({ hasText: "Diese Nachricht wurde gelöscht." }).waitFor();
  const { pathname } = new URL(`${cluster.url}/api/v1/rooms/1/events`);
  const history = await bob.page.evaluate(async (url) => (await fetch(url)).text(), pathname);
  assert.doesNotMatch(history, /secret/);
});

test("opens a link to an old message together with its neighbours", async () => {
  await alice.createRoom("long");
  await alice.enter("long");
  await sendAll(alice, "long", numbered("line", 130, { end: "." }));
  const last = alice.message("line 130.").and(alice.page.locator("[data-seq]"));
  await last.waitFor({ timeout: 60_000 });
  const seq = await last.getAttribute("data-seq");
  const first = Number(seq) - 125;
  await bob.joinRoom("long");
  await bob.page.goto(`${cluster.url}/#/rooms/2/${first}`);
  await bob.sees("line 5.");
  const target = bob.page.locator(".message-target");
  await target.waitFor();
  await expect(target).toHaveText(/line 5\./);
  const box = await target.boundingBox();
  assert.ok(box !== null && box.y > 56 && box.y < 744, "the message is visible");
  await bob.id("jump-latest").click();
  await bob.sees("line 130.");
});

test("shows the same unread counts on two devices", async () => {
  await alice.enter("general");
  await bob.enter("general");
  const state = await bob.context.storageState();
  const phone = await browser.newContext({ storageState: state, viewport: { width: 390, height: 800 } });
  const page = await phone.newPage();
  await page.goto(cluster.url);
  const phoneRoom = (name) => page.locator(`[data-testid="room-item"][data-room-name="${name}"]`);
  await phoneRoom("long").waitFor();

  // Both devices show another room, so the messages stay unread.
  await bob.page.evaluate(() => document.activeElement?.blur());
  await bob.enter("long");
  await alice.send("one for everybody");
  await alice.send("one for @bob");
  await alice.send("one that is deleted");
  const unread = (where, count, mentions) =>
    where.and(
      where.page().locator(`[data-unread-count="${count}"][data-mentions="${mentions}"]`),
    );
  await unread(bob.room("general"), 3, 1).waitFor();
  await unread(phoneRoom("general"), 3, 1).waitFor();
  await expect(bob.page, "the title counts mentions only").toHaveTitle(/^\(1\)/);
  await alice.act("one that is deleted", "delete");
  await alice.id("confirm").click();
  await unread(bob.room("general"), 2, 1).waitFor();
  await unread(phoneRoom("general"), 2, 1).waitFor();

  // Reading on one device updates the other.
  await bob.enter("general");
  await unread(bob.room("general"), "", 0).waitFor();
  await unread(phoneRoom("general"), "", 0).waitFor();
  await expect(bob.page).not.toHaveTitle(/^\(/);

  // A device that was offline gets the read marker, too.
  await page.reload();
  await phoneRoom("general").waitFor();
  await unread(phoneRoom("general"), "", 0).waitFor();
  await phone.close();
});
