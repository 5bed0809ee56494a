// The message of a huddle, the sidebar's mark, and ringing in the app and by push.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { FAKE_DEVICES, inOneHuddle, PATIENT } from "../src/huddles.mjs";
import { Person } from "../src/page.mjs";
import { request } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { notificationsOf, ServiceWorker } from "../src/service-worker.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };
const DEVICE = { permissions: ["microphone", "notifications"] };

const { browser, cluster, users, signUp } = await setUp({
  chromium: { ...FAKE_DEVICES, full: true },
  users: ["Ben", "Ann"].map((name) => [name, DEVICE]),
});
const [ben, ann] = users;
/** Ann's second device. @type {Person} */
let laptop;

before(async () => {
  const storageState = { cookies: await ann.context.cookies(), origins: [] };
  laptop = await Person.visit(browser, cluster, cluster.url, { ...DEVICE, storageState });
  users.push(laptop);
});

const card = (person) => person.id("huddle-card").last();
const expectRinging = async (count) => {
  for (const device of [ann, laptop]) await expect(device.id("incoming-call")).toHaveCount(count);
};

async function call() {
  await ben.id("huddle-button").click();
  await expect(card(ben).getByTestId("huddle-card-people")).toHaveText("Ben");
}

async function hangUp(...people) {
  for (const person of people) await person.id("huddle-leave").click();
  await expect(card(ben)).not.toHaveAttribute("data-outcome", "running");
}

test("a huddle in a room shows its participants and then its duration, and does not ring", async () => {
  await call();
  await expect(card(ann)).toContainText("Ben started a huddle");
  await expect(ann.room("general").getByTestId("huddle-mark")).toBeVisible();
  await expectRinging(0);
  await ann.id("huddle-card-join").click();
  await expect(laptop.id("huddle-card-people")).toHaveText(/^(Ben and Ann|Ann and Ben)$/);
  await expect(ann.id("huddle-card-join")).toHaveCount(0);
  await checkScreen(laptop.page, "huddle-card", SIZES);
  await hangUp(ann, ben);
  await expect(ann.id("huddle-mark")).toHaveCount(0);
  await expect(card(ann)).toContainText(/Lasted \d+ (second|minute)/);
  await ann.restart();
  await expect(card(ann)).toContainText(/Lasted \d+ (second|minute)/);

  const row = ben.id("message").last();
  await expect(row).toHaveAttribute("aria-label", /^Ben, Started a huddle, /);
  await row.hover();
  await row.getByTestId("action-more").click();
  await expect(ben.id("menu-delete")).toBeVisible();
  await expect(ben.id("menu-edit")).toHaveCount(0);
  await ben.page.keyboard.press("Escape");
});

test("a direct call rings on each device until the caller hangs up, and leaves a missed call", async () => {
  await ben.send("/msg @Ann");
  await ben.enter("Ann");
  await call();
  await expectRinging(1);
  await expect(ann.id("incoming-call")).toContainText("Ben is calling");
  await checkScreen(ann.page, "huddle-ring", SIZES);
  await hangUp(ben);
  await expectRinging(0);
  await expect(card(ben)).toHaveText("No answer");
  await ann.enter("Ben");
  await expect(card(ann)).toHaveText("Missed call");
  await checkScreen(ann.page, "huddle-missed", SIZES);
  await ann.enter("general");
});

test("dismissing stops each device, and keeps other messages unread", async () => {
  await ben.send("Do you have a minute?");
  await call();
  await expectRinging(1);
  await ann.id("dismiss-call").click();
  await expectRinging(0);
  for (const device of [ann, laptop])
    await expect(device.room("Ben")).toHaveAttribute("data-unread-count", "2");
  await ann.enter("Ben");
  await expect(card(ann)).toContainText("Ben is calling");
  await expect(ann.id("huddle-card-join")).toHaveText("Answer");
  await hangUp(ben);
  await ann.enter("general");
});

