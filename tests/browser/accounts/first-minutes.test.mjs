// The first minutes of the owner on a desktop and of a colleague on a phone, with their clicks counted.

import assert from "node:assert/strict";
import { test } from "node:test";

import { devices } from "@playwright/test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const TEAM = "Harbour Studio";
const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];

const { browser, cluster, users } = await setUp();
let nora;
let link;

const clipboard = (person) => person.page.evaluate(() => navigator.clipboard.readText());
const step = (name, done) =>
  nora.page.locator(`[data-testid="welcome-step"][data-name="${name}"][data-done="${done}"]`);

/** Clicks one element after the other, and returns how many clicks it took. */
async function clicks(person, ...testids) {
  for (const testid of testids) {
    const element = person.id(testid).first();
    await (person.has_touch ? element.tap() : element.click());
  }
  return testids.length;
}

test("welcomes the owner with the first steps, and ticks each when it is done", async () => {
  nora = await Person.visit(browser, cluster, cluster.url, {
    permissions: ["clipboard-read", "clipboard-write"],
  });
  users.push(nora);
  nora.name = "Nora";
  await nora.id("sign-up-lead").filter({ hasText: "you'll be the team's owner" }).waitFor();
  await nora.id("sign-up-name").fill("Nora");
  // What is missing is said at its field, and the name stays.
  await nora.id("sign-up-submit").click();
  await nora.id("sign-up-password-hint").filter({ hasText: "at least 8 characters" }).waitFor();
  await expect(nora.id("sign-up-name")).toHaveValue("Nora");
  await nora.id("sign-up-password").fill(PASSWORD);
  await nora.id("sign-up-submit").click();

  await nora.id("welcome").filter({ hasText: "Welcome, Nora" }).waitFor();
  await expect(nora.id("welcome-step")).toContainText(["Name your team", "Import", "Invite"]);
  await expect(nora.id("welcome")).toBeInViewport({ ratio: 1 });
  await nora.page.setViewportSize({ width: 360, height: 520 });
  await nora.restart();
  await settle(nora.page);
  await expect(nora.id("welcome").getByRole("heading")).toBeInViewport({ ratio: 1 });
  await nora.page.setViewportSize({ width: 1280, height: 800 });
  await nora.id("welcome-import").click();
  await expect(nora.id("open-import")).toHaveAttribute("aria-current", "page");
  await nora.page.keyboard.press("Escape");
  assert.deepEqual(await findings(nora.page), []);
  assert.equal(await clicks(nora, "welcome-copy"), 1);
  await nora.id("toast").filter({ hasText: "Link copied" }).waitFor();
  link = await clipboard(nora);
  assert.match(link, /#\/invitation\/[\w-]{32,}$/);
  await step("invite", true).waitFor();
  // The link does not decide yet who can join: one click changes that.
  await nora.id("link-note").filter({ hasText: "even without the link" }).waitFor();
  await checkScreen(nora.page, "welcome-copied");
  assert.equal(await clicks(nora, "require-link"), 1);
  await nora.id("link-note").waitFor({ state: "detached" });
  const visitor = await Person.visit(browser, cluster);
  await visitor.id("sign-up-note").filter({ hasText: "need an invitation link" }).waitFor();
  await visitor.close();
  await nora.id("team-field").fill(TEAM);
  await nora.id("team-save").click();
  await nora.page.locator(".team-name").filter({ hasText: TEAM }).waitFor();

  await nora.send("Hello everyone");
  await step("team", true).waitFor();
  await clicks(nora, "new-room");
  await nora.id("new-room-name").pressSequentially("Q4 plans & ideas");
  await nora.id("new-room-submit").click();
  await nora.room("Q4-plans-ideas").waitFor();
  await nora.enter("general");
  await nora.id("welcome").waitFor({ state: "detached" });
});

test("shows the same invitation link when the dialog opens, ready to copy", async () => {
  assert.equal(await clicks(nora, "sign-ups", "invitation-copy"), 2);
  await nora.id("invitation-copy").filter({ hasText: "Copied" }).waitFor();
  assert.equal(await clipboard(nora), link);
  await nora.page.getByRole("dialog").getByText("only works on this computer").waitFor();
  assert.deepEqual(await findings(nora.page), []);
  await clicks(nora, "invitation-change");
  await nora.id("invitations").locator("li").first().waitFor();
  await expect(nora.id("invitations").locator("li")).toHaveCount(1);
  await nora.page.keyboard.press("Escape");
});

test("leads a colleague on a phone from the link to the first message", async () => {
  const lea = await Person.visit(browser, cluster, link, phone);
  users.push(lea);
  Object.assign(lea, { name: "Lea", has_touch: true });
  await lea.id("team").filter({ hasText: TEAM }).waitFor();
  await lea.page.getByRole("heading", { name: "Join your team's chat" }).waitFor();
  assert.deepEqual(await findings(lea.page), []);
  await lea.id("sign-up-name").fill("Lea");
  await lea.id("sign-up-password").fill(PASSWORD);
  await clicks(lea, "sign-up-submit");
  // Among the messages, not in front of a list.
  await lea.sees("Hello everyone");
  await lea.id("composer").fill("Hi Nora");
  await clicks(lea, "send");
  await nora.sees("Hi Nora");
  await expect(lea.id("welcome")).toHaveCount(0);
});
