// The administration: who changed what and from where, and what happens when a role changes meanwhile.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { managePerson, openPeople, personRow, setRole } from "../src/administration.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SECTIONS = ["overview", "people", "groups", "invitations", "providers", "rooms", "hooks", "bots", "storage", "previews", "delivery", "import", "export", "retention", "holds", "audit", "settings"];
const SIZES = { phone: [360, 740], desktop: [1280, 800] };

const { users } = await setUp({ users: ["Olga", "Ada", "=1+1"] });
const [olga, ada] = users;

const entries = olga.id("audit-entry");

test("records changes over HTTP and over the socket, with the address of the client", async () => {
  await olga.createRoom("lab");
  await olga.id("room-settings").click();
  await olga.id("archive-room").click();
  await olga.id("confirm").click();
  await olga.page.keyboard.press("Escape");
  await setRole(olga, "Ada", "admin");
  await olga.id("open-audit").click();
  for (const text of ["Olga made Ada an admin", "Olga archived #lab", "Ada created an account"])
    await entries.filter({ hasText: text }).getByText(/^(127\.0\.0\.1|::1) · /).waitFor();
  await expect(entries.first(), "the newest first").toHaveText(/made Ada.* · ID \d{8,}$/);
});

test("filters by person and kind, also in the file for auditors", async () => {
  await olga.id("audit-action").selectOption("signed_up");
  await entries.filter({ hasText: "made Ada" }).waitFor({ state: "detached" });
  await expect(entries).toHaveCount(3);
  await olga.id("audit-person").click();
  await olga.page.locator('[data-testid="choose-person"][data-person="=1+1"]').click();
  await entries.filter({ hasText: "Ada" }).waitFor({ state: "detached" });
  await expect(entries).toHaveCount(1);
  const downloading = olga.page.waitForEvent("download");
  await olga.id("audit-download").click();
  const file = await readFile(await (await downloading).path(), "utf8");
  const [head, row, end] = file.split("\r\n");
  assert.match(head, /^\ufefftime,author,/);
  assert.match(row, /^"[-\d]+T[:.\d]+Z","'=1\+1","3","signed_up",/);
  assert.equal(end, "");
  await olga.id("audit-anyone").click();
  await entries.filter({ hasText: "Ada" }).waitFor();
});

test("finds deactivated people, and keeps the last owner", async () => {
  await openPeople(olga);
  await expect(personRow(olga, "Olga").getByTestId("account-role")).toHaveCount(0);
  await managePerson(olga, "=1+1", "deactivate");
  await olga.id("confirm").click();
  await personRow(olga, "=1+1").getByText("deactivated").waitFor();
  await olga.id("accounts-filter").selectOption("deactivated");
  await olga.id("accounts-count").filter({ hasText: "1 person" }).waitFor();
  await managePerson(olga, "=1+1", "reactivate");
  await olga.id("accounts-count").filter({ hasText: "No one" }).waitFor();
  await olga.id("accounts-filter").selectOption("all");
});

test("closes when another admin takes the role away", async () => {
  await openPeople(ada);
  await setRole(olga, "Ada", "member");
  await ada.id("toast").filter({ hasText: "no longer an admin" }).waitFor();
  await expect(ada.id("accounts")).toHaveCount(0);
});

test("is readable on a phone and a desktop, light and dark", async () => {
  for (const section of SECTIONS) {
    await olga.id(`open-${section}`).click();
    await olga.page.locator(".sections-content :is(li, dd, td, input:not([hidden], .admin-table *), .browse-empty)").first().waitFor();
    await checkScreen(olga.page, `administration-${section}`, SIZES);
  }
});
