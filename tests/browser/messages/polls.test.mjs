// Creating polls, voting, and results that stay exact on every device.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Client, GENERAL } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { loseNextAnswer } from "../src/later.mjs";
import { roomWith } from "../src/lists.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { expectCounts, fillOptions, optionOf, pollCard } from "../src/polls.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen, DESKTOP, saveForReview } from "../src/screens.mjs";
import { finds } from "../src/search.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [DESKTOP.width, DESKTOP.height] };
const { browser, cluster, users, signUp } = await setUp({ cluster: { replicas: 3 }, users: ["Ann", "Ben"] });
const [ann, ben] = users;

/** Posts over HTTP, and returns the path of the poll. */
async function post(author, question, fields = {}, room = GENERAL) {
  const poll = { question, options: ["Yes", "No", "Maybe"], ...fields };
  const { seq } = await api(author, "POST", `/rooms/${room}/polls`, poll);
  return `/rooms/${room}/messages/${seq}/poll`;
}

/** Collects the URLs that match, until the end of the test. */
function requestsOf(t, { page }, pattern) {
  const urls = [];
  const listener = (sent) => pattern.test(sent.url()) && urls.push(sent.url());
  page.on("request", listener);
  t.after(() => page.off("request", listener));
  return urls;
}

test("creates a poll with /poll, shows errors at their fields, and posts it once", async () => {
  await ann.send("/poll Where do we **eat**?");
  await expect(ann.id("poll-question")).toHaveValue("Where do we **eat**?");
  const fields = ann.id("poll-option-field");
  await expect(fields.first()).toBeFocused();
  await ann.page.keyboard.type("Pizza :pizza:\nSushi\nSushi\n\n");
  await expect(ann.id("poll-option-field-hint")).toHaveText("This option is already in the list.");
  await expect(fields.nth(2)).toBeFocused();
  await fields.nth(2).fill("1. Ask @Ben");
  await ann.id("poll-remove-option").last().click();
  await ann.id("poll-set-end").click();
  await ann.id("time-hours3").click();
  await checkScreen(ann.page, "poll-dialog", SIZES);
  await ann.page.keyboard.press("Escape");
  await ann.id("unsaved-keep").click();

  const lose = async (route) => route.fetch().then(() => route.abort());
  await ann.page.route("**/polls", lose);
  await ann.id("poll-submit").click();
  await expect(ann.id("poll-form")).toContainText("it won't be posted twice", { timeout: 15_000 });
  await expect(fields.nth(1)).toHaveValue("Sushi");
  await ann.page.unroute("**/polls", lose);
  await ann.id("poll-submit").click();
  await ann.id("poll-form").waitFor({ state: "detached" });

  await ann.send("Please vote");
  await ben.sees("Please vote");
  await expect(ben.id("poll")).toHaveCount(1);
  await expect(ben.id("poll").locator("strong")).toHaveText("eat");
  await expect(ben.page.locator(".poll-option-text")).toHaveText(["Pizza 🍕", "Sushi", "1. Ask @Ben"]);
  await expect(ben.id("poll-facts")).toContainText("No votes · Names are visible · Ends");
  await expect(ben.message("Where do we")).toHaveAttribute("data-calls-me", "true");
  await expect(ben.message("Where do we").locator(".message-body")).toBeHidden();
});

test("shows a vote, its change and its withdrawal to others and on the voter's other device", async (t) => {
  const device = await Person.signIn(browser, cluster, "Ben", PASSWORD);
  users.push(device);
  t.after(() => device.close());
  await post(ann, "Friday? https://example.org/plan");
  const [own, other, second] = [ben, ann, device].map((user) => pollCard(user, "Friday?"));
  await expectCounts(second, [0, 0, 0]);
  const needless = requestsOf(t, ann, /previews|people\?/);

  await loseNextAnswer(ben, "**/poll/vote");
  await optionOf(own, "Yes").click();
  await optionOf(other, "Yes").click();
  await expect(own).toHaveAttribute("data-pending", "false");
  for (const card of [own, other, second]) await expectCounts(card, [2, 0, 0]);
  await optionOf(own, "Maybe").click();
  await expect(second.getByRole("radio", { name: "Maybe" })).toBeChecked();
  await expect(other.getByTestId("poll-share")).toHaveText(["50%", "0%", "50%"]);
  await other.getByTestId("poll-show-voters").click();
  await expect(other.getByTestId("poll-voters")).toHaveText(["Ann", "Ben"]);
  await checkScreen(ann.page, "poll-card", SIZES);

  await second.getByTestId("poll-withdraw").click();
  await expectCounts(other, [1, 0, 0]);
  await expect(own.getByRole("radio", { checked: true })).toHaveCount(0);
  assert.deepEqual(needless, []);
});

