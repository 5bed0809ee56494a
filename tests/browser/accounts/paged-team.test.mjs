// A team with more people, members and rooms than one page of a list has.

import assert from "node:assert/strict";
import path from "node:path";
import { before, test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { Command } from "../../support/command.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { openPeople } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users, signUp } = await setUp({ users: [["Olga", { serviceWorkers: "block" }]] });
const [olga] = users;
const press = (key) => olga.page.keyboard.press(key);
const row = (name) => olga.page.locator(`dialog [data-person="${name}"]`);
/** The API requests since the last `restart`. */
let requests = [];

/** Empties the directory. */
async function restart() {
  requests = [];
  await olga.restart();
  await olga.id("composer").waitFor();
}

before(async () => {
  // Each restart must load the rooms from the server.
  await api(olga, "PATCH", "/team", { device_history: false });
  const slack = new SlackExport();
  const people = Array.from({ length: 260 }, (_, index) => slack.user(`Ann${100 + index}`));
  const hall = slack.channel("hall", people.slice(0, 250));
  for (let index = 100; index < 310; index += 1) slack.channel(`project-${index}`, [people[0]]);
  for (let index = 0; index < 60; index += 1) slack.post(hall, people[248], `Line ${index}`);
  slack.post(hall, people[249], `Thanks <@${people[247].id}>`);
  const file = await slack.writeZip(path.join(cluster.data, "slack.zip"));
  await new Command(CHATTERBOX, ["import", "slack", file, "--json", "--data", cluster.data]).report();
  await olga.joinRoom("hall");
  await olga.enter("general");
  olga.page.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
});

test("loads a room when it is opened, with the people whom it shows", async () => {
  await restart();
  // Only the server knows whether the open room has guests.
  await expect
    .poll(() => requests.filter((url) => /events|members|people\?(?!page_size|ids)/.test(url)))
    .toEqual([expect.stringMatching(/rooms\/1\/members\?.*guests=true/)]);
  await olga.enter("hall");
  await olga.message("Thanks").getByTestId("mention").click();
  await expect(olga.id("profile-card")).toContainText(/Ann347.*member/);
  await press("Escape");
});

test("searches and pages members, people and rooms on the server", async () => {
  await restart();
  await olga.id("room-members").click();
  await olga.id("show-more").click();
  await expect(olga.id("hidden-count")).toContainText("51 more");
  await olga.id("find-member").fill("ann340");
  await row("Ann340").waitFor();
  await press("Escape");

  await olga.id("browse-rooms").click();
  await olga.id("find-room").fill("project-309");
  await expect(olga.id("join-room")).toHaveAttribute("data-room-name", "project-309");
  await press("Escape");

  await olga.id("new-direct").click();
  await olga.id("find-person").fill("ann351");
  await row("Ann351").waitFor();
  await press("Escape");

  await press("Control+k");
  for (const name of ["Ann352", "project-308"]) {
    await olga.id("palette-field").fill(name);
    await expect(olga.id("palette").getByRole("option").first().locator("[dir]")).toHaveText(name);
  }
  await press("Escape");

  await openPeople(olga);
  await expect(olga.id("accounts-count")).toHaveText("261 people");
  await olga.page.getByRole("button", { name: "Next", exact: true }).click();
  await expect(olga.id("accounts").locator("tr").first()).toHaveAttribute("data-person", "Ann150");
  await expect(olga.id("accounts").locator("tr")).toHaveCount(50);
  await olga.page.getByRole("button", { name: "Last activity" }).click();
  await expect(olga.id("accounts").locator("tr").first()).toHaveAttribute("data-person", /^olga$/i);
  await olga.id("accounts-find").fill("ann353");
  await expect(olga.id("accounts-count")).toHaveText("1 person");
  assert.deepEqual(
    requests.filter((url) => /(people|rooms|members)(\?(?!page_size|ids)|$)/.test(url)),
    [],
  );
  await olga.id("accounts-find").fill("");
  await olga.id("accounts-filter").selectOption("member");
  await expect(olga.id("accounts-count")).toHaveText("260 people");
  await press("Escape");
});

test("mentions, invites and writes to people who are not loaded", async () => {
  await restart();
  await olga.id("composer").pressSequentially("@nn33");
  await olga.id("completion").locator('[data-name="Ann331"]').click();
  await expect(olga.id("composer")).toHaveValue("@Ann331 ");
  await olga.send("@Ann341 and @Ann356 please");
  await expect(olga.id("mention-notice-text")).toHaveText("Ann356 isn't in this room and wasn't notified.");
  await olga.send("/invite Ann357, Ann358");
  await expect(olga.id("notice").last()).toHaveAttribute("title", /Ann358/);
  await olga.send("/msg @Ann359 hello");
  await olga.room("Ann359").waitFor();
});

test("sends no request for a join, or for a message in a closed room", async (t) => {
  const zoe = await signUp(t, "Zoe");
  await restart();
  await expect(olga.id("history").getByTestId("mention")).toHaveText(["@Ann347", "@Ann341", "@Ann356"]);
  requests = [];
  await zoe.send("@Olga hello");
  await zoe.joinRoom("hall");
  await expect(olga.room("general")).toHaveAttribute("data-mentions", "1");
  await expect(olga.id("notice").last()).toHaveAttribute("title", /Zoe/);
  await olga.send("Welcome");
  await zoe.sees("Welcome");
  assert.deepEqual(requests, []);
});

test("keeps a room unread until its messages are loaded", async () => {
  await restart();
  await olga.context.setOffline(true);
  await olga.enter("general");
  await olga.id("not-stored").waitFor();
  await olga.enter("hall");
  await expect(olga.room("general")).toHaveAttribute("data-mentions", "1");
  await olga.enter("general");
  await olga.context.setOffline(false);
  await olga.sees("hello");
  await expect(olga.room("general")).toHaveAttribute("data-unread", "false");
});

test("starts without an error although each request is rejected twice", async (t) => {
  const device = await Person.visit(browser, cluster, "about:blank", { serviceWorkers: "block" });
  users.push(device);
  t.after(() => device.close());
  await device.context.addCookies(await olga.context.cookies());
  const error = { code: "overloaded", message: "busy", temporary: true, retry_ms: 300 };
  const attempts = new Map();
  const shown = [];
  await device.page.route("**/api/**", async (route) => {
    const { pathname } = new URL(route.request().url());
    attempts.set(pathname, (attempts.get(pathname) ?? 0) + 1);
    if (attempts.get(pathname) <= 2) return route.fulfill({ status: 503, json: { error } });
    shown.push(...(await device.page.locator(".splash p, .toast").allTextContents()));
    return route.fallback();
  });
  await device.page.goto(cluster.url);
  await device.enter("hall");
  await device.message("Thanks").getByTestId("mention").waitFor();
  for (const list of [
    "groups",
    "emoji",
    "team",
    "settings",
    "later",
    "me/notifications",
    "me/sections",
    "me/blocked",
  ])
    await expect.poll(() => attempts.get(`/api/v1/${list}`), list).toBeGreaterThan(2);
  await device.page.unrouteAll({ behavior: "wait" });
  assert.deepEqual(shown.filter(Boolean), []);
});
