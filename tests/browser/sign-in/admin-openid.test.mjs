// An owner sets up a real provider of OpenID Connect, and the page says what is wrong until it works.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { managePerson } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { activate, focused, hears, listen, moveTo } from "../src/keys.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { Person } from "../src/page.mjs";
import { PHONE_AND_DESKTOP, ProviderForm } from "../src/provider-form.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const person = (name, email, groups) => ({ name, email, email_verified: true, groups });
const { browser, cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32" } },
  users: [["Olga", { permissions: ["clipboard-read", "clipboard-write"] }]],
});
const provider = await OpenIdProvider.start({
  tls: true,
  accounts: {
    ann: person("Ann Lee", "ann@example.org", ["/staff", "/leads"]),
    eve: person("Eve", "eve@example.com", ["/staff"]),
  },
});
after(() => provider.stop());
afterEach(() => provider.behave());
const [olga] = users;
const form = new ProviderForm(olga);
const redirect = `${cluster.url}/api/v1/sign-in/callback`;
let ann;

async function signInAtProvider(login) {
  // The browser does not know the provider's authority.
  const visitor = await Person.visit(browser, cluster, cluster.url, { ignoreHTTPSErrors: true });
  users.push(visitor);
  await visitor.id("sign-in-provider").filter({ hasText: "Company" }).click();
  await provider.signIn(visitor.page, login);
  return visitor;
}

test("offers presets and the redirect address, and rejects Google without a domain", async () => {
  await api(olga, "POST", "/groups", { name: "crew" });
  await olga.id("open-providers").click();
  await olga.id("provider-add-openid").click();
  await form.field("redirect-copy").click();
  await expect(olga.id("toast").last()).toContainText("Copied");
  assert.equal(await olga.page.evaluate(() => navigator.clipboard.readText()), redirect);
  await form.field("preset").selectOption("google");
  await expect(form.field("issuer")).toHaveValue("https://accounts.google.com");
  await form.fill({ client_id: "chat" });
  await form.field("save").click();
  await expect(form.field("allowed_domains")).toHaveAccessibleDescription(/Anyone can register/);
  await form.fill({ client_id: "", allowed_domains: "@Example.org" });
  await form.field("preset").selectOption("authentik");
  await expect(form.field("issuer")).toHaveValue("");
  await expect(form.field("allowed_domains")).toHaveValue("@Example.org");
});

test("leads to a field that is missing, and asks before the form is lost", async () => {
  await form.field("save").click();
  await expect(form.field("issuer")).toBeFocused();
  await expect(form.field("issuer")).toHaveAccessibleDescription(/begins with https:/);
  await olga.page.keyboard.press("Escape");
  await olga.id("unsaved-keep").click();
  await expect(form.field("name")).toHaveValue("Authentik");
});

test("says that the certificate is not trusted, and leads to its field", async () => {
  await form.fill({ name: "Company", issuer: `${provider.issuer}/`, client_id: provider.clientId });
  await form.fill({ secret: provider.clientSecret });
  await expect(await form.finds("certificate")).toContainText("paste your CA's certificate");
  await form.field("show-field").click();
  await expect(form.field("certificate")).toBeFocused();
  await form.fill({ certificate: provider.certificate });
  await expect(form.field("verdict")).toContainText("changed the settings since this test");
});

test("offers the provider's own issuer, and then names the redirect address to allow", async () => {
  await expect(await form.finds("issuer_differs")).toContainText(`reports its issuer as ${provider.issuer},`);
  await checkScreen(olga.page, "provider-openid", PHONE_AND_DESKTOP);
  await form.field("take-issuer").click();
  await expect(form.field("issuer")).toHaveValue(provider.issuer);
  await expect(olga.page.locator('[data-problem="redirect_refused"]')).toContainText(
    `add exactly ${redirect}`,
  );
  provider.allow(cluster.url);
  await form.passes();
});

