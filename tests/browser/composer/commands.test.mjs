// Slash commands do what they say, and paths are sent as typed. An unknown or refused command stays in
// the field, with a question above it.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { devices } from "@playwright/test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["alice", "Bén Baker", "Carla"] });
const [alice, ben, carla] = users;
const press = (keys) => alice.page.keyboard.press(keys);
const offered = (name) => alice.id("completion").locator(`[data-name="${name}"]`);
const question = () => alice.id("field-question");
const choose = (name) => question().getByRole("button", { name }).click();
const toast = (person, containing, result = "done") =>
  person.page.locator(`[data-testid="toast"][data-result="${result}"]`).filter({ hasText: containing }).first();

beforeEach(async () => {
  if (await alice.id("close-panel").count()) await alice.id("close-panel").click();
  await alice.id("composer").fill("");
});

async function refuses(command, reason) {
  const count = (await alice.messages()).length;
  await alice.send(command);
  await expect(question()).toContainText(reason);
  await expect(alice.id("composer")).toHaveValue(command);
  assert.equal((await alice.messages()).length, count);
}

test("sends a path at once, and what looks like a command only when told to", async () => {
  await alice.send("/etc/hosts is broken");
  await ben.sees("/etc/hosts is broken");
  for (const [typed, reason] of [
    ["/usr is full", "/usr isn't a command."],
    ["/status is 200\n/health is 500", "must be on a single line"],
    [" /me indented", "put it at the very start"],
    ["/help wanted", "without any other text"],
  ]) {
    await refuses(typed, reason);
    await choose("Send as message");
    await ben.sees(typed.trim().split("\n").at(-1));
    await expect(alice.id("composer")).toHaveValue("");
  }
});

test("keeps a mistyped command from the room, also after a second Enter, and corrects it", async () => {
  await refuses("/Remnid me to look for another job", "/remnid isn't a command.");
  await press("Enter");
  await expect(question()).toBeVisible();
  assert.deepEqual(await findings(alice.page), []);
  await choose("See commands");
  await expect(alice.id("help-commands")).toContainText("/msg @name text");
  await press("Escape");
  await choose("Change to /remind");
  await expect(alice.id("composer")).toHaveValue("/remind me to look for another job");
  await expect(question()).toHaveCount(0);
  await alice.send("all is well");
  await ben.sees("all is well");
  await expect(ben.message("another job")).toHaveCount(0);
});

test("opens the help, and asks about other commands, without a connection", async (t) => {
  await alice.page.route("**/api/v1/commands*", (route) => route.abort());
  t.after(() => alice.page.unroute("**/api/v1/commands*"));
  await alice.page.reload();
  await alice.sees("all is well");
  await refuses("/deploy now", "can't be loaded");
  await refuses("/msg @Carla hello", "can't be loaded");
  await alice.send("/HELP");
  await alice.id("user-guide").waitFor();
  assert.deepEqual(await findings(alice.page), []);
  await press("Escape");
});

test("sends `/msg` to the person alone, and keeps it if there is no such person", async () => {
  await refuses("/msg @Bem the password is tulip", "no one called “Bem”");
  await refuses("/msg", "Use /msg @name text");
  await alice.send("/DM @Bén Baker the password is tulip");
  await expect(question()).toContainText("your conversation with Bén Baker");
  await expect(alice.page.locator("h1")).toContainText("general");
  await expect(alice.message("tulip")).toHaveCount(0);
  await choose("Open it");
  await expect(alice.page.locator("h1")).toContainText("Bén Baker");
  await alice.sees("the password is tulip");
  await alice.enter("general");
});

test("shows a user as away, through input and a reload, until they are back", async () => {
  const shown = (presence) => ben.page.locator(`[data-person="alice"] [data-presence="${presence}"]`).waitFor();
  await ben.id("room-members").click();
  await shown("online");
  await alice.send("/away");
  await shown("away");
  await alice.page.reload();
  await alice.id("away-mark").waitFor();
  await alice.send("still away");
  await ben.sees("still away");
  await shown("away");
  await alice.send("/back");
  await shown("online");
  await expect(alice.id("away-mark")).toHaveCount(0);
  await ben.page.keyboard.press("Escape");
});