test("moves between options with the arrow keys without voting", async (t) => {
  await post(ann, "Keyboard?");
  const votes = requestsOf(t, ben, /poll\/vote/);
  const card = pollCard(ben, "Keyboard?");
  await card.getByRole("radiogroup", { name: "Keyboard?" }).getByRole("radio").first().focus();
  for (const key of ["ArrowDown", "ArrowDown", "ArrowDown", "ArrowUp", "Space"])
    await ben.page.keyboard.press(key);
  await expectCounts(card, [0, 0, 1]);
  await expect(card.getByRole("radio", { name: /Maybe\s*, 1 vote, 100%/ })).toBeFocused();
  assert.equal(votes.length, 1);
});

test("counts several choices in an anonymous poll in a thread, and names nobody", async () => {
  await ann.send("Offsite planning");
  for (const user of [ann, ben]) await user.act("Offsite planning", "reply");
  await ben.page.locator(".side-panel").getByTestId("composer-poll").click();
  await ben.id("poll-submit").click();
  await expect(ben.id("poll-question-hint")).toHaveText("Enter a question.");
  await ben.id("poll-question").fill("Which days?");
  await fillOptions(ben, ["Monday", "Tuesday", "Wednesday"]);
  await ben.id("poll-multiple").check();
  await ben.id("poll-anonymous").check();
  await ben.id("poll-submit").click();

  const [voter, author] = [ann, ben].map((user) => user.id("thread").getByTestId("poll"));
  for (const name of ["Monday", "Tuesday", "Wednesday", "Tuesday"])
    await voter.getByRole("checkbox", { name }).click();
  await expect(voter).toHaveAttribute("data-pending", "false");
  await expectCounts(author, [1, 0, 1]);
  await expect(author.getByTestId("poll-facts")).toHaveText("1 person voted · Multiple choice · Anonymous");
  await expect(author.getByTestId("poll-show-voters")).toHaveCount(0);
  await expect(pollCard(ann, "Which days?")).toHaveCount(0);
  for (const user of [ann, ben]) await user.id("close-panel").click();
});

test("lets the author or a moderator end a poll, and nobody edit it", async () => {
  await ben.send("Before the poll");
  await ann.sees("Before the poll");
  await post(ann, "Ann's poll");
  await post(ben, "Ben's poll");
  const card = pollCard(ben, "Ben's poll");
  await optionOf(card, "No").click();
  await expect(card.getByTestId("poll-end")).toBeVisible();
  await expect(pollCard(ben, "Ann's poll").getByTestId("poll-end")).toHaveCount(0);
  await expectCounts(card, [0, 1, 0]);

  await pollCard(ann, "Ben's poll").getByTestId("poll-end").click();
  await ann.id("confirm").click();
  await expect(card.getByTestId("poll-facts")).toContainText("Ended");
  await expect(card.getByRole("radio")).toHaveCount(0);
  await expect(optionOf(card, "No").getByRole("img", { name: "Your vote" })).toBeVisible();

  await ben.message("Ben's poll").press("Enter");
  await ben.id("menu-delete").waitFor();
  await expect(ben.id("menu-edit")).toHaveCount(0);
  await ben.page.keyboard.press("Escape");
  await ben.id("composer").press("ArrowUp");
  await expect(ben.message("Before the poll").getByTestId("edit-field")).toBeFocused();
  await ben.page.keyboard.press("Escape");
});

test("creates a poll and votes on a phone", async (t) => {
  const cleo = await signUp(t, "Cleo", {
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    isMobile: true,
  });
  await cleo.id("composer-format").tap();
  await saveForReview(cleo.page, "poll-button-phone");
  await cleo.id("composer-poll").tap();
  await cleo.id("poll-question").fill("On the train?");
  await fillOptions(cleo, ["Window", "Aisle"]);
  await cleo.id("poll-submit").tap();
  const card = pollCard(cleo, "On the train?");
  await expect(card).toBeInViewport();
  await optionOf(card, "Aisle").tap();
  await expectCounts(card, [0, 1]);
  await card.getByTestId("poll-end").tap();
  await cleo.id("confirm").tap();
  await expect(card).toHaveAttribute("data-ended", "true");
  await saveForReview(cleo.page, "poll-ended-phone");
});

test("ends a poll at its end time", async (t) => {
  const device = await Person.signIn(browser, cluster, "Ben", PASSWORD);
  users.push(device);
  t.after(() => device.close());
  await device.id("composer").waitFor();
  await device.page.clock.install();
  await post(ann, "Within the hour?", { ends_ms: Date.now() + 3_600_000 });
  const card = pollCard(device, "Within the hour?");
  await expect(card.getByRole("radio")).toHaveCount(3);
  await settle(device.page);
  await device.page.clock.fastForward(3_600_000);
  await expect(card).toHaveAttribute("data-ended", "true");
  await expect(card.getByRole("radio")).toHaveCount(0);
});

