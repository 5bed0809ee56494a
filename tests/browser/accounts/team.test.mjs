// What a team shares: default rooms, calls, and the list of people.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { openPeople } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { request } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const MEET = "https://meet.example.org";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

const { users, signUp } = await setUp({ users: ["Olga", ["Ben", { ...PHONE, locale: "de" }]] });
const [olga, ben] = users;

const idOf = async (name) => (await api(olga, "GET", "/people")).people.find((one) => one.name === name).id;
const row = (viewer, name) => viewer.page.locator(`[data-testid="directory-person"][data-person="${name}"]`);

async function openTeamSettings() {
  await olga.id("administration").click();
  await olga.id("open-settings").click();
}

test("adds a newcomer to the default rooms", async (t) => {
  await olga.createRoom("secret", { is_private: true });
  for (const name of ["news", "old"]) await olga.createRoom(name);
  await openTeamSettings();
  await expect(olga.id("default-room").locator("option")).toHaveText(["news", "old"]);
  const chips = olga.id("default-rooms").locator("li");
  for (const count of [2, 3]) {
    await olga.id("default-room-add").click();
    await olga.id("add-existing-skip").click();
    await expect(chips).toHaveCount(count);
  }
  await olga.page.getByRole("button", { name: "Remove #old from the default rooms" }).click();
  await expect(chips).toHaveText(["#general", "#news ×"]);
  await checkScreen(olga.page, "team-settings");
  await olga.page.keyboard.press("Escape");

  const mia = await signUp(t, "Mia");
  await mia.room("news").waitFor();
  await expect(mia.id("room-item")).toHaveCount(2);
});

test("shows the stored sign-up mode again after a change has failed", async () => {
  await openTeamSettings();
  const stored = olga.id("sign-up-mode").locator("input:checked");
  const before = await stored.inputValue();
  await olga.page.route("**/api/v1/settings", (route) => route.abort(), { times: 1 });
  await olga.id("sign-up-mode").locator('[value="closed"]').click();
  await olga.id("sign-up-mode").getByText("Can't reach the server").waitFor();
  await expect(stored).toHaveValue(before);
  await olga.page.keyboard.press("Escape");
});

test("shows the camera on every open page once calls have an address", async () => {
  await expect(ben.id("start-call")).toHaveCount(0);
  await openTeamSettings();
  await olga.id("call-address").fill("meet.example.org");
  await olga.id("call-address-save").click();
  await expect(olga.id("call-address-hint")).toContainText("Enter a URL such as");
  await olga.id("call-address").fill(MEET);
  await olga.id("call-address-save").click();
  await ben.id("start-call").waitFor();

  await api(olga, "PATCH", "/team", { call_url: `${MEET}/team` });
  await expect(olga.id("call-address")).toHaveValue(`${MEET}/team`);
  await api(olga, "PATCH", "/settings", { team: "Harbour" });
  await expect(ben.page).toHaveTitle(/Harbour$/);
  await olga.enter("general");
});

test("posts one call for a double click, as a card here and as a plain link for other clients", async () => {
  await olga.id("start-call").dblclick();
  await expect(ben.id("call-card")).toContainText("Olga");
  await ben.id("start-call").tap();
  await olga.committed(2);
  await expect(olga.id("call-card")).toHaveText([
    /^Olga started a call.*Join$/,
    /^Ben started a call.*Join$/,
  ]);
  await expect(olga.id("message").last().locator(".message-body")).toBeHidden();
  const links = await olga.id("join-call").evaluateAll((nodes) => nodes.map(({ href }) => href));
  for (const link of links) assert.match(link, /^https:\/\/meet\.example\.org\/team\/[a-z0-9]{24}$/);
  assert.notEqual(links[0], links[1]);
  const { events } = await api(olga, "GET", "/rooms/1/events?after=0&limit=50");
  assert.deepEqual(
    events.filter(({ kind }) => kind === "message").map(({ body }) => body),
    [`📹 Call started: ${links[0]}`, `📹 Anruf gestartet: ${links[1]}`],
  );

  await olga.send("📹 Call started: https://other.example/team/abc");
  await expect(ben.message("other.example").getByRole("link")).toBeVisible();
  await expect(ben.id("call-card")).toHaveCount(2);
  await checkScreen(olga.page, "call");
});

test("offers no call in an archived room", async () => {
  await olga.enter("old");
  await olga.id("start-call").waitFor();
  await request(olga, [{ t: "archive", room: "old", archived: true }]);
  await expect(olga.id("start-call")).toHaveCount(0);
  await olga.enter("general");
});

test("lists the people for a member on a phone, and leads to a direct message", async () => {
  const status = { emoji: "🌴", text: "On holiday" };
  await api(olga, "PATCH", "/me", { title: "Head of design", time_zone: "Asia/Tokyo", status });
  await api(olga, "PATCH", `/people/${await idOf("Mia")}`, { active: false });
  await ben.page.locator(".bar-back").tap();
  await ben.id("open-directory").tap();
  await expect(ben.id("directory-person").locator("strong")).toHaveText(["Ben", "Olga"]);
  await expect(row(ben, "Olga")).toContainText(
    /On holiday.*Head of design · Hauptadmin · Ortszeit: \d\d:\d\d/,
  );
  await expect(row(ben, "Olga").getByTestId("presence")).toHaveAttribute("data-presence", "online");
  await ben.id("directory-deactivated").check();
  await expect(row(ben, "Mia")).toContainText("deaktiviert");
  await expect(ben.id("directory-message")).toHaveCount(1);
  await checkScreen(ben.page, "directory");
  await ben.page.setViewportSize(PHONE.viewport);

  await ben.id("directory-find").fill("design");
  await expect(ben.id("directory-person").locator("strong")).toHaveText(["Olga"]);
  await ben.id("directory-message").tap();
  await expect(ben.page.locator(".bar h1")).toContainText("Olga");
  await ben.id("start-call").tap();
  await expect(ben.id("call-card")).toHaveCount(1);
  await olga.id("dismiss-call").click();
});

test("offers no call in the conversation with a bot", async () => {
  await api(olga, "POST", "/reminders", { at_ms: Date.now() + 1_000, text: "tea" });
  await olga.id("start-call").waitFor();
  await olga.enter("Reminders");
  await olga.sees("tea");
  await expect(olga.id("start-call")).toHaveCount(0);
  await olga.enter("general");
});

test("shows a guest only the people of the guest's rooms", async (t) => {
  const gus = await signUp(t, "Gus");
  const user = await idOf("Gus");
  await api(olga, "PATCH", `/people/${user}`, { role: "guest" });
  await request(olga, [{ t: "remove", room: "general", user }]);
  await gus.room("general").waitFor({ state: "detached" });
  await gus.page.keyboard.press("Control+k");
  await gus.id("palette-field").fill("People");
  await gus.page.keyboard.press("Enter");
  await expect(gus.id("directory-person").locator("strong")).toHaveText(["Gus", "Olga"]);
});

test("turns the cards back into links when calls are turned off", async () => {
  await api(olga, "PATCH", "/team", { call_url: "" });
  await expect(ben.id("start-call")).toHaveCount(0);
  await expect(ben.message("Anruf gestartet").getByRole("link", { name: MEET })).toBeVisible();
});

test("stops advising a second owner once there is one", async () => {
  await openPeople(olga);
  const note = olga.page.getByRole("dialog").getByTestId("only-owner");
  await expect(note).toContainText("Add a second owner");
  await api(olga, "PATCH", `/people/${await idOf("Ben")}`, { role: "owner" });
  await expect(note).toHaveCount(0);
});