test("offers the commands, and chooses one with the keyboard", async () => {
  await alice.id("composer").pressSequentially("/");
  await offered("topic").waitFor();
  await alice.id("composer").pressSequentially("SH");
  await offered("topic").waitFor({ state: "detached" });
  await press("Tab");
  await expect(alice.id("composer")).toHaveValue("/shrug ");
  await alice.page.keyboard.type("no idea");
  await press("Enter");
  await ben.sees("no idea ¯\\_(ツ)_/¯");
  // A complete name needs one Enter.
  await alice.id("composer").pressSequentially("/shrug");
  await offered("shrug").waitFor();
  await press("Enter");
  await ben.page.waitForFunction(
    () => [...document.querySelectorAll(".message-body")].at(-1)?.textContent === "¯\\_(ツ)_/¯",
  );
});

test("sends `/Me` in italics, also into a thread", async () => {
  await alice.send("/Me waves");
  await ben.message("waves").locator("em").filter({ hasText: /^waves$/ }).waitFor();
  await alice.act("waves", "reply");
  await alice.id("reply-field").pressSequentially("/");
  await offered("me").waitFor();
  await expect(offered("topic")).toHaveCount(0);
  await alice.id("reply-field").fill("/me waves back");
  await press("Enter");
  await alice.id("thread").locator("em").filter({ hasText: "waves back" }).waitFor();
  await alice.id("reply-field").fill("/topic Lunch");
  await press("Enter");
  await expect(question()).toContainText("Threads have no topic");
  await expect(alice.id("reply-field")).toHaveValue("/topic Lunch");
  await alice.id("reply-field").fill("/giphy lunch?");
  await press("Enter");
  await choose("Send as message");
  await alice.id("thread").getByText("/giphy lunch?").waitFor();
});

test("sets the topic, and keeps a refused one in the field", async () => {
  await alice.send("/topic Lunch at noon");
  await ben.page.locator("header, .bar").filter({ hasText: "Lunch at noon" }).first().waitFor();
  await expect(alice.id("composer")).toHaveValue("");
  await alice.send("/topic Menu: https://example.org/menu");
  await expect(ben.id("room-about").getByRole("link")).toHaveAttribute("href", "https://example.org/menu");
  await refuses(`/topic ${"x".repeat(300)}`, "too long");
  await refuses("/topic", "Use /topic text");
});

test("invites people, whose names are completed", async () => {
  await alice.createRoom("boat", { is_private: true });
  await alice.enter("boat");
  await alice.id("composer").pressSequentially("/inv");
  await offered("invite").waitFor();
  await press("Enter");
  await expect(alice.id("composer")).toHaveValue("/invite ");
  await offered("Bén Baker").waitFor();
  await alice.page.keyboard.type("ben");
  await offered("Carla").waitFor({ state: "detached" });
  await press("Enter");
  await alice.page.keyboard.type("@Car");
  await offered("Carla").click();
  await expect(alice.id("composer")).toHaveValue("/invite @Bén Baker @Carla ");
  await press("Enter");
  await ben.room("boat").waitFor();
  await carla.room("boat").waitFor();
  await expect(alice.id("composer")).toHaveValue("");
  await alice.send("/invite @Carla");
  await toast(alice, "Carla is already in this room").waitFor();
  await refuses("/invite @Dora", "no one called “Dora”");
  await refuses("/invite", "Use /invite @name");
  await alice.id("composer").fill("");

  const { people } = await api(alice, "GET", "/people");
  await api(alice, "POST", "/groups", { name: "crew", members: people.map(({ id }) => id) });
  await alice.createRoom("galley", { is_private: true });
  await alice.send("/invite @crew");
  await ben.room("galley").waitFor();
  await carla.room("galley").waitFor();
  await alice.enter("general");
});

test("sets the status, and removes it", async () => {
  const status = ben.id("user-status").filter({ hasText: "On holiday" }).first();
  await alice.id("composer").pressSequentially("/status :palm_tree: On holiday");
  await press("Enter");
  await toast(alice, "Status set: 🌴 On holiday").waitFor();
  await status.filter({ hasText: "🌴" }).waitFor();
  await alice.send("/status");
  await toast(alice, "Status removed").waitFor();
  await status.waitFor({ state: "detached" });
});

