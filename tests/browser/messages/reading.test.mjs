// A room opens where reading ended, and counts as read as far as it was on the screen. Replies
// are folded into their thread.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["alice", "bob"] });
const [alice, bob] = users;

before(async () => {
  await alice.createRoom("design");
  await alice.enter("design");
  await bob.joinRoom("design");
  await alice.send("an old message");
  await bob.sees("an old message");
  await bob.enter("general");
});

const newLine = () => bob.page.locator(".new-line");
const unread = (count) => bob.room("design").and(bob.page.locator(`[data-unread-count="${count}"]`));
const sendLines = async (from, to) => {
  await sendAll(alice, "design", numbered("line", to - from + 1, { from, end: "." }));
  await alice.page
    .locator('[data-testid="message"][data-seq]')
    .filter({ hasText: `line ${to}.` })
    .waitFor({ timeout: 60_000 });
};
const isOnScreen = (locator) =>
  locator.evaluate((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    const list = element.closest(".history").getBoundingClientRect();
    return top >= list.top && bottom <= list.bottom;
  });

test("opens a room at its first new message, and marks it as read at its end", async () => {
  await sendLines(1, 40);
  await unread(40).waitFor();
  await bob.enter("design");
  await newLine().waitFor();
  await expect.poll(() => isOnScreen(newLine())).toBe(true);
  assert.ok(await isOnScreen(bob.message("line 1.")));
  await expect(unread(40)).toHaveCount(0);
  await expect(unread(""), "the end was not on the screen").toHaveCount(0);
  await bob.id("history").hover();
  await bob.page.mouse.wheel(0, 10_000);
  await unread("").waitFor();
});

test("returns to the place in a room after looking into another one", async () => {
  await bob.page.mouse.wheel(0, -400);
  await bob.id("jump-latest").waitFor();
  const top = () => bob.message("line 20.").evaluate((one) => one.getBoundingClientRect().top);
  const before_px = await top();
  await bob.enter("general");
  await bob.enter("design");
  await bob.sees("line 20.");
  assert.ok(Math.abs((await top()) - before_px) < 2, `${await top()} instead of ${before_px}`);
  await bob.id("jump-latest").click();
});

test("marks messages as unread from one on, until Esc", async () => {
  await bob.act("line 39.", "unread");
  await bob.id("toast").filter({ hasText: "Marked as unread" }).waitFor();
  await unread(2).waitFor();
  await expect.poll(() => isOnScreen(newLine())).toBe(true);
  await bob.message("line 30.").hover();
  await expect(unread(2), "stays unread while the room is open").toHaveCount(1);
  await bob.page.keyboard.press("Escape");
  await unread("").waitFor();
});

test("folds replies into a strip at their message", async () => {
  await bob.act("line 38.", "reply");
  for (const reply of ["the first reply", "the **second** reply"]) {
    await bob.id("reply-field").fill(reply);
    await bob.id("reply-field").press("Enter");
  }
  await bob.id("close-panel").click();
  const strip = alice.message("line 38.").getByTestId("thread-link");
  await strip.filter({ hasText: "2 replies" }).waitFor();
  await strip.and(alice.page.locator('[data-new="true"]')).waitFor();
  await expect(alice.id("message").filter({ hasText: "the first reply" })).toHaveCount(0);
  await strip.click();
  await alice.id("thread").filter({ hasText: "the second reply" }).waitFor();
  // The messages of a thread have the same actions, and a click leads to its own field.
  const second = alice.id("thread").getByTestId("panel-message").filter({ hasText: "second" });
  await second.hover();
  await second.getByTestId("quick-reaction").first().click();
  await bob.act("line 38.", "reply");
  await bob.id("thread").getByTestId("reaction").waitFor();
  await bob.id("thread").getByTestId("panel-message").last().press("Enter");
  await bob.id("menu-edit").click();
  await bob.id("edit-field").fill("the changed reply");
  await bob.id("edit-field").press("Enter");
  await alice.id("thread").filter({ hasText: "the changed reply" }).waitFor();
  await alice.id("thread").locator(".message-body").first().click();
  assert.equal(await alice.id("reply-field").evaluate((one) => one === document.activeElement), true);
  await bob.id("close-panel").click();
  await strip.and(alice.page.locator('[data-new="false"]')).waitFor();
  await alice.id("close-panel").click();
});

test("shows late replies at their own place, with plain text of the message", async () => {
  await alice.send("the **new** start page");
  await bob.sees("the new start page");
  await sendLines(41, 95);
  await bob.id("history").hover();
  await bob.page.mouse.wheel(0, -10_000);
  await bob.act("the new start page", "reply");
  await bob.id("reply-field").fill("I like it");
  await bob.id("reply-field").press("Enter");
  const late = alice.id("late-replies");
  await late.filter({ hasText: "to alice: the new start page" }).waitFor();
  await late.getByTestId("thread-link").click();
  await alice.id("thread").filter({ hasText: "I like it" }).waitFor();
  await alice.id("close-panel").click();
  await bob.id("close-panel").click();
});

