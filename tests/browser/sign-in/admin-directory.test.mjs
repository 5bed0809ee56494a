// An owner on a phone sets up a real directory, and the page says what is wrong until it works.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { DIRECTORY_PASSWORD, Directory, needDirectory } from "../../support/servers/directory.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { Person } from "../src/page.mjs";
import { PHONE_AND_DESKTOP, ProviderForm } from "../src/provider-form.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";
import { enterPassword } from "../src/sign-in-steps.mjs";

const PHONE = { width: 360, height: 740 };

await needDirectory();
const { browser, cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32" } },
  users: [["Olga", { hasTouch: true }]],
});
const directory = await Directory.start({
  people: {
    ann: { cn: "Ann Lee", mail: "ann@example.org" },
    ben: { cn: "Ben Roy", mail: "ben@example.org" },
    cy: { cn: "Cy", mail: "cy@example.org" },
  },
  groups: { staff: ["ann", "ben"], leads: ["ann"] },
});
after(() => directory.stop());
const [olga] = users;
const form = new ProviderForm(olga);

async function checkOnPhone(name) {
  await checkScreen(olga.page, name, PHONE_AND_DESKTOP);
  await olga.page.setViewportSize(PHONE);
}

/** Each save starts a comparison. */
async function saveAgain() {
  await form.field("edit").tap();
  await form.save();
}

test("has presets for OpenLDAP and Active Directory, and says what trusting addresses means", async () => {
  await olga.id("administration").click();
  await olga.page.setViewportSize(PHONE);
  await olga.id("administration-section").selectOption("providers");
  await olga.id("provider-add-directory").tap();
  await form.field("preset").selectOption("activeDirectory");
  await expect(form.field("filter")).toHaveValue(
    /\(!\(userAccountControl:1\.2\.840\.113556\.1\.4\.803:=2\)\)/,
  );
  await expect(form.field("id_attribute")).toHaveValue("objectGUID");
  await expect(form.field("trusts_addresses")).toBeChecked();
  await expect(form.field("trusts_addresses")).toHaveAccessibleDescription(/Verified addresses are used/);
});

test("says that the certificate is not trusted", async () => {
  await form.fill({
    url: directory.url,
    bind_dn: directory.bindDn,
    secret: "wrong",
    base_dn: "ou=nowhere,dc=example,dc=org",
  });
  await expect(await form.finds("certificate")).toContainText("doesn't trust the server's certificate");
  await form.field("show-field").tap();
  await form.fill({ certificate: directory.certificate });
});

test("says that the service account or the search base is wrong", async () => {
  await expect(await form.finds("bind_refused")).toContainText("rejected the bind DN or password");
  await form.fill({ secret: directory.bindPassword });
  await expect(await form.finds("base_missing")).toContainText("base DN wasn't found");
  await form.fill({ base_dn: directory.baseDn });
});

test("says that a filter finds no one, or is not written correctly", async () => {
  // The filter of Active Directory is valid, but OpenLDAP has no such entries.
  await expect(await form.finds("no_people")).toContainText("The filter doesn't match anyone.");
  await form.field("preset").selectOption("openldap");
  await form.fill({ filter: "(&(objectClass=inetOrgPerson)" });
  await expect(await form.finds("filter_invalid")).toContainText("needs its own parentheses");
  await checkOnPhone("provider-directory");
  await form.field("show-field").tap();
  await expect(form.field("filter")).toBeFocused();
  await form.fill({ filter: "(objectClass=inetOrgPerson)" });
  await form.passes();
  await expect(olga.page.locator('[data-step="people"]')).toHaveText("The filter matches 3 people.");
});

test("names a group that no one is in, and looks up a person", async () => {
  await form.fill({ allowed_groups: `${directory.groupDn("staff")}\nstuff` });
  await expect(await form.finds("groups_missing")).toContainText("No one is in these groups: stuff.");
  await form.fill({ allowed_groups: directory.groupDn("staff"), person: "*" });
  await expect(await form.finds("person_not_found")).toContainText("No one with this name");
  await form.fill({ person: "cy" });
  await expect(await form.finds("person_not_allowed")).toContainText("not in an allowed domain or group");
  await form.fill({ person: "ann" });
  await form.field("person").press("Enter");
  await expect(olga.page.locator('[data-step="person"]')).toContainText("is allowed to sign in");
  assert.deepEqual((await api(olga, "GET", "/sign-in/settings")).providers, [], "Enter only tests");
});

