// An owner places and lifts legal holds on people, and on rooms that the owner is not in, and exports what they cover.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { readZip } from "../../support/exports/archive.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { closeDialog, downloaded, importSlack, makeAdmin, SIZES } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["Olga", "Ben"] });
const [olga, ben] = users;

const rows = (list) => olga.id(list).getByRole("listitem");
const row = (list, subject) => olga.id(list).locator(`[data-subject="${subject}"]`);
const choose = (name) => olga.id("choose-person").filter({ hasText: name }).click();

before(async () => {
  const slack = new SlackExport();
  const [hanna, ivo] = [slack.user("Hanna"), slack.user("Ivo")];
  slack.post(slack.group("merger", [hanna]), hanna, "A secret");
  slack.post(slack.dm([hanna, ivo]), hanna, "Another secret");
  await importSlack(cluster, slack);
});

test("starts with the search, and shows a failed hold as a toast", async () => {
  await olga.id("open-holds").click();
  await expect(olga.page.locator(".data-page > section").first()).toHaveAttribute(
    "data-testid",
    "hold-search",
  );
  await olga.id("hold-find-room").fill("#merger");
  const json = { error: { code: "not_found", message: "no such room" } };
  await olga.page.route("**/legal-holds/rooms/*", (route) => route.fulfill({ status: 404, json }), {
    times: 1,
  });
  await row("hold-search", "#merger").getByTestId("hold-place").click();
  await expect(olga.page.locator('.toast[data-result="failed"]')).toBeVisible();
  await expect(rows("held-rooms")).toHaveCount(0);
});

test("finds a private room by its name and a direct conversation through a person, and holds both", async () => {
  await olga.id("hold-find-room").fill("merg");
  await row("hold-search", "#merger").getByTestId("hold-place").click();
  await expect(rows("held-rooms")).toHaveText([/#merger Private room · 1 member · On hold/]);

  await olga.id("hold-find-person").click();
  await choose("Ivo");
  await row("hold-search", "Hanna, Ivo").getByTestId("hold-place").click();
  await expect(rows("held-rooms")).toHaveCount(2);
});

test("holds a person, and shows which conversations that covers", async () => {
  await olga.id("hold-person").click();
  await choose("Hanna");
  await expect(rows("held-people")).toHaveText([/Hanna Since/]);
  await expect(row("held-rooms", "#merger")).toContainText("Covered by a hold on a person");
  await checkScreen(olga.page, "legal-holds", SIZES);
});

test("exports the messages of a person in a room, and records the selection", async () => {
  await olga.id("open-export").click();
  await olga.id("export-add-person").click();
  await choose("Hanna");
  await olga.id("export-add-room").click();
  await olga.id("hold-find-room").fill("merg");
  await checkScreen(olga.page, "export-find-room", SIZES);
  await olga.id("export-choose-room").click();
  await olga.id("export-from").fill("2000-01-02");
  await olga.id("export-to").fill("2000-01-01");
  await olga.id("export-messages-start").click();
  await olga.id("export-messages").getByText("The first day can't be after the last day.").waitFor();
  await olga.id("export-to").fill("");
  const { bytes } = await downloaded(olga, () => olga.id("export-messages-start").click());
  await checkScreen(olga.page, "export-messages", SIZES);
  const table = String((await readZip(bytes)).get("messages.csv"));
  assert.deepEqual([table.includes("A secret"), table.includes("Another secret")], [true, false]);
  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("messages_selected");
  await expect(olga.id("audit-entry")).toHaveText([/Olga started an export of selected.*from=2000-01-02/]);
  await olga.id("open-holds").click();
});

test("warns before it lifts a hold, and records every change", async () => {
  for (const [list, subject] of [
    ["held-people", "Hanna"],
    ["held-rooms", "#merger"],
  ]) {
    await row(list, subject).getByTestId("hold-lift").click();
    await olga.page.getByText("are permanently deleted within minutes").waitFor();
    await olga.id("confirm").click();
    await expect(row(list, subject)).toHaveCount(0);
  }
  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("legal_hold_lifted");
  await expect(olga.id("audit-entry")).toHaveText([
    /Olga lifted the legal hold on “merger”/,
    /Olga lifted the legal hold on all conversations of Hanna/,
  ]);
  await closeDialog(olga);
});

test("an admin learns neither the room nor the person", async () => {
  await makeAdmin(olga, "Ben");
  await ben.id("open-holds").click();
  await ben.page.getByText("Only owners can see and change legal holds here.").waitFor();
  await ben.id("open-audit").click();
  await ben.id("audit-action").selectOption("legal_hold_lifted");
  await expect(ben.id("audit-entry")).toHaveText([/Olga lifted the legal hold on a private room/]);
  await ben.id("audit-action").selectOption("messages_selected");
  await expect(ben.id("audit-entry")).toHaveText([
    /Olga started an export of selected messages(?!.*people=)/,
  ]);
});
