// An account is erased by an admin or by its person, with or without its messages.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { managePerson, personRow } from "../src/administration.mjs";
import { closeDialog, SIZES } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Olga", "Ben", "Cem"] });
const [olga, ben, cem] = users;

before(async () => {
  await ben.send("Words that stay");
  await ben.createRoom("spam");
  await cem.send("Words that go");
  await olga.committed(2);
});

test("the only owner is told why they cannot erase their account", async () => {
  await olga.id("open-data").click();
  await expect(olga.id("own-erase")).toBeDisabled();
  await olga.page.getByText("Make someone else an owner first.").waitFor();
  await closeDialog(olga);
});

test("an admin must say what happens to the messages, which then stay without the name", async () => {
  await managePerson(olga, "Ben", "erase");
  await expect(olga.page.getByRole("button", { name: "Cancel" })).toBeFocused();
  await olga.id("erase-confirm").click();
  await expect(olga.page.locator("dialog dialog .hint-error")).toHaveText(
    "Choose what happens to the messages.",
  );
  await checkScreen(olga.page, "erase-account", SIZES);
  await olga.id("erase-keep").check();
  await olga.id("erase-confirm").click();
  await expect(personRow(olga, "Ben")).toHaveCount(0);
  const former = olga.id("accounts").locator('tr[data-person^="Former member"]');
  await expect(former).toContainText("erased");
  await expect(former.getByTestId("account-role")).toHaveCount(0);
  await checkScreen(olga.page, "erased-account", SIZES);
  await ben.id("sign-in-name").waitFor();

  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("account_erased");
  await expect(olga.id("audit-entry")).toHaveText([/Olga erased Former member \d+'s account/]);
  await closeDialog(olga);
  await expect(olga.message("Words that stay")).toHaveAttribute("data-author", /^Former member \d+$/);
  await expect(olga.id("history")).not.toContainText("Ben");
});

test("a person erases their account with its messages, and leaves no draft on the device", async () => {
  const stored = () => cem.page.evaluate(() => JSON.stringify(localStorage));
  await cem.id("composer").fill("An unsent draft");
  await expect.poll(stored).toContain("An unsent draft");
  await cem.id("open-data").click();
  await cem.id("own-erase").click();
  await expect(cem.id("erase-purge")).toHaveCount(0);
  await cem.id("erase-remove").check();
  await cem.id("erase-confirm").click();
  await cem.id("sign-up-turn").waitFor();
  await expect(cem.id("toast")).toHaveText("Account erased");
  assert.doesNotMatch(await stored(), /An unsent draft|Cem/);
  await expect(olga.id("message")).toHaveText([/Words that stay/], { timeout: 120_000 });
});

test("an admin deletes the rooms of an account that was erased earlier, after a warning", async () => {
  await olga.id("open-rooms").click();
  await olga.page.getByRole("rowheader", { name: /spam/ }).waitFor();
  await closeDialog(olga);
  await managePerson(olga, "Former member 2", "erase");
  await expect(olga.id("erase-keep")).toHaveCount(0);
  await olga.id("erase-purge").check();
  await expect(olga.id("erase-purge-warning")).toContainText("Other people's messages");
  await checkScreen(olga.page, "erase-rooms", SIZES);
  await olga.id("erase-confirm").click();
  await olga.id("open-audit").click();
  await expect(olga.id("audit-entry").first()).toContainText("and deleted the rooms that it created");
  await closeDialog(olga);
  // The rooms go before the messages.
  await expect(olga.id("message")).toHaveCount(0, { timeout: 120_000 });
  await olga.id("open-rooms").click();
  await expect(olga.page.getByRole("rowheader")).toHaveText([/general/]);
});
