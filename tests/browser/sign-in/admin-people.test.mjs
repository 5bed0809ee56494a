// An owner lets people back in, and sets the team's rules.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { managePerson, openPeople } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { activate, focused } from "../src/keys.mjs";
import { findProgram, skipFile } from "../../support/not-run.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { PHONE_AND_DESKTOP, ProviderForm } from "../src/provider-form.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";
import { TotpApp } from "../../support/totp.mjs";

if (findProgram("oathtool") === undefined) await skipFile("oathtool is not installed");
const { browser, cluster, users } = await setUp({ users: ["Olga", "Dan"] });
const [olga] = users;
let [, dan] = users;

async function openSignInOf(name) {
  await olga.page.reload();
  await managePerson(olga, name, "sign-in");
  await olga.id("person-ways").waitFor();
}

/** Returns the person who has used the link. */
async function choosePassword(link, password) {
  const visitor = await Person.visit(browser, cluster, link);
  users.push(visitor);
  await visitor.id("link-password").fill(password);
  await visitor.id("link-submit").click();
  await visitor.id("composer").waitFor();
  return visitor;
}

test("makes a link by keyboard, until whose use the old password works", async () => {
  await openPeople(olga);
  await activate(olga, "Actions for Dan");
  await expect(olga.id("account-sign-in")).toBeFocused();
  await olga.page.keyboard.press("Enter");
  await olga.id("person-ways").waitFor();
  await activate(olga, 'button "Create reset link"');
  const link = await olga.id("person-link").inputValue();
  assert.match(link, /#\/password\/[\w-]{32,}$/);
  await checkScreen(olga.page, "person-sign-in", PHONE_AND_DESKTOP);
  await olga.page.keyboard.press("Escape");
  await expect.poll(() => focused(olga)).toContain("Actions for Dan");
  await api(dan, "POST", "/sign-in", { name: "Dan", password: PASSWORD });
  const earlier = dan;
  dan = await choosePassword(link, "the second password");
  await earlier.id("sign-in-name").waitFor();
  await earlier.close();
});

test("stops the old password at once, if asked to", async () => {
  await openSignInOf("Dan");
  await olga.id("person-stop-password").check();
  await olga.id("person-make-link").click();
  const link = await olga.id("person-link").inputValue();
  await dan.id("sign-in-name").waitFor();
  const old = { name: "Dan", password: "the second password" };
  await assert.rejects(api(dan, "POST", "/sign-in", old), /wrong_credentials/);
  await dan.close();
  dan = await choosePassword(link, PASSWORD);
});

test("removes a lost second factor, after which the password suffices", async () => {
  const { state, key } = await api(dan, "POST", "/me/totp-secret");
  await api(dan, "PUT", "/me/totp", {
    state,
    secret: crypto.randomUUID(),
    code: await new TotpApp(key).next(),
  });
  await openSignInOf("Dan");
  await expect(olga.id("person-ways")).toContainText("Two-factor authentication Set up");
  await olga.id("person-remove-factor").click();
  await olga.id("confirm").click();
  await expect(olga.id("person-ways")).toContainText("Two-factor authentication None");
  await expect(olga.id("person-ways")).toBeFocused();
  await dan.id("sign-in-name").waitFor();
  await api(dan, "POST", "/sign-in", { name: "Dan", password: PASSWORD });
  await dan.close();
  await olga.page.keyboard.press("Escape");
});

test("names admins, visitors and operators in the audit log", async () => {
  await promisify(execFile)(CHATTERBOX, ["user", "reset-password", "--data", cluster.data, "Dan"]);
  await assert.rejects(api(olga, "POST", "/me/confirm", { password: "not her password" }));
  await olga.id("open-audit").click();
  for (const sentence of [
    "Olga failed to confirm their identity",
    "Olga created a password reset link for Dan",
    "Dan set a new password with a reset link",
    "A visitor failed to sign in as Dan with a password",
    "Dan added an authenticator app",
    "Olga reset two-factor authentication for Dan",
    "An operator created a password reset link for Dan",
  ])
    await expect(olga.id("audit-log")).toContainText(sentence);
});

test("says whom to ask if the operator has not allowed the provider's network", async (t) => {
  const provider = await OpenIdProvider.start();
  t.after(() => provider.stop());
  const form = new ProviderForm(olga);
  await olga.id("open-providers").click();
  await olga.id("provider-add-openid").click();
  await form.fill({ name: "Company", issuer: provider.issuer, client_id: provider.clientId });
  await expect(await form.finds("address_refused")).toContainText("outgoing_networks");
  assert.deepEqual(provider.requests, []);
  await form.field("cancel").click();
});

test("keeps passwords on without a provider, and saves the other rules", async () => {
  await olga.id("policy-passwords").uncheck();
  await olga.id("policy-save").click();
  await olga.page.locator(".hint-error", { hasText: "Add and enable an identity provider" }).waitFor();
  await olga.id("policy-passwords").check();
  await olga.id("policy-lifetime").selectOption({ label: "30 days after signing in" });
  await olga.id("policy-idle").selectOption({ label: "After 8 hours of inactivity" });
  await olga.id("policy-help").fill(" Call 123 ");
  await olga.id("open-people").click();
  await olga.id("unsaved-keep").click();
  await olga.id("policy-help").press("Enter");
  await olga.id("toast").filter({ hasText: "Sign-in policy saved" }).waitFor();
  const { policy } = await api(olga, "GET", "/sign-in/settings");
  const saved = { session_minutes: 43_200, idle_minutes: 480, help: "Call 123" };
  assert.deepEqual(policy, { passwords: true, second_factor: "optional", ...saved });
  await api(olga, "PUT", "/sign-in/policy", { policy: { ...policy, idle_minutes: 90 } });
  await olga.id("open-people").click();
  await olga.id("open-providers").click();
  await expect(olga.id("policy-idle").locator("option:checked")).toHaveText(/90 minutes/);
});

test("requires a second factor of the owner who asks for that, too", async () => {
  await olga.id("policy-second-factor").selectOption("admins");
  await olga.id("policy-save").click();
  await olga.id("required-factor").waitFor();
});
