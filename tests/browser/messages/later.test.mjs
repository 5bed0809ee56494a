// The message menu and "Later": quote, forward, save, remind, send later, and the list of all that.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { devices } from "@playwright/test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { callLater, loseNextAnswer, openRoomId, scheduleForTomorrow } from "../src/later.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["alice", "bob", "carla"] });
const [alice, bob, carla] = users;
const HOUR_MS = 3_600_000;
const press = (key) => alice.page.keyboard.press(key);
const toast = (text) => alice.id("toast").filter({ hasText: text }).waitFor();
const row = (text) => alice.id("later-row").filter({ hasText: text });
const lists = () => callLater(alice, "GET");
const isAccessible = async (person = alice) => assert.deepEqual(await findings(person.page), []);
const seqOf = async (person, text) => Number(await person.message(text).getAttribute("data-seq"));

async function bobWrites(text) {
  await sendAll(bob, "general", [text]);
  await alice.sees(text);
}

beforeEach(async () => {
  await alice.page.unrouteAll();
  const { saved, scheduled } = await lists();
  for (const { room, seq } of saved) await callLater(alice, "DELETE", `/saved/${room}/${seq}`);
  for (const { id } of scheduled) await callLater(alice, "DELETE", `/scheduled/${id}`);
  await alice.enter("general");
  await alice.id("composer").fill("");
});

test("quotes below the draft without mentioning anyone again", async () => {
  await bobWrites("@carla and @room: lunch?");
  await alice.id("composer").fill("About this:");
  await alice.act("lunch?", "quote");
  await expect(alice.id("composer")).toBeFocused();
  await alice.page.keyboard.type("Yes, @bob");
  await press("Escape");
  await alice.id("send").click();
  await expect(bob.message("About this:").locator("blockquote")).toHaveText(/bob:\s*@\scarla and @\sroom/);
  const path = `rooms/${openRoomId(alice)}/events?after=${(await seqOf(bob, "About this:")) - 1}`;
  const { events } = await (await alice.page.request.get(`${cluster.url}/api/v1/${path}`)).json();
  assert.deepEqual(events[0].mentions, [
    Number(await alice.message("About").getByTestId("mention").getAttribute("data-user")),
  ]);
});

test("quotes and schedules in the field beside which the message is shown", async () => {
  await bobWrites("Which colour?");
  await alice.act("Which colour?", "reply");
  await alice.id("panel-message").first().focus();
  await press("Enter");
  await alice.id("menu-quote").press("Enter");
  await expect(alice.id("reply-field")).toHaveValue("> **bob:**\n> Which colour?\n");
  await expect(alice.id("reply-field")).toBeFocused();
  await expect(alice.id("composer")).toHaveValue("");
  await scheduleForTomorrow(alice, "reply-later");
  await expect(alice.id("reply-field")).toHaveValue("");
  assert.equal((await lists()).scheduled[0].reply_to, await seqOf(alice, "Which colour?"));
  await alice.act("Which colour?", "quote");
  await expect(alice.id("composer")).toHaveValue(/Which colour/);
});

