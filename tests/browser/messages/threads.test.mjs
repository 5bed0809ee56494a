// A reply stays unread until it was seen in its thread, and the list "Unread" is enough to catch up.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1440, 900] };
const { browser, cluster, users } = await setUp({ chromium: { full: true }, users: ["ann", "ben", "cleo"] });
const [ann, ben] = users;
/** Ann's second device, which never shows a conversation. */
let laptop;

const reply = (to, bodies, fields = {}) =>
  request(
    ben,
    bodies.map((body) => ({ t: "send", room: "design", body, reply_to: to, ...fields })),
  );
const strip = (text) => ann.message(text).getByTestId("thread-link");
const inThread = (text) => ann.id("panel-message").filter({ hasText: text });
const calls = (user, list) => user.id(`list-${list}`).locator(".call-count");
const notified = () => laptop.page.evaluate(() => globalThis.shown.map(({ body }) => body));

/** Returns the `seq`. */
async function post(user, text) {
  await sendAll(user, "design", [text]);
  return Number(await ben.message(text).getAttribute("data-seq"));
}

before(async () => {
  await ben.createRoom("design");
  await ann.joinRoom("design");
  laptop = await Person.signIn(browser, cluster, "ann", PASSWORD);
  users.push(laptop);
  await laptop.id("list-threads").click();
});

test("keeps a mention in a reply unread until its thread is opened, on all devices", async () => {
  await ann.enter("general");
  await reply(await post(ben, "The new logo"), ["first draft", "@ann please approve", "by Friday"]);
  for (const user of [ann, laptop]) await expect(calls(user, "threads")).toHaveText("1");
  await expect(laptop.id("thread-row")).toContainText("2 new");
  await ann.enter("design");
  await expect(ann.room("design")).toHaveAttribute("data-unread", "false");
  await ann.page.reload();
  await expect(strip("The new logo")).toContainText("3 replies · 2 new @ you");
  await expect(calls(ann, "mentions")).toHaveText("1");
  await expect(ann.page).toHaveTitle(/^\(1\) /);
  await expect(ann.page.locator('link[rel="icon"]')).toHaveAttribute("href", /favicon-1/);
  await checkScreen(ann.page, "thread-news", SIZES);
  await strip("The new logo").click();
  await expect(ann.id("thread").locator(".new-line + article")).toContainText("please approve");
  for (const user of [ann, laptop]) await expect(calls(user, "threads")).toHaveCount(0);
  await expect(laptop.id("thread-row")).toHaveAttribute("data-unread", "false");
  await checkScreen(ann.page, "thread-followed", SIZES);
});

test("keeps a reply that was marked as unread so, while its thread stays open", async () => {
  await inThread("by Friday").press("Enter");
  await ann.id("menu-unread").click();
  await expect(laptop.id("thread-row")).toContainText("1 new");
  await expect(ann.id("thread").locator(".new-line + article")).toContainText("by Friday");
  await settle(ann.page);
  await ann.id("close-panel").click();
  await expect(strip("The new logo")).toContainText("1 new");
  await expect(ann.room("design")).toHaveAttribute("data-unread", "false");
  await strip("The new logo").click();
  await expect(laptop.id("thread-row")).toHaveAttribute("data-unread", "false");
});

test("keeps a reply unread that was marked so while its read marker waited in the gateway", async () => {
  await inThread("by Friday").press("Enter");
  await ann.id("menu-unread").click();
  await expect(laptop.id("thread-row")).toContainText("1 new");
  await ann.id("close-panel").click();
  await strip("The new logo").click();
  await expect(strip("The new logo")).toHaveAttribute("data-new", "false");
  await inThread("by Friday").press("Enter");
  await ann.id("menu-unread").click();
  await expect(strip("The new logo")).toContainText("1 new");
  await settle(ann.page);
  await ann.id("close-panel").click();
  await expect(strip("The new logo")).toContainText("1 new");
  await strip("The new logo").click();
  await expect(laptop.id("thread-row")).toHaveAttribute("data-unread", "false");
});

