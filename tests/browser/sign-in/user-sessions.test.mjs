// Sessions that grow old, on a clock that the tests move: the confirmation of a change, and their end.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { testWith } from "../../support/not-run.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { PASSWORD } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import {
  addApp,
  addPasskey,
  confirmAddress,
  enterCode,
  enterPassword,
  takeRecoveryCodes,
} from "../src/sign-in-steps.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

/** @typedef {import("../src/page.mjs").Person} Person */

const clock = await MovedClock.create();
const team = await setUpTeam({ mail: true, env: clock.env });
const provider = await OpenIdProvider.start({ accounts: { eve: { name: "eve" }, other: { name: "other" } } });
provider.allow(team.url);
before(async () => {
  await team.signUpOwner();
  await api(team.owner, "POST", "/providers", { provider: provider.settings() });
});
after(() => provider.stop());

/** @param {number} minutes */
function advance(minutes) {
  clock.advance(minutes);
  provider.clockSeconds = clock.aheadMs / 1000;
}

/** @param {Person} person */
async function confirmByPassword(person) {
  await person.id("proof-password").fill(PASSWORD);
  await person.id("proof-password").press("Enter");
}

/** @param {Person} person */
async function renewCodes(person) {
  await person.id("recovery-renew").click();
  await person.id("confirm").click();
}

/** @param {object} rules */
async function setPolicy(rules) {
  await api(team.owner, "POST", "/me/confirm", { password: PASSWORD });
  await team.setPolicy(rules);
}

test("asks for the password before a change, makes none if declined, and asks only once", async (t) => {
  const ann = await team.signUp(t, "ann");
  advance(11);
  await ann.id("open-sign-in").click();
  await ann.id("app-set-up").click();
  await expect(ann.id("proof-password")).toBeFocused();
  await expect(ann.id("proof-password")).toHaveAttribute("autocomplete", "current-password");
  await ann.page.keyboard.press("Escape");
  await expect(ann.id("confirm-session")).toBeHidden();
  await expect(ann.id("app-set-up")).toBeFocused();
  await expect(ann.id("app-set-up")).toHaveAttribute("aria-disabled", "false");
  await expect(ann.page.locator(".hint-error:visible")).toHaveCount(0);

  await ann.page.keyboard.press("Enter");
  await ann.id("proof-password").fill("not the password");
  await ann.id("proof-submit").click();
  await expect(ann.id("proof-password-hint")).toHaveText("That's not your password.");
  await checkScreen(ann.page, "confirm-session");
  await confirmByPassword(ann);
  await ann.id("app-key").waitFor();
  await ann.page.goBack();
  await expect(ann.id("app-key")).toBeHidden();
  await ann.id("app-set-up").click();
  await ann.id("app-key").waitFor();
});

test("confirms before an address is set, also under Notifications", async (t) => {
  const ben = await team.signUp(t, "ben");
  advance(11);
  await ben.id("notifications").click();
  await ben.id("notification-email").fill("ben@example.org");
  await ben.id("email-save").click();
  await ben.id("proof-password").press("Escape");
  await expect(ben.id("confirm-session"), "Escape closes it above an unsaved form").toBeHidden();
  await ben.id("email-save").click();
  await confirmByPassword(ben);
  await confirmAddress(ben, await team.mailedLink("ben@example.org"));
  await ben.id("open-sign-in").click();
  await expect(ben.id("address")).toHaveText("ben@example.org");

  // A gateway sends one such mail a minute, by a clock that the test cannot move.
  await team.killFirstGateway(t);
  advance(11);
  await ben.id("address-new").fill("benjamin@example.org");
  await ben.id("address-save").click();
  await confirmByPassword(ben);
  await confirmAddress(ben, await team.mailedLink("benjamin@example.org"));
  await expect(ben.id("address")).toHaveText("benjamin@example.org");
});

