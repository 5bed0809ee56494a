// What was on the screen is read on every device, an answered mention stops counting, and the messages
// that a link jumps over can be kept unread.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { hears, listen } from "../src/keys.mjs";
import { deviceAt, post, roomWith } from "../src/lists.mjs";
import { stripes } from "../src/pictures.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };
const { browser, cluster, users } = await setUp({ users: ["ben", "ann"] });
const [ben, ann] = users;
/** Ann's second device, which shows only lists. */
let laptop;

const lines = (name, count) => numbered(name, count, { end: "." });
const replies = (room, root, bodies) =>
  request(
    ben,
    bodies.map((body) => ({ t: "send", room, body, reply_to: root })),
  );
const open = (path) => ann.page.goto(`${cluster.url}/#/${path}`);
const unreadIn = async (user, name) => Number(await user.room(name).getAttribute("data-unread-count"));
const mentionRow = (text) => laptop.id("mention-row").filter({ hasText: text });
const inThread = (text) => ann.id("panel-message").filter({ hasText: text });
const belowScreen = (list) =>
  list.evaluate((element) => {
    const end = element.getBoundingClientRect().bottom + 8;
    return [...element.querySelectorAll("article")].filter((row) => row.getBoundingClientRect().bottom > end)
      .length;
  });
const scrollBy = (list, top) => list.evaluate((element, by) => element.scrollBy(0, by), top);

async function answer(text) {
  await ann.id("reply-field").fill(text);
  await ann.id("reply-field").press("Enter");
  await expect(inThread(text)).toHaveAttribute("data-state", "applied");
}

before(async () => {
  laptop = await deviceAt(browser, cluster, ann, "mentions");
  users.push(laptop);
});