test("shows the result in search, and removes the card with its message", async () => {
  const path = await post(ann, "Zeppelin trip?");
  await finds(ben, "Zeppelin", 1);
  await api(ann, "PUT", `${path}/vote`, { choices: [1] });
  const hit = ben.id("search-hit").getByTestId("poll");
  await expectCounts(hit, [0, 1, 0]);
  await expect(hit.getByRole("radio")).toHaveCount(0);
  await request(ann, [{ t: "delete", room: "general", seq: Number(path.split("/")[4]) }]);
  await expect(ben.id("poll").filter({ hasText: "Zeppelin" })).toHaveCount(0);
  await ben.id("close-panel").click();
});

test("is read-only offline and in an archived room, and catches up after a reconnect", async () => {
  const room = await roomWith(ann, "languages", ben);
  await post(
    ann,
    "来週の打ち合わせはいつがいいですか？",
    { options: ["月曜日の午前中".repeat(8), "W".repeat(150)] },
    room,
  );
  const arabic = { options: ["يوم الاثنين", "API يوم الثلاثاء بعد الظهر"], multiple: true };
  const path = await post(ann, "متى نجتمع؟", arabic, room);
  await ben.enter("languages");
  const card = pollCard(ben, "متى");
  await expect(card.locator(".poll-options")).toHaveCSS("direction", "rtl");

  await ben.context.setOffline(true);
  await expect(card.getByTestId("poll-status")).toHaveText("You're offline. Reconnect to vote.");
  await optionOf(card, "API").click({ force: true });
  await expect(card.getByRole("checkbox", { checked: true })).toHaveCount(0);
  await api(ann, "PUT", `${path}/vote`, { choices: [0] });
  await ben.context.setOffline(false);
  await expectCounts(card, [1, 0]);
  await checkScreen(ben.page, "poll-languages", SIZES);

  await request(ann, [{ t: "archive", room, archived: true }]);
  await expect(card.getByRole("checkbox")).toHaveCount(0);
  await ben.enter("general");
});

test("reads only the polls near the screen", async (t) => {
  const room = await roomWith(ann, "long", ben);
  const far = await post(ben, "Far above?", {}, room);
  await sendAll(ben, "long", numbered("line", 60), 8);
  const near = await post(ben, "At the end?", {}, room);
  await api(ben, "PUT", `${near}/vote`, { choices: [0] });
  const reads = requestsOf(t, ben, /\/poll\?/);
  await ben.enter("long");
  await expect(pollCard(ben, "At the end?").getByRole("radio", { name: "Yes" })).toBeChecked();
  assert.ok(!reads.some((url) => url.includes(far)), String(reads));
  await ben.enter("general");
});

test("counts every vote of a large poll, and lists all voters", async () => {
  const voters = [];
  for (const name of numbered("Voter", 105)) voters.push(await new Client(cluster.url).signUp(name));
  const path = await post(ann, "Everyone?");
  const card = pollCard(ann, "Everyone?");
  await card.getByTestId("poll-end").waitFor();
  for (const voter of voters) await voter.ok("PUT", `${path}/vote`, { choices: [0] });
  await expectCounts(card, [105, 0, 0], { timeout: 15_000 });

  await card.getByTestId("poll-show-voters").click();
  await card.getByTestId("poll-all-voters").click();
  await ann.id("list-more").click();
  await expect(ann.id("poll-voter-list").getByRole("listitem")).toHaveCount(105);
  await ann.page.keyboard.press("Escape");
});

test("counts the last click once while the leader is killed", async (t) => {
  await post(ann, "Failover?");
  const [first, second] = [ann, ben].map((user) => pollCard(user, "Failover?"));
  await optionOf(first, "Yes").click();
  await expectCounts(second, [1, 0, 0]);
  const leader = await cluster.leader();
  await cluster.pauseRestarts();
  t.after(() => cluster.resumeRestarts());
  const clicks = async (card, options) => {
    for (const option of options) await optionOf(card, option).click();
  };
  await Promise.all([cluster.kill(leader), clicks(first, ["No", "Maybe", "Yes"])]);
  await Promise.all([clicks(first, ["No"]), clicks(second, ["Yes", "No", "Maybe"])]);
  for (const card of [first, second]) {
    await expect(card).toHaveAttribute("data-pending", "false", { timeout: 30_000 });
    await expectCounts(card, [0, 1, 1], { timeout: 30_000 });
  }
});