test("scrolls down from old messages without jumping to the newest, and reaches them", async () => {
  await alice.createRoom("archive");
  await alice.enter("archive");
  // All rows are equally high, so that the list has the same height with others of them.
  await sendAll(alice, "archive", numbered("entry", 500, { end: "." }));
  await alice.sees("entry 500.");
  const list = alice.id("history");
  const wheel = async (by_px, wanted) => {
    await list.hover();
    for (let step = 0; step < 200 && (await alice.message(wanted).count()) === 0; step += 1) {
      await alice.page.mouse.wheel(0, by_px);
      await alice.page.waitForTimeout(30);
    }
    await alice.message(wanted).waitFor();
  };
  await wheel(-2_000, "entry 1.");
  const below = alice.id("message").last();
  const last = await below.textContent();
  await list.evaluate((element) => {
    element.scrollTop = element.scrollHeight;
  });
  // More rows are added below, and the one that was the last stays where it is.
  await alice.page.waitForFunction((text) => {
    const rows = [...document.querySelectorAll('[data-testid="message"]')];
    return rows.at(-1).textContent !== text;
  }, last);
  await alice.page.waitForTimeout(300);
  await expect(alice.message("entry 500.")).toHaveCount(0);
  await wheel(2_000, "entry 500.");
  await alice.enter("design");
});

test("writes to the author of a message with two clicks", async () => {
  await alice.enter("general");
  await bob.enter("general");
  await bob.send("hello, @alice");
  await alice.sees("hello, @alice");
  await alice.message("hello").locator(".message-author").click();
  await alice.id("profile-card").filter({ hasText: "bob" }).waitFor();
  await alice.id("profile-mention").click();
  await expect(alice.id("composer")).toHaveValue("@bob ");
  await alice.id("composer").fill("");
  await alice.message("hello").locator(".message-side [data-user]").click();
  await alice.id("profile-message").click();
  await alice.page.waitForFunction(() => document.title.includes("bob"));
  await alice.send("only for you");
  await bob.page.locator('[data-testid="room-item"][data-mentions="1"]').first().waitFor();
});

test("offers to join the room of a link, and then shows the message", async () => {
  await alice.createRoom("plans");
  await alice.enter("plans");
  await alice.send("the plan for Monday");
  const message = alice.page.locator('[data-testid="message"][data-seq]').filter({ hasText: "Monday" });
  const seq = await message.getAttribute("data-seq");
  const room = await alice.page.evaluate(() => location.hash);
  await bob.page.goto("about:blank");
  await bob.page.goto(`${cluster.url}/${room}/${seq}`);
  await bob.id("join-other-room").click();
  await bob.id("composer").waitFor();
  await bob.page.locator(".message-target").filter({ hasText: "the plan for Monday" }).waitFor();

  await bob.page.goto(`${cluster.url}/#/rooms/999/3`);
  await bob.id("other-room").filter({ hasText: "no longer exists" }).waitFor();
  await bob.page.goto(`${cluster.url}/${room}/9999`);
  await bob.id("toast").filter({ hasText: "couldn't be found" }).waitFor();
});

test("keeps the reader's place when a card arrives late in a row above", async () => {
  await alice.createRoom("cards");
  await bob.joinRoom("cards");
  await sendAll(alice, "cards", numbered("row", 60, { end: "." }));
  await bob.sees("row 60.");
  const address = bob.page.url();
  const room = Number(/rooms\/(\d+)/.exec(address)[1]);
  const row = (number) => bob.message(`row ${number}.`);
  const seqOf = async (number) => Number(await row(number).getAttribute("data-seq"));
  const topOf = async (number) => (await row(number).boundingBox()).y;
  const link = `${address}/${await seqOf(1)}`;
  const staysWhileGrowing = async (read, above) => {
    const before = await topOf(read);
    await request(alice, [{ t: "edit", room, seq: await seqOf(above), body: `row ${above}. ${link}` }]);
    await row(above).getByTestId("message-card").waitFor();
    await expect.poll(async () => Math.abs((await topOf(read)) - before)).toBeLessThan(2);
  };
  await staysWhileGrowing(60, 58);

  await bob.page.goto(`${address}/${await seqOf(30)}`);
  await expect(row(30)).toBeFocused();
  await staysWhileGrowing(30, 29);

  await bob.id("composer").focus();
  await row(20).evaluate((one) => {
    one.scrollIntoView();
    one.closest(".history").scrollTop -= 10;
  });
  await staysWhileGrowing(24, 19);
  await staysWhileGrowing(24, 3);
});