test("saves the directory, whose people then sign in with their roles", async () => {
  await form.addMapping("roles", "leads", "moderator");
  await checkOnPhone("provider-mappings");
  await form.save();
  await expect(form.field("comparison")).toContainText("Last sync:");
  for (const [login, role] of [
    ["ann@example.org", "moderator"],
    ["ben", "member"],
  ]) {
    const colleague = await Person.visit(browser, cluster);
    await enterPassword(colleague, login, DIRECTORY_PASSWORD);
    await colleague.id("composer").waitFor();
    assert.equal((await api(colleague, "GET", "/me")).user.role, role);
    await colleague.close();
  }
});

test("shows that a comparison has failed, and that a later one has deactivated who left", async () => {
  await directory.down();
  await form.field("edit").tap();
  await expect(await form.finds("unreachable")).toContainText("can't reach this server");
  await form.save();
  await expect(olga.id("comparison-error")).toContainText("The last sync failed");
  await expect(form.field("comparison")).toHaveText("Not synced since the last change");
  await checkOnPhone("provider-comparison-failed");
  await directory.up();
  await directory.remove("ben");
  await saveAgain();
  await expect(form.field("comparison")).toContainText("Last sync:");
  await expect(olga.id("comparison-error")).toHaveCount(0);
  await olga.id("administration-section").selectOption("audit");
  await expect(olga.id("audit-entry").first()).toContainText(
    "The identity provider OpenLDAP deactivated Ben Roy",
  );
});

test("holds a sync that would deactivate everyone until the owner approves it", async () => {
  await directory.setGroup("staff", ["ann", "cy"]);
  const cy = await Person.visit(browser, cluster);
  await enterPassword(cy, "cy", DIRECTORY_PASSWORD);
  await cy.id("composer").waitFor();
  await cy.close();
  await directory.addPeople({ dee: { cn: "Dee", mail: "dee@example.org" } });
  await directory.setGroup("staff", ["dee"]);
  await olga.id("administration-section").selectOption("providers");
  await form.field("sync").tap();
  await expect(form.field("held")).toContainText(/from 2 of 2 people.*Ann Lee, Cy/);
  await checkOnPhone("provider-sync-held");
  await form.field("approve").tap();
  await olga.id("confirm").tap();
  await expect(form.field("held")).toHaveCount(0);
  const deactivations = async () =>
    JSON.stringify(await api(olga, "GET", "/audit")).match(/"deactivated"/g).length;
  await expect.poll(deactivations).toBe(3);
});

test("shows a provider's three buttons in one row on a desktop", async () => {
  const phone = olga.page.viewportSize();
  await olga.page.setViewportSize({ width: 1280, height: 800 });
  const offsets = await olga.page
    .locator("[data-provider] > button")
    .evaluateAll((buttons) => buttons.map((button) => button.offsetTop - buttons[0].offsetTop));
  await olga.page.setViewportSize(phone);
  expect(offsets).toEqual([0, 0, 0]);
});

test("fits on a phone in German, too", async () => {
  await olga.page.keyboard.press("Escape");
  await olga.page.setViewportSize({ width: 1280, height: 800 });
  await olga.chooseLanguage("de");
  await olga.id("open-providers").click();
  const phone = { phone: PHONE_AND_DESKTOP.phone };
  await expect(form.field("comparison")).toContainText("Letzte Synchronisierung:");
  await checkScreen(olga.page, "sign-in-settings-de", phone, { dark: false });
  await form.field("edit").click();
  await form.fill({ filter: "(uid=nobody)" });
  await form.field("test").click();
  await expect(olga.page.locator('[data-problem="no_people"]')).toContainText("Der Filter findet niemanden.");
  await checkScreen(olga.page, "provider-directory-de", phone, { dark: false });
});
