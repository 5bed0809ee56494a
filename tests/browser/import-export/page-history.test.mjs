// Imported history in an open page: it disturbs no one, and reads right after newer messages.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { pdf } from "../../support/exports/contents.mjs";
import { slackSample } from "../../support/exports/samples.mjs";
import { SlackExport, ts } from "../../support/exports/slack.mjs";
import { importSlack, SIZES } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["Ann", "Ben"] });
const [ann, ben] = users;
const mapping = path.join(cluster.data, "who.csv");
const slack = slackSample();
const [slackAnn, slackBen, slackCem] = slack.lists.users;
const [berths] = slack.lists.channels;
const UNKNOWN_EMOJI = "a-very-long-name-of-a-lost-emoji";

const load = (source) => importSlack(cluster, source, "--map", mapping);
const unreadRooms = ({ page }) => page.locator('[data-testid="room-item"][data-unread="true"]');
const announced = ({ page }) =>
  page.evaluate(() => window.announced.filter((text) => text !== "" && !text.includes("is typing")));

before(async () => {
  await writeFile(mapping, "Ann,Ann\nBen,Ben\n");
  slack.react(slack.history(berths).at(-1), UNKNOWN_EMOJI, slackCem);
  await ben.page.evaluate(() => {
    window.announced = [];
    const region = document.querySelector('[aria-live="polite"][aria-atomic]');
    const record = () => window.announced.push(region.textContent);
    new MutationObserver(record).observe(region, { subtree: true, childList: true, characterData: true });
  });
});

test("rooms arrive read, with their threads, reactions and the cards of missing files", async () => {
  await load(slack);
  await ben.room("pilots").waitFor();
  await ben.enter("berths");
  await ben.sees("Thank you for having me.");
  await expect(unreadRooms(ben)).toHaveCount(0);
  await expect(ben.page.locator(".new-line")).toHaveCount(0);
  await expect(ben.id("thread-link")).toHaveAttribute("data-new", "false");
  await expect(ben.message("Thank you").getByTestId("reaction")).toHaveText(`:${UNKNOWN_EMOJI}: 1`);
  await expect(ben.id("missing-file")).toHaveText([
    /survey\.pdf.*Not included in the import/,
    /Deleted before the import/,
  ]);
  await checkScreen(ben.page, "imported-room", SIZES);
});

test("old messages after a new one have their own day, and are not announced", async () => {
  await ann.enter("berths");
  await ann.send("Written here");
  await ben.sees("Written here");
  slack.post(berths, slackAnn, `From the old chat, <@${slackBen.id}>`);
  slack.post(slack.lists.dms[0], slackAnn, "An old direct message");
  const crane = slack.history(berths).find(({ text }) => text.includes("crane"));
  slack.react(crane, "eyes", slackAnn);
  await load(slack);
  await ben.sees("From the old chat");
  await ben.message("crane").getByTestId("reaction").waitFor();
  await ann.send("Written after it");
  await ben.sees("Written after it");

  const rows = await ben.page.locator(".history-rows > :is(.day, .message)").allInnerTexts();
  const expected = [
    /Ann.*Written here/s,
    /9 March/,
    /Ann.*From the old chat/s,
    /Today/,
    /Ann.*Written after it/s,
  ];
  for (const [index, row] of rows.slice(-expected.length).entries()) assert.match(row, expected[index]);
  await expect.poll(() => announced(ben)).toEqual(["Ann: Written here", "Ann: Written after it"]);
  await expect(unreadRooms(ben)).toHaveCount(0);
  await expect(ben.page).toHaveTitle(/^berths/);
});

test("a file that a later import brings replaces its card, without a reload", async () => {
  slack.upload("survey.pdf", pdf("survey", 48_211));
  await load(slack);
  await expect(ben.message("Older papers").getByTestId("file-card")).toContainText("survey.pdf");
  await expect(ben.id("missing-file")).toHaveText([/Deleted before the import/]);
});

test("thousands of messages leave an open room usable and a closed one read", async () => {
  await ann.createRoom("flood");
  await ben.joinRoom("flood");
  await ann.enter("general");
  const large = new SlackExport("flood");
  const [first, second] = [large.user("Ann"), large.user("Ben")];
  const room = large.channel("flood", [first, second]);
  for (let index = 0; index < 10_000; index += 1)
    large.post(room, index % 2 === 0 ? first : second, `old ${index}`, { ts: ts(index) });
  const importing = load(large);
  await ben.sees("old ", 60_000);
  await ben.id("composer").pressSequentially("typed meanwhile");
  await importing;
  await ben.sees("old 9999", 60_000);
  await expect(ben.id("composer")).toHaveValue("typed meanwhile");
  await expect(unreadRooms(ann)).toHaveCount(0);

  await ben.id("composer").press("Enter");
  await expect(ann.room("flood")).toHaveAttribute("data-unread-count", "1");
  await ann.enter("flood");
  await expect(ann.page.locator(".new-line + .message")).toContainText("typed meanwhile");
  await expect(unreadRooms(ann)).toHaveCount(0);
});

test("a room that ends with many events without a row opens at its newest message", async () => {
  const source = new SlackExport("tail");
  const [first, second] = [source.user("Ann"), source.user("Ben")];
  const room = source.channel("tail", [first, second]);
  for (let index = 0; index < 600; index += 1) source.post(room, first, `tail ${index}`);
  const last = source.post(room, first, "The newest one");
  source.react(last, "eyes", ...Array.from({ length: 70 }, (_, index) => source.user(`fan${index}`)));
  await load(source);
  await ben.page.reload();
  const pages = [];
  ben.page.on("request", (request) => request.url().includes("/events?") && pages.push(request.url()));
  await ben.enter("tail");
  await expect(ben.message("The newest one")).toBeInViewport();
  // The newest events, which have no row, and one page before them.
  assert.deepEqual(
    pages.map((url) => /before=\d+&limit=(\d+)/.exec(url)?.[1]),
    ["50", "100"],
  );
});