test("says by how much the provider's clock is wrong", async () => {
  provider.clockSeconds = 3600;
  await expect(await form.finds("clock")).toContainText(/about 60 minutes ahead of this server's.*NTP/);
});

test("says that the secret is wrong", async () => {
  await form.fill({ secret: "another secret" });
  await expect(await form.finds("client_refused")).toContainText("Copy both from the provider again");
  await form.fill({ secret: provider.clientSecret });
});

test("says that the provider hangs, and shows its own words as text", async () => {
  provider.hang("discovery");
  await expect(await form.finds("timeout")).toContainText("didn't respond in time");
  provider.behave();
  provider.alterAnswer.discovery = ({ body }) => {
    body.issuer = `${provider.issuer}/<b>${"x".repeat(80)}</b>`;
  };
  await expect(await form.finds("issuer_differs")).toContainText("<b>xxx");
  await checkScreen(olga.page, "provider-long-issuer", { phone: PHONE_AND_DESKTOP.phone }, { dark: false });
});

test("saves domains, groups and mappings, by which people then get in or not", async () => {
  await form.fill({ allowed_groups: "staff\n" });
  await form.addMapping("roles", "mistake", "guest");
  await form.addMapping("roles", "leads", "admin");
  await form.field("roles").getByRole("button", { name: "Remove mapping mistake" }).click();
  await form.addMapping("groups", "staff", "@crew");
  await form.save();
  await expect(form.row("Company")).toContainText(provider.issuer);
  await expect(olga.id("provider-add-openid")).toBeFocused();
  ann = await signInAtProvider("ann");
  await ann.id("composer").waitFor();
  const { user } = await api(ann, "GET", "/me");
  assert.equal(user.role, "admin");
  assert.deepEqual((await api(ann, "GET", "/groups")).groups[0].members, [user.id]);
  const eve = await signInAtProvider("eve");
  await eve.id("sign-in-failure").waitFor();
  await eve.close();
});

test("lets an admin read the settings, but neither change them nor see the secret", async () => {
  await ann.id("open-providers").click();
  await expect(ann.id("policy-passwords")).toBeDisabled();
  await expect(ann.page.getByTestId(/^(policy-save|provider-add-.*|provider-delete)$/)).toHaveCount(0);
  await ann.page.getByRole("button", { name: "View, Company" }).click();
  await expect(ann.id("provider-allowed_domains")).toHaveValue("example.org");
  await expect(ann.id("provider-issuer")).toBeDisabled();
  await expect(ann.id("provider-secret")).toHaveValue("");
  await expect(ann.page.getByTestId(/^provider-(save|test)$/)).toHaveCount(0);
  await checkScreen(ann.page, "provider-read-only", { phone: PHONE_AND_DESKTOP.phone });
});

test("tests and changes a stored provider by keyboard, without its secret", async () => {
  await listen(olga);
  await activate(olga, "Edit, Company", "Shift+Tab");
  await expect.poll(() => focused(olga)).toContain('heading "Company"');
  await activate(olga, 'button "Test"');
  await hears(olga, "The test found no problems.");
  await moveTo(olga, "Link existing accounts", "Shift+Tab");
  await olga.page.keyboard.press("Space");
  await activate(olga, 'button "Save"');
  await expect.poll(() => focused(olga)).toContain("Edit, Company");
  assert.equal((await api(olga, "GET", "/sign-in/settings")).providers[0].provider.links_by_address, true);
});

test("asks for the secret and for a promise before linked accounts follow another issuer", async () => {
  await expect(olga.id("provider-unchecked")).toHaveCount(0);
  await form.field("edit").click();
  await form.fill({ issuer: `${provider.issuer}/moved` });
  await form.field("test").click();
  await expect(form.field("secret")).toHaveAccessibleDescription(/Enter the secret again/);
  await form.fill({ secret: provider.clientSecret });
  await form.field("save").click();
  await form.field("same-people").check();
  await form.save();
  await expect(form.row("Company")).toContainText("/moved");
});

test("warns that the new issuer has issued no refresh token", async () => {
  await expect(olga.id("provider-unchecked")).toContainText("no refresh token for 1 account");
});

test("turns passwords off, and then keeps the last provider", async () => {
  await olga.id("policy-passwords").uncheck();
  await expect(olga.id("policy-passwords-warning")).toContainText("invitations will stop working");
  await olga.id("policy-save").click();
  await expect(olga.id("policy-passwords-warning")).toHaveCount(0);
  assert.equal((await api(olga, "GET", "/sign-in/settings")).policy.passwords, false);
  await form.field("delete").click();
  await olga.id("confirm").click();
  await olga.page
    .getByRole("region", { name: "Sign-in" })
    .getByText("one provider must stay enabled")
    .waitFor();
  await checkScreen(olga.page, "sign-in-settings", PHONE_AND_DESKTOP);
  await olga.id("open-invitations").click();
  await expect(olga.page.getByRole("dialog").getByTestId("link-passwords-off")).toBeVisible();
  await managePerson(olga, "Ann Lee", "sign-in");
  await olga.page.getByText("this person must sign in with SSO or LDAP").waitFor();
  await expect(olga.id("person-make-link")).toHaveCount(0);
});

test("unlinks a person and deletes the provider, and the audit log has the whole story", async () => {
  await expect(olga.id("person-ways")).toContainText("ann@example.org");
  await olga.id("person-unlink").click();
  await olga.id("confirm").click();
  await expect(olga.id("person-ways")).not.toContainText("Company");
  await olga.page.keyboard.press("Escape");
  await olga.id("open-providers").click();
  await olga.id("policy-passwords").check();
  await olga.id("policy-save").click();
  await olga.id("toast").filter({ hasText: "Sign-in policy saved" }).waitFor();
  await form.field("delete").click();
  await olga.id("confirm").click();
  await olga.page.getByText("No identity providers yet.").waitFor();
  await olga.id("open-audit").click();
  for (const sentence of [
    "Olga saved the identity provider Company",
    "Ann Lee created an account through Company",
    "The identity provider Company changed Ann Lee's groups",
    "Ann Lee signed in through Company",
    "Olga changed the sign-in policy",
    "Olga unlinked Ann Lee from Company",
    "Olga deleted the identity provider Company",
  ])
    await expect(olga.id("audit-log")).toContainText(sentence);
  await olga.id("audit-action").selectOption("sign_in_failed");
  await expect(olga.id("audit-entry")).toHaveText([/^A visitor failed to sign in through Company.*domain/]);
  await checkScreen(olga.page, "audit-failed-sign-in", PHONE_AND_DESKTOP);
});
