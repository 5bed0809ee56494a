// Jumping to a date, in a long imported history.

import { writeFile } from "node:fs/promises";
import path from "node:path";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { SlackExport, ts } from "../../support/exports/slack.mjs";
import { importSlack } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

const { cluster, users } = await setUp({
  users: [
    ["Ann", { timezoneId: "Asia/Tokyo" }],
    ["Ben", { ...PHONE, timezoneId: "UTC" }],
  ],
});
const [ann, ben] = users;

before(async () => {
  const slack = new SlackExport();
  const author = slack.user("Ann");
  const log = slack.channel("log", [author]);
  // One message per hour, from 9 March 2026, 10:00 UTC.
  for (let hour = 0; hour < 600; hour++) slack.post(log, author, `Hour ${hour}.`, { ts: ts(hour * 3600) });
  const mapping = path.join(cluster.data, "who.csv");
  await writeFile(mapping, "Ann,Ann\n");
  await importSlack(cluster, slack, "--map", mapping);
  await ann.enter("log");
  await ann.sees("Hour 599.");
});

async function expectAt(person, text) {
  const target = person.page.locator(".message-target");
  await expect(target).toContainText(text);
  await expect(target).toBeInViewport();
  await expect(person.id("jump-to-date")).toHaveCount(0);
}

async function jumpTo(person, date) {
  await person.id("jump-date").fill(date);
  await person.id("jump-submit").click();
}

test("jumps from a day divider to the first message of a day in the user's time zone", async () => {
  await ann.id("day").last().click();
  await checkScreen(ann.page, "jump-to-date");
  await ann.id("jump-submit").click();
  await expect(ann.id("jump-date-hint")).toHaveText("Choose a date.");
  // 12 March begins in Tokyo on 11 March at 15:00 UTC.
  await jumpTo(ann, "2026-03-12");
  await expectAt(ann, "Hour 53.");
});

test("goes to the end and says so if no message is that recent", async () => {
  await ann.id("open-room-menu").click();
  await ann.id("menu-jump-to-date").click();
  await ann.id("jump-today").click();
  await expect(ann.id("toast")).toHaveText("No messages on or after that date.");
  await expectAt(ann, "Hour 599.");
});

test("jumps to the beginning with the keyboard", async () => {
  await ann.page.keyboard.press("Control+k");
  await ann.id("palette-field").fill("jump");
  await ann.page.keyboard.press("Enter");
  await expect(ann.id("jump-today")).toBeFocused();
  for (const key of ["Tab", "Tab", "Tab", "Tab", "Enter"]) await ann.page.keyboard.press(key);
  await expectAt(ann, "Hour 0.");
});

test("jumps in a previewed room on a phone, after explaining that it needs a connection", async () => {
  await ben.page.goto(ann.page.url().replace(/(rooms\/\d+).*/, "$1"));
  await ben.id("join-other-room").waitFor();
  await ben.id("day").last().tap();
  await ben.context.setOffline(true);
  await jumpTo(ben, "2026-03-12");
  await expect(ben.page.getByRole("dialog")).toContainText("needs a connection");
  await ben.context.setOffline(false);
  await ben.id("jump-submit").tap();
  await expectAt(ben, "Hour 62.");
});
