// Slash commands do what they say, and everything else that begins with a slash is sent as typed. A
// refused command stays in the field.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { devices } from "@playwright/test";

import { expect } from "../src/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["alice", "Bén Baker", "Carla"] });
const [alice, ben, carla] = users;
const press = (keys) => alice.page.keyboard.press(keys);
const offered = (name) => alice.id("completion").locator(`[data-name="${name}"]`);
const toast = (person, containing, result = "done") =>
  person.page.locator(`[data-testid="toast"][data-result="${result}"]`).filter({ hasText: containing }).first();

beforeEach(async () => {
  if (await alice.id("close-panel").count()) await alice.id("close-panel").click();
  await alice.id("composer").fill("");
});

async function refuses(command, reason) {
  const count = (await alice.messages()).length;
  await alice.send(command);
  await toast(alice, reason, "failed").waitFor();
  await expect(alice.id("composer")).toHaveValue(command);
  assert.equal((await alice.messages()).length, count);
}

test("sends a text that only looks like a command", async () => {
  for (const typed of ["/etc/hosts is broken", "/usr", "/shruggy", "/status is 200\n/health is 500", " /me"]) {
    await alice.id("composer").fill("");
    await alice.id("composer").pressSequentially(typed.split("\n")[0]);
    if (typed.includes("\n")) await alice.id("composer").fill(typed);
    await press("Enter");
    await ben.sees(typed.trim().split("\n").at(-1));
    await expect(alice.id("composer")).toHaveValue("");
  }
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
  await toast(alice, "Threads have no topic", "failed").waitFor();
  await expect(alice.id("reply-field")).toHaveValue("/topic Lunch");
  await alice.id("reply-field").fill("");
});

test("sets the topic, and keeps a refused one in the field", async () => {
  await alice.send("/topic Lunch at noon");
  await ben.page.locator("header, .bar").filter({ hasText: "Lunch at noon" }).first().waitFor();
  await expect(alice.id("composer")).toHaveValue("");
  await refuses(`/topic ${"x".repeat(300)}`, "too long");
  await refuses("/topic", "Write /topic text");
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
  await refuses("/invite", "Write /invite @name");
  await alice.id("composer").fill("");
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
  let is_reachable = false;
  await alice.page.route("**/api/v1/reminders", async (route) => {
    requests.push(route.request().postDataJSON());
    await (is_reachable ? route.continue() : route.fulfill({ status: 503, json: {} }));
  });
  await refuses("/remind me to water the plants tomorrow at 9", "Can't reach the server");
  is_reachable = true;
  await press("Enter");
  await toast(alice, "Reminder set for tomorrow at 09:00").waitFor();
  await expect(alice.id("composer")).toHaveValue("");
  const [first, second] = requests;
  assert.deepEqual(second, first, "a retry is the same request");
  const at = new Date();
  at.setDate(at.getDate() + 1);
  at.setHours(9, 0, 0, 0);
  assert.equal(second.text, "water the plants");
  assert.equal(second.at_ms, at.getTime());
  await refuses("/remind me to water the plants", "in 10 minutes");
  await refuses("/remind tea at 25:00", "in 10 minutes");
  assert.equal(requests.length, 2);
  await alice.chooseLanguage("de");
  await alice.send("/remind Blumen gießen in 2 Tagen um 15:30");
  await toast(alice, /^Erinnerung für .* um 15:30 gestellt/).waitFor();
  await alice.chooseLanguage("en");
});

test("sends files only with a command that sends a text", async () => {
  const attach = () =>
    alice.id("file-picker").first().setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") });
  await attach();
  await alice.page.locator(".composer").getByText("plan.txt").first().waitFor();
  await refuses("/topic Plan", "can't be sent with files");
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