test("reads a room as far as it was on the screen, and keeps the line in its place", async () => {
  const room = await roomWith(ben, "design", ann);
  await post(ben, room, "@ann please sign off");
  await sendAll(ben, "design", lines("line", 80));
  await expect(laptop.room("design")).toHaveAttribute("data-mentions", "1");
  await ann.enter("design");
  await expect(mentionRow("sign off")).toHaveAttribute("data-unread", "false");
  await expect(ann.page).not.toHaveTitle(/^\(\d/);
  for (const distance of [0, 500]) {
    await scrollBy(ann.id("history"), distance);
    const rest = await belowScreen(ann.id("history"));
    assert.ok(rest > 1 && rest < 80, `${rest}`);
    await expect(ann.id("jump-latest")).toHaveText(`${rest} new messages`);
    await expect.poll(() => unreadIn(laptop, "design")).toBe(rest);
  }
  await ann.page.keyboard.press("Control+k");
  await ann.page.locator("dialog[open]").waitFor();
  await ann.page.keyboard.press("Escape");
  await expect(ann.page.locator(".new-line + article")).toContainText("sign off");
  await ann.id("jump-latest").click();
  await expect(laptop.room("design")).toHaveAttribute("data-unread", "false");
});

test("opens at the first of more new messages than the history shows at once", async () => {
  await roomWith(ben, "busy", ann);
  await sendAll(ben, "busy", lines("item", 140));
  await ann.enter("busy");
  await expect(ann.message("item 1.")).toBeInViewport();
  await expect(ann.message("item 140.")).toHaveCount(0);
  await expect(ann.id("jump-latest")).toHaveText("Jump to latest");
  await ann.page.keyboard.press("Escape");
});

test("reads the mention that a link shows, and can keep the messages above it unread", async () => {
  const room = await roomWith(ben, "budget", ann);
  await sendAll(ben, "budget", lines("figure", 60));
  const seq = await post(ben, room, "@ann do you agree?");
  await expect(mentionRow("agree")).toHaveAttribute("data-unread", "true");
  await open(`rooms/${room}/${seq}`);
  await expect(mentionRow("agree")).toHaveAttribute("data-unread", "false");
  await expect(laptop.room("budget")).toHaveAttribute("data-unread", "false");
  await checkScreen(ann.page, "skipped-unread", SIZES);
  await ann.id("skipped-keep").click();
  await expect(ann.id("skipped-unread")).toHaveCount(0);
  await expect(mentionRow("agree")).toHaveAttribute("data-unread", "true");

  await ann.act("do you agree?", "reply");
  await answer("I do");
  await expect(mentionRow("agree")).toHaveAttribute("data-unread", "false");
  await laptop.page.reload();
  for (const user of [ann, laptop]) {
    await expect(user.room("budget")).toHaveAttribute("data-unread-count", "61");
    await expect(user.id("list-mentions").locator(".call-count")).toHaveCount(0);
  }
  await ann.id("close-panel").click();
  await ann.enter("general");
  await open(`rooms/${room}/${seq}`);
  await ann.id("skipped-show").press("Enter");
  await expect(ann.message("figure 1.")).toBeInViewport();
  await expect(ann.id("skipped-unread")).toHaveCount(0);
  await expect(ann.page.locator(".new-line + article")).toContainText("figure 1.");
  await expect(laptop.room("budget")).toHaveAttribute("data-unread", "false");
});

test("reads a mention that is seen in its thread beside a list", async () => {
  await ann.id("list-threads").click();
  const room = await roomWith(ben, "print", ann);
  const root = await post(ben, room, "@ann which paper?");
  await post(ben, room, "another subject");
  await replies(room, root, ["the heavy one?"]);
  await expect(laptop.room("print")).toHaveAttribute("data-unread-count", "2");
  await ann.id("thread-reply").filter({ hasText: "heavy" }).click();
  await expect(mentionRow("paper")).toHaveAttribute("data-unread", "false");
  await expect(laptop.room("print")).toHaveAttribute("data-unread-count", "1");
  await ann.id("close-panel").click();
});

test("reads a thread as far as it was on the screen", async () => {
  const room = await roomWith(ben, "trip", ann);
  const root = await post(ann, room, "Where to?");
  await replies(room, root, lines("idea", 80));
  await open(`rooms/${room}/threads/${root}/${root + 60}`);
  await laptop.id("list-threads").click();
  await expect(inThread("idea 60.")).toBeInViewport();
  await expect(laptop.id("thread-row").first()).toContainText(`${await belowScreen(ann.id("thread"))} new`);
  await ann.id("skipped-keep").click();
  await expect(laptop.id("thread-row").first()).toContainText("80 new");
  await ann.id("close-panel").click();
  await open(`rooms/${room}/threads/${root}`);
  await expect(inThread("idea 1.")).toBeInViewport();
  for (const distance of [0, 400]) {
    await scrollBy(ann.id("thread"), distance);
    const rest = await belowScreen(ann.id("thread"));
    assert.ok(rest > 1 && rest < 80, `${rest}`);
    await expect(ann.id("thread-latest")).toHaveText(`${rest} new replies`);
    await expect(laptop.id("thread-row").first()).toContainText(`${rest} new`);
    await expect(laptop.id("thread-reply").first()).toContainText(`idea ${81 - rest}.`);
  }
  await expect(ann.id("thread").locator(".new-line + article")).toContainText("idea 1.");
  await ann.id("thread-latest").click();
  await expect(laptop.id("thread-reply")).toHaveCount(0);
});

test('marks only the last own message as "Sent", without narrowing a reply', async () => {
  const text = "Looks good to me, ship it today";
  for (const body of ["first", text]) await answer(body);
  await expect(ann.id("thread").locator(".state-mark")).toHaveCount(1);
  await expect(inThread(text).locator(".state-mark")).toHaveText("Sent");
  const height = async (body) => (await inThread(body).locator(".message-body").boundingBox()).height;
  assert.equal(await height(text), await height("first"));
  await checkScreen(ann.page, "sent-in-thread", SIZES);
  await ann.id("close-panel").click();
  for (const body of ["one", "two", "three"]) await ann.send(body);
  await expect(ann.id("history").locator("article:has(.state-mark)")).toHaveText([/three.*Sent/]);
});

test("names files and threads to screen readers, and lists new replies instead of the image", async () => {
  for (const user of [ann, ben]) await user.enter("general");
  await listen(ann);
  await ben.id("file-picker").setInputFiles(await stripes(ben, "logo.png", ["blue"]));
  await ben.id("send").click();
  await hears(ann, "ben: File: logo.png");
  const row = ann.id("message").last();
  await expect(row).toHaveAttribute("aria-label", /^ben, \d.*, logo\.png$/);
  const root = Number(await row.getAttribute("data-seq"));
  await replies(1, root, ["@ann too blue?", "or too dark?"]);
  await hears(ann, "ben replied in a thread: or too dark?");
  await expect(laptop.id("thread-reply")).toHaveText([/too blue/, /too dark/]);
  await expect(laptop.id("thread-row").first()).toContainText("File: logo.png");
  await expect(laptop.id("file-image")).toHaveCount(0);
  await checkScreen(laptop.page, "threads-new-replies", SIZES);
});

test("shows the first of the messages that a new connection brings, and keeps the rest unread", async () => {
  await ann.context.setOffline(true);
  await ann.page.locator('[data-testid="banner"]').waitFor();
  await sendAll(ben, "general", lines("meanwhile", 60));
  await ann.context.setOffline(false);
  await expect(ann.message("meanwhile 60.")).toBeAttached();
  await expect(ann.message("meanwhile 1.")).toBeInViewport();
  await expect(ann.id("jump-latest")).toHaveText(`${await belowScreen(ann.id("history"))} new messages`);
});