test("leaves a thread and follows it again with the bell", async () => {
  const root = Number(await ann.message("The new logo").getAttribute("data-seq"));
  await ann.page.getByRole("button", { name: "Stop following thread" }).click();
  await expect(laptop.id("thread-row")).toHaveCount(0);
  await ann.id("close-panel").click();
  await reply(root, ["not for her"]);
  await expect(strip("The new logo")).toContainText("4 replies");
  await expect(strip("The new logo")).toHaveAttribute("data-new", "false");
  await strip("The new logo").click();
  await ann.page.getByRole("button", { name: "Follow thread" }).click();
  await expect(ann.id("follow-thread")).toHaveAttribute("data-following", "true");
  await ann.id("close-panel").click();
  await reply(root, numbered("detail", 40, { end: "." }));
  await expect(strip("The new logo")).toContainText("40 new");
  await expect(ann.id("list-threads")).toHaveClass(/room-item-unread/);
  await expect(calls(ann, "threads")).toHaveCount(0);
});

test("opens a long thread at its first unread reply, and keeps the replies below the screen unread", async () => {
  await strip("The new logo").click();
  await expect(inThread("detail 1.")).toBeInViewport();
  await expect(ann.id("thread-latest")).toHaveText(/^[123]\d new replies$/);
  await expect(strip("The new logo")).toContainText(/· [123]\d new/);
  await ann.id("thread-latest").click();
  await expect(laptop.id("thread-row")).toHaveAttribute("data-unread", "false");
});

test("keeps a reply unread while a dialog covers its open thread", async () => {
  const root = Number(await ann.message("The new logo").getAttribute("data-seq"));
  await ann.page.keyboard.press("Control+k");
  await reply(root, ["behind the palette"]);
  await inThread("behind the palette").waitFor({ state: "attached" });
  await settle(ann.page);
  await expect(strip("The new logo")).toContainText("1 new");
  await ann.page.keyboard.press("Escape");
  await expect(strip("The new logo")).toHaveAttribute("data-new", "false");
});

test("sends one reply to the room too, where it leads to its thread", async () => {
  await ann.page.getByLabel("Also send to #design").check();
  for (const text of ["Approved", "thanks for waiting"]) {
    await ann.id("reply-field").fill(text);
    await ann.id("reply-field").press("Enter");
    await inThread(text).waitFor();
  }
  await expect(ann.id("also-sent")).toHaveCount(1);
  await ben.message("Approved").getByRole("button", { name: "Replied in a thread: The new logo" }).click();
  await ben.id("thread").getByText("thanks for waiting").waitFor();
  await expect(ben.message("thanks for waiting")).toHaveCount(0);
  await checkScreen(ann.page, "thread-also-sent", SIZES);
  await ann.id("reply-field").fill("@channel look");
  await expect(ann.page.getByLabel("Also sent to #design, because of @channel")).toBeChecked();
  await ann.id("reply-field").fill("");
  for (const user of [ann, ben]) await user.id("close-panel").click();
});

test("names a thread without a text by its file", async () => {
  await ann
    .id("file-picker")
    .setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("x") });
  await ann.id("send").click();
  await reply(Number(await ben.message("plan.txt").getAttribute("data-seq")), ["a good plan"]);
  await laptop.id("thread-row").filter({ hasText: "plan.txt" }).locator("time").click();
  await laptop.id("thread").getByText("a good plan").waitFor();
  await expect(strip("plan.txt")).toHaveAttribute("data-new", "false");
  await checkScreen(laptop.page, "threads-beside", SIZES);
  await laptop.id("close-panel").click();
});

test("notifies an open page of replies, and obeys a pause from another device at once", async () => {
  const root = await post(ann, "An old question");
  await sendAll(ben, "design", numbered("filler", 60), 8);
  await laptop.context.addInitScript(() => {
    globalThis.shown = [];
    Document.prototype.hasFocus = () => false;
    Object.defineProperty(Notification, "permission", { value: "granted" });
    const close = (one) => globalThis.shown.splice(globalThis.shown.indexOf(one) >>> 0, 1);
    ServiceWorkerRegistration.prototype.getNotifications = async () => [...globalThis.shown];
    ServiceWorkerRegistration.prototype.showNotification = async (title, options) => {
      const one = { title, ...options, close: () => close(one) };
      globalThis.shown.push(one);
    };
  });
  await laptop.page.reload();
  await laptop.page.evaluate(() => navigator.serviceWorker.ready);
  await laptop.id("notifications").click();
  await laptop.id("notifications-device").click();
  await reply(root, ["a late answer"]);
  await expect.poll(notified).toEqual(["a late answer"]);

  await ann.id("notifications").click();
  await ann.id("notification-keywords").fill("tulip、桜，梅");
  await ann.id("notifications-save").click();
  await expect(laptop.id("notification-keywords")).toHaveValue("tulip, 桜, 梅");
  await ann.id("notifications-pause-hour").click();
  await laptop.id("notifications-pause-until").waitFor();
  await reply(root, ["during the pause"]);
  await expect(laptop.id("thread-row").first()).toContainText("2 new");
  await ann.id("notifications-pause-end").click();
  await laptop.id("notifications-pause-hour").waitFor();
  await reply(root, ["after the pause"]);
  await expect.poll(notified).toEqual(["a late answer", "after the pause"]);
  await ann.page.keyboard.press("Escape");
  await ann.page.goto(`${ann.page.url()}/threads/${root}`);
  await expect.poll(notified).toEqual([]);
  await ann.id("close-panel").click();
});