test("a passkey confirms on the other gateway, and the request is repeated with a new cid", async (t) => {
  const cat = await team.signUp(t, "cat");
  await addPasskey(cat);
  advance(11);
  const bodies = [];
  cat.page.on("request", (request) => {
    if (request.url().endsWith("/me/recovery-codes")) bodies.push(request.postDataJSON());
  });
  await renewCodes(cat);
  await cat.id("proof-passkey").waitFor();
  await team.killFirstGateway(t);
  await cat.id("proof-passkey").click();
  await takeRecoveryCodes(cat);
  assert.equal(bodies.length, 2);
  assert.notEqual(bodies[0].cid, bodies[1].cid);
  assert.equal(bodies[0].secret, bodies[1].secret);
});

testWith("oathtool", "a code of the app or a recovery code confirms", async (t) => {
  const dan = await team.signUp(t, "dan");
  const { app } = await addApp(dan, clock);
  advance(11);
  await renewCodes(dan);
  await dan.id("proof-by-app").click();
  await enterCode(dan, await app.next());
  const codes = await takeRecoveryCodes(dan);
  advance(11);
  await dan.id("app-remove").click();
  await dan.id("confirm").click();
  await dan.id("proof-by-recovery").click();
  await enterCode(dan, codes[0]);
  await expect(dan.id("app-set-up")).toBeVisible();
});

test("a provider confirms in another window while the change waits, or else in the same one", async (t) => {
  const eve = await team.visit(t);
  await eve.id("sign-in-provider").click();
  await provider.signIn(eve.page, "eve");
  await eve.id("open-sign-in").click();
  advance(11);
  await eve.id("address-new").fill("eve@example.org");
  await eve.id("address-save").click();
  await eve.id("proof-provider").waitFor();
  await expect(eve.id("proof-password")).toBeHidden();
  /** @param {(page: import("@playwright/test").Page) => Promise<void>} act */
  const inWindow = async (act) => {
    const [other] = await Promise.all([eve.context.waitForEvent("page"), eve.id("proof-provider").click()]);
    await Promise.all([other.waitForEvent("close"), act(other)]);
  };
  await inWindow((other) => other.getByTestId("provider-deny").click());
  await expect(eve.id("confirm-session")).toContainText("cancelled, or the identity provider rejected");
  await inWindow((other) => provider.signIn(other, "eve"));
  await team.mailedLink("eve@example.org");
  await expect(eve.id("confirm-session")).toBeHidden();

  advance(11);
  // As a browser that blocks the window.
  await eve.page.evaluate(() => Object.assign(globalThis, { open: () => null }));
  await eve.id("app-set-up").click();
  await eve.id("proof-provider").click();
  await provider.signIn(eve.page, "eve");
  await expect(eve.id("toast")).toHaveText("Confirmed. You can make your change now.");
});

test("a session past its lifetime leads to sign-in, and its draft and unsent message survive", async (t) => {
  await setPolicy({ session_minutes: 600 });
  const fay = await team.signUp(t, "fay");
  await fay.context.setOffline(true);
  await fay.send("written in a tunnel");
  await fay.sees("written in a tunnel");
  await fay.id("composer").fill("not finished");
  advance(601);
  await fay.context.setOffline(false);
  await expect(fay.id("sign-up-lead")).toHaveText("You've been signed out. Sign in to continue.");
  await enterPassword(fay, "fay");
  await expect(fay.id("composer")).toHaveValue("not finished");
  await fay.committed(1);
  await fay.sees("written in a tunnel");
});

test("an idle session ends on an open page with its dialog, and on a closed one", async (t) => {
  await enterPassword(team.owner, "olga");
  await team.owner.id("composer").waitFor();
  await setPolicy({ idle_minutes: 30 });
  const [gus, hal] = [await team.signUp(t, "gus"), await team.signUp(t, "hal")];
  await gus.id("composer").fill("draft of gus");
  await hal.id("composer").fill("draft of hal");
  await hal.page.goto("about:blank");
  advance(11);
  await gus.id("open-sign-in").click();
  await gus.id("app-set-up").click();
  await gus.id("proof-password").waitFor();
  advance(40);
  await hal.page.goto(team.url);
  for (const person of [hal, gus]) {
    await expect(person.id("sign-up-lead")).toContainText("You've been signed out", { timeout: 90_000 });
    await expect(person.page.locator("dialog[open]")).toHaveCount(0);
    await enterPassword(person, person.name);
    await expect(person.id("composer")).toHaveValue(`draft of ${person.name}`);
  }
});