test("answering joins the huddle and stops the other device", async () => {
  await call();
  await expectRinging(1);
  await ann.id("answer-call").click();
  await expectRinging(0);
  await expect(card(ann).getByTestId("huddle-card-people")).toHaveText(/^(Ben and Ann|Ann and Ben)$/);
  await hangUp(ann, ben);
  await expect(card(ann)).toContainText("Lasted");
  await ann.enter("general");
});

test("a call rings again after a reload, and after a second caller has hung up", async (t) => {
  await call();
  await expectRinging(1);
  await ann.page.reload();
  await expect(ann.id("incoming-call")).toContainText("Ben is calling");
  const cleo = await signUp(t, "Cleo", DEVICE);
  await cleo.send("/msg @Ann");
  await cleo.enter("Ann");
  await cleo.id("huddle-button").click();
  await expect(ann.id("incoming-call")).toContainText("Cleo is calling");
  await cleo.id("huddle-leave").click();
  await expect(ann.id("incoming-call")).toContainText("Ben is calling");
  await hangUp(ben);
  await expectRinging(0);
});

test("blocking the caller ends the call on both sides", async () => {
  await call();
  await ann.id("answer-call").click();
  await inOneHuddle(ann, ben);
  const blocked = `/me/blocked/${(await api(ben, "GET", "/me")).user.id}`;
  await api(ann, "PUT", blocked, { blocked: true });
  await expect(ann.id("huddle-problem")).toHaveAttribute("data-reason", "forbidden");
  await expect(ben.id("huddle-panel")).toHaveCount(0, PATIENT);
  await api(ann, "PUT", blocked, { blocked: false });
  await ann.id("huddle-dismiss").click();
  await ann.enter("general");
});

test("a muted conversation does not ring", async () => {
  const wish = { t: "wish", room: "Ben, Ann", level: "mentions", favourite: false };
  await request(ann, [{ ...wish, muted_until_ms: Date.now() + 3_600_000 }]);
  await expect(ann.room("Ben")).toHaveAttribute("data-muted", "true");
  await call();
  await ann.room("Ben").getByTestId("huddle-mark").waitFor();
  assert.equal(await ann.id("incoming-call").count(), 0);
  await hangUp(ben);
  await request(ann, [{ ...wish, muted_until_ms: 0 }]);
});

test("a window in the background turns its notification into a missed call", async () => {
  await ann.id("notifications").click();
  await ann.id("notifications-device").check();
  await ann.page.keyboard.press("Escape");
  await ann.page.evaluate(() => {
    document.hasFocus = () => false;
  });
  // Chromium may forget a notification that is listed while it appears.
  const shows = (texts) =>
    expect
      .poll(async () => (await notificationsOf(ann.page)).map(({ title, body }) => [title, body]), {
        intervals: [1_000],
      })
      .toEqual([texts]);
  await call();
  await expectRinging(1);
  await shows(["Ben is calling", ""]);
  await hangUp(ben);
  await shows(["Missed call", "Ben"]);
});

test("a pushed call disappears when another device answers", async () => {
  const worker = await ServiceWorker.of(laptop.page, cluster.url);
  await call();
  const room = Number(await ben.room("Ann").getAttribute("data-room-id"));
  const { seq } = await api(ben, "GET", `/rooms/${room}/huddle`);
  const { user } = await api(ann, "GET", "/me");
  const ringing = { user: user.id, afterwards: { title: "Ben", body: "Started a huddle" } };
  const delivered = worker.deliver({
    room,
    seq,
    notification: { title: "Ben is calling", body: "" },
    ringing,
  });
  const titles = async () => (await worker.notifications()).map(({ title }) => title);
  await expect.poll(titles, { intervals: [1_000] }).toEqual(["Ben is calling"]);
  await ann.id("answer-call").click();
  await delivered;
  assert.deepEqual(await titles(), []);
  await hangUp(ann, ben);
});
