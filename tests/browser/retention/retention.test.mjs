// An owner sets rules of retention after seeing what they delete, and the messages leave the open pages.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { SlackExport, START, ts } from "../../support/exports/slack.mjs";
import { closeDialog, importSlack, makeAdmin, SIZES } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["Olga", "Ben"] });
const [olga, ben] = users;
const DELETED = { timeout: 120_000 };

const rule = (person, subject) => person.id("retention-rules").locator(`[data-subject="${subject}"]`);

before(async () => {
  const slack = new SlackExport();
  const [owner, member] = [slack.user("Olga"), slack.user("Ben")];
  const hundredDaysAgo = Math.floor(Date.now() / 1000) - START - 100 * 86_400;
  let count = 0;
  const old = () => ({ ts: ts(hundredDaysAgo + count++) });
  const talk = slack.channel("talk", [owner, member]);
  slack.post(talk, owner, "An old remark", old());
  slack.reply(talk, slack.post(talk, owner, "An old question", old()), member, "An old answer", old());
  slack.reply(talk, slack.post(talk, owner, "An old thread", old()), member, "Its old end", old());
  slack.post(slack.channel("contracts", [owner, member]), owner, "The old contract", old());
  slack.post(slack.group("diary", [member]), member, "An old secret", old());
  const log = slack.channel("log", [owner, member]);
  for (let index = 0; index < 3_000; index += 1) slack.post(log, owner, `line ${index}`, old());
  const mapping = path.join(cluster.data, "who.csv");
  await writeFile(mapping, "Olga,Olga\nBen,Ben\n");
  await importSlack(cluster, slack, "--map", mapping);

  await ben.enter("talk");
  await ben.message("An old question").getByTestId("thread-link").click();
  const field = ben.id("side-panel").getByRole("textbox");
  await field.fill("A new answer");
  await field.press("Enter");
  await expect(ben.message("An old question").getByTestId("thread-link")).toContainText("2 replies");
});

test("gives a room a longer period", async () => {
  await olga.id("open-retention").click();
  await expect(rule(olga, "Whole team")).toContainText("Keep forever");
  await olga.id("retention-room").selectOption({ label: "#contracts" });
  await olga.id("retention-add").click();
  await olga.id("retention-days").check();
  await olga.id("retention-day-count").fill("3650");
  await olga.id("retention-preview").press("Enter");
  await expect(olga.id("retention-due")).toHaveText("No messages are old enough to be deleted yet.");
  await olga.id("retention-save").press("Enter");
  await expect(rule(olga, "#contracts")).toContainText("Delete after 3,650 days");
  await expect(olga.id("retention-rules")).toBeFocused();
  await checkScreen(olga.page, "retention", SIZES);
});

test("offers to save only the rule whose preview is shown", async () => {
  await rule(olga, "Whole team").getByTestId("retention-change").click();
  await olga.id("retention-days").check();
  const days = olga.id("retention-day-count");
  await days.fill("1.5");
  await days.press("Enter");
  await expect(days).toHaveAccessibleDescription("Enter a whole number from 1 to 36500.");
  await days.fill("365");
  await expect(olga.id("retention-save")).toHaveCount(0);
  await days.press("Enter");
  await expect(olga.id("retention-save")).toHaveText("Save");
  await days.fill("30");
  await expect(olga.id("retention-save")).toHaveCount(0);
  await days.press("Enter");
  await expect(olga.id("retention-due")).toContainText("3,006 messages will be permanently deleted");
  await expect(olga.id("retention-due").getByRole("row")).toHaveText([
    "#log3,000",
    "#talk5",
    "Rooms that you can't see1",
  ]);
  await checkScreen(olga.page, "retention-preview", SIZES);
});

test("deleted messages leave an open room and its thread, except the start of a living thread", async () => {
  await olga.id("retention-save").click();
  await expect(rule(olga, "Whole team")).toContainText("Delete after 30 days");
  const check = async () => {
    await expect(ben.id("message")).toHaveText([/deleted.*1 reply/s], DELETED);
    await expect(ben.id("panel-message")).toHaveText([/deleted/, /A new answer/]);
  };
  await check();
  await checkScreen(ben.page, "expired-thread", SIZES);
  await ben.page.reload();
  await check();
  await ben.enter("contracts");
  await ben.sees("The old contract");
});

test("a room whose messages have all expired says so, and loads no further pages", async () => {
  await ben.enter("log");
  await ben.id("older-deleted").waitFor(DELETED);
  const pages = [];
  ben.page.on("request", (request) => request.url().includes("/events?") && pages.push(request.url()));
  await ben.page.reload();
  await ben.id("older-deleted").waitFor();
  await checkScreen(ben.page, "expired-room", SIZES);
  await ben.send("A new line");
  await ben.committed(1);
  assert.ok(pages.length <= 1, pages.join("\n"));
});

test("the audit log and the list of jobs tell of it, and an admin only reads the rules", async () => {
  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("retention_changed");
  await expect(olga.id("audit-entry")).toHaveText([
    /Olga set messages to be deleted after 30 days/,
    /Olga set messages in #contracts to be deleted after 3,650 days/,
  ]);
  await olga.id("open-delivery").click();
  await expect(olga.id("job-retention")).toContainText("Retention");
  await expect(olga.id("job-retention")).toHaveAttribute("data-state", /working|idle/);
  await closeDialog(olga);

  await makeAdmin(olga, "Ben");
  await ben.chooseLanguage("de");
  await ben.id("open-retention").click();
  await expect(rule(ben, "Ganzes Team")).toContainText("Nach 30 Tagen löschen");
  await expect(ben.id("retention-change").or(ben.id("retention-add"))).toHaveCount(0);
});

test("a room without its own rule follows the team again", async () => {
  await olga.id("open-retention").click();
  await rule(olga, "#contracts").getByTestId("retention-change").click();
  await olga.id("retention-none").check();
  await olga.id("retention-preview").click();
  await expect(olga.id("retention-due")).toContainText("1 message will be permanently deleted");
  await olga.id("retention-save").click();
  await expect(rule(olga, "#contracts")).toHaveCount(0);
  await ben.enter("contracts");
  await ben.id("notice").first().waitFor();
  await expect(ben.id("message")).toHaveCount(0, DELETED);
});