test("forwards once, and warns of readers who cannot see the original", async () => {
  await alice.createRoom("board", { is_private: true });
  await alice.send("The budget is fixed");
  await alice.committed(1);
  const forward = async (name) => {
    await alice.act("The budget is fixed", "forward");
    await alice.id("forward-find").fill(name);
    await isAccessible();
    await press("Enter");
  };
  await alice.act("The budget is fixed", "forward");
  const target = (name) => alice.id("forward-target").filter({ hasText: name });
  await expect(target("board").locator(".lock")).toBeVisible();
  await expect(target("carla").locator(".avatar")).toBeVisible();
  await press("Escape");
  await forward("gener");
  await expect(alice.id("forward-readers")).toContainText("2 people there can't see the original");
  await alice.page.keyboard.type("For the record");
  await isAccessible();
  await loseNextAnswer(alice, "**/api/v1/rooms/*/messages");
  await alice.id("forward-send").click();
  await alice.page.locator("dialog .hint-error", { hasText: "Can't reach the server" }).waitFor();
  await alice.id("forward-send").click();
  await toast("Forwarded to #general");
  await sendAll(bob, "general", ["After the forward"]);
  await bob.sees("After the forward");
  const forwarded = bob.id("message").filter({ hasText: "For the record" });
  await expect(forwarded).toHaveCount(1);
  await expect(forwarded.locator("a").first()).toHaveAttribute("href", /#\/rooms\/\d+\/\d+$/);
  await expect(forwarded).not.toContainText("budget");

  await forward("carla");
  await expect(alice.id("forward-readers")).toContainText("carla can't see the original");
  await alice.id("forward-quote").check();
  await alice.id("forward-send").click();
  await carla.id("room-item").filter({ hasText: "alice" }).click();
  await expect(carla.message("budget").locator("blockquote").first()).toContainText("The budget is fixed");
});

test("keeps the saved messages in step with other devices, edits and deletions", async () => {
  await bobWrites("Read the plan");
  await bobWrites("Book a table");
  await alice.act("Read the plan", "save");
  await alice.message("Read the plan").getByTestId("saved-mark").waitFor();
  const [room, seq] = [openRoomId(alice), await seqOf(alice, "Book a table")];
  await alice.id("list-later").click();
  await expect(row("Read the plan").locator("time")).toHaveText(/^(Today|Yesterday), \d\d:\d\d$/);
  await callLater(alice, "PUT", `/saved/${room}/${seq}`);
  await row("Book a table").waitFor();
  await request(bob, [{ t: "edit", room, seq, body: "Book two tables" }]);
  await row("Book two tables").waitFor();
  await request(bob, [{ t: "delete", room, seq }]);
  await expect(alice.id("later-row")).toHaveCount(1);
  await expect(alice.id("later-count")).toHaveText("1");
  await alice.id("later-message").click();
  await expect(alice.page.locator(".message-target")).toContainText("Read the plan");
  await alice.act("Read the plan", "save");
  await expect(alice.id("saved-mark")).toHaveCount(0);
});

test("reminds of a message, again on request, and keeps nothing of a deleted one", async () => {
  await bobWrites("Send the invoice");
  const [room, seq] = [openRoomId(alice), await seqOf(alice, "Send the invoice")];
  const remindInAnHour = async () => {
    await alice.message("Send the invoice").focus();
    await press("Enter");
    await alice.id("menu-remind").press("ArrowRight");
    await expect(alice.id("remind-minutes20")).toBeFocused();
    await isAccessible();
    await press("ArrowDown");
    await press("Enter");
  };
  await loseNextAnswer(alice, "**/api/v1/later/reminders");
  await remindInAnHour();
  await toast("Can't reach the server");
  await remindInAnHour();
  await toast("Reminder set for");
  const { reminders } = await lists();
  assert.deepEqual(
    reminders.map(({ text }) => text),
    ["Message from bob in #general"],
  );

  await callLater(alice, "PATCH", `/reminders/${reminders[0].id}`, { at_ms: Date.now() + 1_500 });
  await alice.id("room-item").filter({ hasText: "Reminders" }).click();
  await expect(alice.id("reminder-card")).toContainText("Send the invoice");
  await alice.id("remind-again").click();
  await alice.id("time-tomorrow").click();
  await expect(alice.id("later-line")).toContainText("1 reminder is pending");
  await isAccessible();
  await request(bob, [{ t: "delete", room, seq }]);
  await expect(alice.id("reminder-card")).toContainText("not available");
  await alice.id("later-line").getByRole("button").click();
  await row("not available").getByTestId("later-done").click();
  await expect(alice.id("later-row")).toHaveCount(0);
});

test("lists the reminders of /remind, with a new time and Done", async () => {
  await alice.send("/remind feed the cat in 2 hours");
  await alice.id("later-count").waitFor();
  await alice.send("/remind list");
  await row("feed the cat").getByTestId("later-changeTime").click();
  await alice.id("time-phrase").fill("in 3 days at 7:15am");
  await press("Enter");
  await expect(row("feed the cat")).toContainText("07:15");
  await row("feed the cat").getByTestId("later-done").press("Enter");
  await expect(alice.id("list")).toContainText("Nothing for later");
  await expect(alice.id("list")).toBeFocused();
});

test("sets a reminder of /remind again, and offers that for no user's message", async () => {
  await bobWrites("⏰ a look-alike");
  await alice.send("/remind water the **fern** in 2 hours");
  await alice.id("later-count").waitFor();
  await expect(alice.id("remind-again")).toHaveCount(0);
  const [{ id }] = (await lists()).reminders;
  await callLater(alice, "PATCH", `/reminders/${id}`, { at_ms: Date.now() + 1_500 });
  await alice.enter("Reminders");
  await alice.message("water the fern").getByTestId("remind-again").click();
  await alice.id("time-hour").click();
  await expect(alice.id("later-line")).toContainText("1 reminder is pending");
  await isAccessible();
  assert.deepEqual(
    (await lists()).reminders.map(({ text }) => text),
    ["water the **fern**"],
  );
  await alice.id("later-line").getByRole("button").click();
  await row("water the fern").getByTestId("later-done").click();
  await expect(alice.id("later-row")).toHaveCount(0);
});

test("schedules a text with a file, takes both back, edits them and sends them", async () => {
  const file = { name: "agenda.txt", mimeType: "text/plain", buffer: Buffer.from("1. Coffee") };
  await alice.id("file-picker").setInputFiles(file);
  await alice.id("attachment").waitFor();
  await alice.id("composer").fill("Good morning");
  await scheduleForTomorrow(alice);
  await expect(alice.id("field-question")).toContainText(/Scheduled for .* at 09:00/);
  await expect(alice.id("composer")).toHaveValue("");
  await expect(alice.id("attachment")).toHaveCount(0);
  await alice.id("field-question").getByRole("button", { name: "Undo" }).click();
  await expect(alice.id("composer")).toHaveValue("Good morning");
  assert.deepEqual((await lists()).scheduled, []);

  // Enter in the dialog must not submit the message field.
  await alice.id("send-later").click();
  await isAccessible();
  await alice.id("time-phrase").fill("in 2 hours");
  await press("Enter");
  await alice.id("field-question").waitFor();
  await alice.page.reload();
  await expect(alice.id("later-line")).toContainText("A message is scheduled for");
  await expect(alice.id("composer")).toHaveValue("");
  await alice.id("later-line").getByRole("button").click();
  await row("agenda.txt").getByTestId("later-edit").click();
  await alice.id("scheduled-text").fill("Good day");
  await isAccessible();
  await alice.id("scheduled-save").click();
  await row("Good day").getByTestId("later-sendNow").click();
  await expect(bob.message("Good day")).toContainText("agenda");
  await expect(bob.id("message").filter({ hasText: "Good morning" })).toHaveCount(0);
  await expect(alice.id("later-row")).toHaveCount(0);
});

test("schedules once when the answer is lost, whether the user retries or reloads", async () => {
  for (const text of ["Tried twice", "Reloaded"]) {
    await alice.id("composer").fill(text);
    await loseNextAnswer(alice, "**/api/v1/later/scheduled");
    await scheduleForTomorrow(alice);
    await alice.id("schedule-error").waitFor();
    await expect(alice.id("composer")).toHaveValue(text);
    if (text === "Reloaded") await alice.page.reload();
    else await alice.id("time-hour").click();
    await expect(alice.id("field-question")).toContainText("Scheduled for");
    await expect(alice.id("composer")).toHaveValue("");
  }
  const found = (await lists()).scheduled.map(({ body, at_ms }) => [body, at_ms <= Date.now() + HOUR_MS]);
  assert.deepEqual(found, [
    ["Tried twice", true],
    ["Reloaded", false],
  ]);
});

test("asks before it schedules a command as a message", async () => {
  await alice.id("composer").fill("/msg @bob the password");
  await alice.id("send-later").click();
  await expect(alice.id("field-question")).toContainText("Commands can't be scheduled");
  await expect(alice.id("time-picker")).toHaveCount(0);
});

test("says that an upgrade is under way, keeps the text, and recovers by itself", async () => {
  const error = { code: "overloaded", reason: "upgrade_in_progress", message: "", temporary: true };
  await alice.page.route(/api\/v1\/later/, (route) => route.fulfill({ status: 503, json: { error } }));
  await alice.id("composer").fill("After the upgrade");
  await scheduleForTomorrow(alice);
  await expect(alice.id("schedule-error")).toContainText("in the middle of an upgrade");
  await press("Escape");
  await expect(alice.id("composer")).toHaveValue("After the upgrade");
  await alice.id("list-later").click();
  await expect(alice.id("later-error")).toContainText("in the middle of an upgrade");
  await alice.page.unrouteAll();
  await expect(alice.id("later-error")).toHaveCount(0, { timeout: 35_000 });
});

test("reports a message that was not sent in the user's language, first in the list, on a phone", async (t) => {
  await alice.createRoom("closing");
  const room = openRoomId(alice);
  for (const body of ["Too late", "Still waiting"])
    await callLater(alice, "POST", "/scheduled", { room, body, at_ms: Date.now() + HOUR_MS });
  const { id } = (await lists()).scheduled[0];
  await callLater(alice, "PATCH", `/scheduled/${id}`, { at_ms: Date.now() + 3_000 });
  await request(alice, [{ t: "archive", room, archived: true }]);

  const { defaultBrowserType: _, ...device } = devices["Pixel 7"];
  const phone = await Person.visit(browser, cluster, cluster.url, { ...device, locale: "de-DE" });
  users.push(phone);
  t.after(() => phone.close());
  await phone.id("sign-in-name").fill("alice");
  await phone.id("sign-in-password").fill(PASSWORD);
  await phone.id("sign-in-submit").tap();
  await phone.id("room-item").first().waitFor({ state: "attached" });
  await phone.page.goto(`${cluster.url}/#/`);
  await phone.id("room-item").filter({ hasText: "Reminders" }).tap();
  await expect(phone.message("nicht gesendet")).toContainText("An #closing: Der Raum ist archiviert.");
  await phone.id("composer").fill("Vom Handy");
  await scheduleForTomorrow(phone);
  await phone.id("field-question").waitFor();
  await phone.id("not-sent-card").getByRole("button").tap();
  await expect(phone.id("later-row")).toHaveText([/Too late.*archiviert/, /Still waiting/, /Vom Handy/]);
  await isAccessible(phone);
  const heights = await phone
    .id("later-row")
    .locator("button")
    .evaluateAll((all) => all.map((one) => one.offsetHeight));
  assert.ok(Math.min(...heights) >= 44, `${heights}`);
  await phone.id("later-delete").first().tap();
  await phone.id("confirm").tap();
  await expect(phone.id("later-failed")).toHaveCount(0);
});

test("shows 500 saved messages in parts, and names the limit at the next one", async () => {
  await carla.createRoom("archive");
  await sendAll(carla, "archive", numbered("note", 501, { end: "." }), 16);
  await carla.page.reload();
  const room = openRoomId(carla);
  // The page first shows the history on the device, which may end earlier.
  const { head: last } = await (
    await carla.page.request.get(`${cluster.url}/api/v1/rooms/${room}/events`)
  ).json();
  for (let from = last - 500; from < last; from += 20)
    await Promise.all(
      Array.from({ length: 20 }, (_, n) => callLater(carla, "PUT", `/saved/${room}/${from + n}`)),
    );
  await expect(carla.id("later-count")).toHaveText("500");
  await carla.act("note", "save");
  await carla.id("toast").filter({ hasText: "You can save up to 500 messages" }).waitFor();
  await carla.id("list-later").click();
  await expect(carla.id("later-message")).toHaveCount(20);
  for (let part = 0; part < 5; part += 1) await carla.id("later-more").click();
  await expect(carla.id("later-message")).toHaveCount(500);
  await carla.id("later-done").last().click();
  await expect(carla.id("later-message")).toHaveCount(499);
});
