// The life of an invitation link: its terms, and what a visitor is told about it.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { signOut } from "../src/sign-in-steps.mjs";
import { setUp } from "../src/setup.mjs";

const DAY_MS = 86_400_000;

const { browser, cluster, users } = await setUp({ users: ["Olga"] });
const [olga] = users;

const setSignUp = (mode) => api(olga, "PATCH", "/settings", { sign_up: mode });
const linkTo = (secret) => `${cluster.url}/#/invitation/${secret}`;
const newSecret = () => randomBytes(24).toString("hex");
const newest = async () =>
  (await api(olga, "GET", "/invitations")).invitations.sort((a, b) => b.id - a.id)[0];

before(() => setSignUp("invitation"));

async function invite(terms = {}) {
  const secret = newSecret();
  const { id } = await api(olga, "POST", "/invitations", { secret, role: "member", max_uses: 0, ...terms });
  return { link: linkTo(secret), revoke: () => api(olga, "DELETE", `/invitations/${id}`) };
}

async function visit(t, link) {
  const visitor = await Person.visit(browser, cluster, link);
  users.push(visitor);
  t.after(() => visitor.close());
  return visitor;
}

async function submit(visitor, name) {
  await visitor.id("sign-up-name").fill(name);
  await visitor.id("sign-up-password").fill(PASSWORD);
  await visitor.id("sign-up-submit").click();
}

async function expectDead(visitor, text) {
  await expect(visitor.id("invitation-dead")).toHaveText(text);
  await expect(visitor.page.getByText("You're invited")).toHaveCount(0);
  await expect(visitor.page.getByLabel("Your name")).toBeHidden();
  await expect(visitor.page.locator('[aria-invalid="true"]')).toHaveCount(0);
}

test("makes the first link for seven days and any number, and says how colleagues can reach it", async () => {
  await olga.page.setViewportSize({ width: 1280, height: 600 });
  await olga.id("welcome-copy").click();
  await expect(olga.id("welcome-terms")).toHaveText(/^For any number of people · expires \d/);
  const link = await newest();
  assert.equal(link.unlimited, true);
  assert.equal(Math.round((link.until_ms - link.created_ms) / DAY_MS), 7);
  await expect(olga.id("link-local").locator("code")).toBeHidden();
  await expect(olga.id("welcome").getByRole("heading")).toBeInViewport({ ratio: 1 });
  await olga.id("link-local-how").click();
  await expect(olga.id("link-local").locator("code")).toContainText("chatterbox up --host 0.0.0.0");
  await expect(olga.id("link-local")).toContainText("docs/operate/proxies.md");
  await checkScreen(olga.page, "welcome-reach");
});

test("creates a link with the chosen end and number, and stops offering it once it is revoked", async () => {
  await olga.id("sign-ups").click();
  await olga.id("invitation-change").click();
  await expect(olga.id("invitation-role")).toContainText("Guest");
  await olga.id("invitation-days").selectOption("30");
  for (const typed of ["0", "1001", "1.5", "1e"]) {
    await olga.id("invitation-uses").clear();
    await olga.id("invitation-uses").pressSequentially(typed);
    await olga.id("invitation-create").click();
    await expect(olga.id("invitation-uses-hint")).toContainText("from 1 to 1000");
  }
  await olga.id("invitation-uses").fill("12");
  await olga.id("invitation-create").click();
  await expect(olga.id("invitations").locator("li")).toHaveText([
    /^For 12 more people · expires/,
    /^For any number/,
  ]);
  const link = await newest();
  assert.equal(Math.round((link.until_ms - link.created_ms) / DAY_MS), 30);
  await checkScreen(olga.page, "invitation-terms");
  await olga.id("invitation-revoke").first().click();
  await expect(olga.id("invitation-link")).toHaveValue("");
  await olga.page.keyboard.press("Escape");
});