test("sets a reminder, and keeps one that fails in the field", async () => {
  const requests = [];
  // At night, "tomorrow" is asked back.
  const noon = new Date(new Date().setHours(36, 0, 0, 0));
  await alice.page.clock.setFixedTime(noon);
  let is_reachable = false;
  await alice.page.route("**/api/v1/reminders", async (route) => {
    requests.push(route.request().postDataJSON());
    await (is_reachable ? route.continue() : route.fulfill({ status: 503, json: {} }));
  });
  await refuses("/remind me to water the plants tomorrow at 9", "Can't reach the server");
  is_reachable = true;
  await press("Enter");
  await toast(alice, /Reminder set for tomorrow, \w+day,? \d+ \w+.* at 09:00/).waitFor();
  await expect(alice.id("composer")).toHaveValue("");
  const [first, second] = requests;
  assert.deepEqual(second, first, "a retry is the same request");
  const at = new Date(noon);
  at.setDate(at.getDate() + 1);
  at.setHours(9, 0, 0, 0);
  assert.equal(second.text, "water the plants");
  assert.equal(second.at_ms, at.getTime());
  await refuses("/remind me to water the plants", "in 10 minutes");
  await refuses("/remind tea at 25:00", "in 10 minutes");
  await refuses("/remind @Carla to bring cake tomorrow", "only remind yourself");
  await refuses("/remind me to stretch every weekday at 9", "can't repeat");
  await refuses("/remind me to call at 2:30", "Which time do you mean?");
  assert.equal(requests.length, 2);
  await choose(/^Today.*14:30/);
  await toast(alice, /today.*14:30/).waitFor();
  assert.deepEqual([requests[2].text, requests[2].at_ms], ["call", new Date(noon).setHours(14, 30)]);
  await refuses("/remind me to pay", "When?");
  await choose("Choose a time…");
  await alice.id("time-phrase").fill("yesterday");
  await press("Enter");
  await expect(alice.id("time-note")).toHaveText("That time has already passed.");
  assert.deepEqual(await findings(alice.page), []);
  await alice.id("time-of-day").selectOption({ label: "00:15" });
  await alice.id("time-confirm").click();
  await toast(alice, /tomorrow.*00:15/).waitFor();
  assert.deepEqual([requests[3].text, requests[3].at_ms], ["pay", new Date(noon).setHours(24, 15)]);
  await expect(alice.id("composer")).toHaveValue("");
  await alice.chooseLanguage("de");
  await alice.send("/remind Blumen gießen in 2 Tagen um 15:30");
  await toast(alice, /^Erinnerung für .* um 15:30 erstellt/).waitFor();
  await alice.chooseLanguage("en");
  await alice.page.clock.setSystemTime(new Date());
});

test("sends files only with a command that sends a text", async () => {
  const attach = () =>
    alice.id("file-picker").first().setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") });
  await attach();
  await alice.page.locator(".composer").getByText("plan.txt").first().waitFor();
  await refuses("/topic Plan", "can't be sent with files");
  await refuses("/msg @Carla the plan", "can't be sent with files");
  await refuses("/plan", "isn't a command");
  await alice.send("/shrug the plan");
  await ben.message("the plan").filter({ hasText: "plan.txt" }).waitFor();
});

test("invites no user into a direct room, which has no topic", async () => {
  await alice.id("new-direct").click();
  await alice.page.locator('[data-person="Carla"]').click();
  await alice.id("open-direct").click();
  await alice.page.locator("h1", { hasText: "Carla" }).waitFor();
  await alice.id("composer").pressSequentially("/");
  await offered("remind").waitFor();
  await expect(offered("topic")).toHaveCount(0);
  await expect(offered("invite")).toHaveCount(0);
  await refuses("/invite @Bén Baker", "Start a new one instead");
  await refuses("/topic Boats", "Direct messages have no topic");
  await alice.id("composer").fill("");
  await alice.enter("general");
});

// The smallest phone, and the longer words.
test("offers the commands on a phone, by touch", async () => {
  const { defaultBrowserType: _, ...phone } = devices["iPhone SE"];
  const dora = await Person.visit(browser, cluster, cluster.url, { ...phone, locale: "de-DE" });
  users.push(dora);
  dora.name = "Dora";
  await dora.showForm("sign-up");
  await dora.id("sign-up-name").fill("Dora");
  await dora.id("sign-up-password").fill(PASSWORD);
  await dora.id("sign-up-submit").click();
  await dora.id("composer").waitFor();
  await dora.id("composer").pressSequentially("/");
  const option = dora.id("completion").locator('[data-name="me"]');
  await option.waitFor();
  await settle(dora.page);
  const { width, height } = dora.page.viewportSize();
  const box = await dora.id("completion").boundingBox();
  assert.ok(box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height);
  const names = dora.id("completion").locator("li > [dir]");
  assert.equal(await names.evaluateAll((all) => all.every((one) => one.scrollWidth <= one.clientWidth)), true);
  await option.tap();
  await dora.id("composer").pressSequentially("dances");
  await expect(dora.id("composer")).toHaveValue("/me dances");
  await dora.id("send").tap();
  await ben.message("dances").locator("em").waitFor();
});