test("shows the unread messages in cards, and reads only those that the user marks", async () => {
  await ann.id("list-unread").click();
  const root = await post(ann, "Which font?");
  await reply(root, ["the round one"]);
  await sendAll(ben, "general", [...numbered("news", 70, { end: "." }), "@ann the invoice", "🎉"]);
  await sendAll(ben, "design", ["a sketch"]);
  const people = await ben.page.evaluate(async () => (await (await fetch("api/v1/people")).json()).people);
  await request(ben, [
    { t: "direct", people: people.filter(({ name }) => /^(ann|cleo)$/.test(name)).map(({ id }) => id) },
  ]);
  await ben.enter("ann, cleo");
  await ben.send("lunch, you two?");
  await ann.id("unread-room").filter({ hasText: "lunch, you two?" }).waitFor();
  await ann.page.reload();
  const cards = ann.page.locator(".unread-card");
  await expect(cards.locator("header")).toContainText([
    "ben, cleo · Group of 3 · 1 new",
    "#general · 72 new @ you",
    "Thread in #design · 1 new",
    "#design",
  ]);
  const general = cards.filter({ hasText: "#general" });
  await expect(general.locator(".message-body")).toHaveText([
    ...numbered("news", 10, { end: "." }),
    "@ann the invoice",
  ]);
  await expect(ann.id("unread-thread")).toContainText(/Which font\?.*the round one/);
  await checkScreen(ann.page, "unread-reader", SIZES);
  await general.getByRole("button", { name: "Show 50 more" }).click();
  await general.getByRole("button", { name: "Show 11 more" }).click();
  await expect(general.locator("article")).toHaveCount(72);
  await ann.act("the invoice", "pin");
  await expect(ann.message("the invoice")).toContainText("Pinned");
  await expect(ann.room("general")).toHaveAttribute("data-unread-count", "72");
  await general.getByTestId("mark-read").press("Enter");
  await expect(laptop.room("general")).toHaveAttribute("data-unread", "false");
  await expect(ann.id("unread-thread").getByTestId("mark-read")).toBeFocused();
  await expect(ann.id("unread-thread")).toBeInViewport();
  await ann.page.keyboard.press("Enter");
  await expect(laptop.id("list-threads")).not.toHaveClass(/room-item-unread/);
  await expect(cards).toHaveCount(2);
  await reply(root, ["or the square one"]);
  await expect(cards).toHaveCount(3);
  await ann.id("mark-all-read").click();
  await expect(ann.id("list")).toHaveText("You're all caught up.");
  await expect(laptop.id("list-unread")).not.toHaveClass(/room-item-unread/);
  assert.deepEqual(await findings(ann.page), []);
});

test("adds the cards of many unread rooms as the user scrolls", async () => {
  const names = numbered("room", 24).map((name) => name.replace(" ", "-"));
  await request(
    ben,
    names.map((name) => ({ t: "create", name })),
    8,
  );
  const { id: user } = await ann.page.evaluate(async () => (await (await fetch("api/v1/me")).json()).user);
  await request(
    ben,
    names.map((room) => ({ t: "invite", room, user })),
    8,
  );
  await request(
    ben,
    names.map((room) => ({ t: "send", room, body: "hello\nand\nwelcome" })),
    8,
  );
  await expect(ann.id("list-unread")).toContainText("24");
  await expect(ann.id("unread-room")).toHaveCount(8);
  await expect(async () => {
    await ann.id("list").evaluate((list) => list.scrollTo(0, list.scrollHeight));
    await expect(ann.id("caught-up")).toBeInViewport({ timeout: 200 });
  }).toPass();
  await expect(ann.id("unread-room")).toHaveCount(24);
  await expect(ann.id("caught-up")).toHaveText("End of unread messages");
});