test("keeps the link through a reload and the sign-in form, and says when it is used up", async (t) => {
  const { link } = await invite({ max_uses: 1 });
  const ann = await visit(t, link);
  await expect(ann.id("sign-up-lead")).toContainText("You're invited!");
  await ann.id("sign-up-turn").click();
  await ann.id("sign-up-turn").click();
  await ann.page.reload();
  await expect(ann.id("sign-up-lead")).toContainText("You're invited!");
  await submit(ann, "Ann");
  await ann.id("composer").waitFor();

  // People open their invitation again to find the chat on another device.
  const again = await visit(t, link);
  await expectDead(
    again,
    "This link has been used up. Sign in if you have an account, or ask for a new invitation.",
  );
  await expect(again.id("dead-sign-up")).toHaveCount(0);
  await checkScreen(again.page, "invitation-dead");
  await again.id("dead-sign-in").click();
  await again.id("sign-in-name").fill("Ann");
  await again.id("sign-in-password").fill(PASSWORD);
  await again.id("sign-in-submit").click();
  await again.id("composer").waitFor();
});

test("forgets a dead link on a later visit and after a sign-out, but keeps one that works", async (t) => {
  const [dead, valid] = [await invite(), await invite()];
  await dead.revoke();
  const visitor = await visit(t, dead.link);
  await expectDead(visitor, /has been revoked/);
  await visitor.page.reload();
  for (const [link, next] of [
    [dead.link, "sign-in-name"],
    [valid.link, "sign-up-name"],
  ]) {
    await visitor.id("sign-in-name").fill("Olga");
    await visitor.id("sign-in-password").fill(PASSWORD);
    await visitor.id("sign-in-submit").click();
    await visitor.id("composer").waitFor();
    await visitor.page.goto(link);
    const checked = visitor.page.waitForResponse(/invitation/);
    await signOut(visitor);
    await checked;
    await visitor.id(next).waitFor();
  }
});

test("says on opening why a link does not work", async (t) => {
  const expiring = await invite({ until_ms: Date.now() + 2_000 });
  const revoked = await invite();
  await revoked.revoke();
  const visitor = await visit(t, revoked.link);
  await expectDead(visitor, /has been revoked/);
  for (const link of [linkTo(newSecret()), revoked.link.slice(0, -30)]) {
    await visitor.page.goto(link);
    await expectDead(visitor, /isn't valid/);
    await visitor.page.goto((await invite({ role: "guest", room: 1 })).link);
    await expect(visitor.id("sign-up-lead")).toContainText("invited as a guest");
  }

  await setSignUp("closed");
  await visitor.page.reload();
  await expectDead(visitor, /isn't taking new accounts/);
  await setSignUp("invitation");

  await expect(async () => {
    await visitor.page.goto("about:blank");
    await visitor.page.goto(expiring.link);
    await expect(visitor.id("invitation-dead")).toBeVisible({ timeout: 1_000 });
  }).toPass();
  await expectDead(visitor, "This link has expired. Ask for a new one.");
  await visitor.id("dead-sign-in").click();
  await expect(visitor.id("sign-up-note")).toContainText("invitation");
  await expect(visitor.id("sign-up-turn")).toHaveCount(0);
});

test("blames the link, not the name, when it dies while the form is open", async (t) => {
  await setSignUp("open");
  t.after(() => setSignUp("invitation"));
  const { link, revoke } = await invite();
  const ben = await visit(t, link);
  await expect(ben.id("sign-up-lead")).toContainText("You're invited!");
  await revoke();
  await submit(ben, "Ben");
  await expectDead(ben, /has been revoked/);
  await ben.id("dead-sign-up").click();
  await expect(ben.id("sign-up-name")).toHaveValue("Ben");
  await ben.id("sign-up-submit").click();
  await ben.id("composer").waitFor();
});

test("lets the sign-up decide if the request to check a link fails", async (t) => {
  const [good, dead] = [await invite(), await invite()];
  await dead.revoke();
  const cleo = await visit(t, cluster.url);
  await cleo.page.route("**/check-invitation", (route) => route.abort());
  await cleo.page.goto(dead.link);
  await submit(cleo, "Cleo");
  await expectDead(cleo, /no longer works/);
  await cleo.page.goto(good.link);
  await submit(cleo, "Cleo");
  await cleo.id("composer").waitFor();
});
