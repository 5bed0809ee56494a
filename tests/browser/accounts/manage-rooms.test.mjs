// Admins manage rooms without joining them, and add lists of people to rooms and groups.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { Client } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { MailServer } from "../../support/servers/mail-server.mjs";
import { outgoingSettings } from "../../support/team.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [360, 740], desktop: [1280, 800] };

const mail = await MailServer.start();
after(() => mail.stop());
const { cluster, users } = await setUp({
  cluster: { env: ({ url }) => outgoingSettings(url, mail) },
  users: ["Olga"],
});
const [olga] = users;
const team = {};

const roomRow = (name) => olga.id("room-table").locator(`[data-room="${name}"]`);
const listings = async () => (await api(olga, "GET", "/audit?action=private_rooms_listed")).entries;

async function manageRoom(name, action) {
  await roomRow(name).getByTestId("row-menu").click();
  await roomRow(name).getByTestId(`room-table-${action}`).click();
}

async function membersOf(name) {
  const [{ room }] = (await api(olga, "GET", `/admin/rooms?q=${name}`)).rows;
  return (await api(olga, "GET", `/admin/people?room=${room.id}`)).rows.map(({ person }) => person.name);
}

before(async () => {
  for (const name of ["Ann Lee", "Ann Roe", "Ben", "Gus"])
    team[name] = await new Client(cluster.url, { retries: true }).signUp(name);
  await team.Ben.ok("PUT", "/me/email", { email: "b.stone@example.org", language: "en" });
  await fetch(/^http\S+$/m.exec(await mail.next())[0], { method: "POST" });
  await api(olga, "PATCH", `/people/${team.Gus.id}`, { role: "guest" });
  for (const name of ["design", "news"]) await team.Ben.ok("POST", "/rooms", { name });
  await team.Ben.ok("POST", "/rooms", { name: "payroll", private: true });
  await olga.id("open-rooms").click();
});

test("lists and changes a private room only when the admin asks, and never opens it", async () => {
  await expect(roomRow("design")).toContainText("Manager: Ben");
  await expect(roomRow("payroll")).toHaveCount(0);
  assert.deepEqual(await listings(), []);
  await olga.id("room-table-closed").check();
  await roomRow("payroll").getByTestId("row-menu").click();
  await expect(roomRow("payroll").locator(".menu-item")).toHaveText([
    "Change managers",
    "Rename room",
    "Archive room",
  ]);
  await checkScreen(olga.page, "rooms-private", SIZES);
  await olga.id("room-table-rename").click();
  await olga.id("edit-value").fill("pay 2027");
  await olga.id("edit-save").click();
  await manageRoom("pay-2027", "archive");
  await olga.id("confirm").click();
  await expect(roomRow("pay-2027")).toContainText("archived");
  assert.notDeepEqual(await listings(), []);
  await olga.id("room-table-closed").uncheck();
});

test("adds a pasted list to a room, after a preview and a question about guests", async () => {
  await manageRoom("design", "people");
  await olga.id("paste-people").fill("b.stone@example.org; Ann\n@GUS, Zed");
  await expect(olga.id("paste-members")).toContainText("Ben");
  await expect(olga.id("paste-unknown")).toContainText("Zed");
  await olga.id("paste-unclear").selectOption({ label: "Ann Roe" });
  await expect(olga.id("paste-found")).toContainText("Ann Roe and Gus (guest)");
  await checkScreen(olga.page, "paste-people", SIZES);
  await olga.id("paste-add").click();
  await expect(olga.id("guest-warning")).toContainText("whole history of #design");
  await checkScreen(olga.page, "paste-guests", SIZES);
  await olga.id("confirm").click();
  await olga.page.getByText("2 people were added to #design").first().waitFor();
  assert.deepEqual(await membersOf("design"), ["Ann Roe", "Ben", "Gus"]);
});

test("finds a room without a manager, and appoints one of its members", async () => {
  await manageRoom("design", "managers");
  await expect(olga.id("picker-choice").locator(".people-name")).toHaveText(["Ann Roe"]);
  await checkScreen(olga.page, "room-managers", SIZES);
  await olga.page.getByRole("button", { name: "Dismiss Ben as manager" }).click();
  await expect(olga.id("room-managers").locator("li")).toHaveCount(0);
  await olga.page.keyboard.press("Escape");
  await olga.id("room-table-filter").selectOption("unmanaged");
  await expect(roomRow("news")).toHaveCount(0);
  await manageRoom("design", "managers");
  await olga.id("picker-choice").filter({ hasText: "Ann Roe" }).click();
  await expect(roomRow("design")).toHaveCount(0);
  await olga.id("room-table-filter").selectOption("all");
  await expect(roomRow("design")).toContainText("Manager: Ann Roe");
});

test("adds people to a group with Enter and from a list, and names them in the audit log", async () => {
  await olga.id("open-groups").click();
  await olga.id("group-new").click();
  await olga.id("group-name").fill("crew");
  await olga.id("group-save").click();
  await olga.id("group-find").fill("B.Stone@example.org");
  await olga.id("group-find").press("Enter");
  await expect(olga.id("group-count")).toHaveText("1 member");
  await checkScreen(olga.page, "group-members", SIZES);
  await olga.id("group-paste").click();
  await olga.id("paste-people").fill("Ann\tLee\tSales\nAnn\tRoe\tLegal");
  await olga.id("paste-add").click();
  await expect(olga.id("group-count")).toHaveText("3 members");
  await expect(olga.id("paste-add").or(olga.id("bulk-progress"))).toHaveCount(0);
  await olga.page.keyboard.press("Escape");
  await olga.id("open-audit").click();
  await expect(olga.id("audit-entry").first()).toContainText("Added: Ann Lee and Ann Roe");
  await checkScreen(olga.page, "audit-managers", SIZES);
});

test("offers to add the existing members to a new default room", async () => {
  await olga.id("open-settings").click();
  await olga.id("default-room").selectOption({ label: "news" });
  await olga.id("default-room-add").click();
  await expect(olga.id("add-existing")).toHaveText("Add 3 people");
  await checkScreen(olga.page, "add-existing", SIZES);
  await olga.id("add-existing").click();
  await expect.poll(() => membersOf("news")).toEqual(["Ann Lee", "Ann Roe", "Ben", "Olga"]);
});

test("turns off the webhooks of room managers", async () => {
  await expect(olga.id("manager-webhooks")).toBeChecked();
  await olga.id("manager-webhooks").click();
  await expect(olga.id("manager-webhooks")).not.toBeChecked();
  await checkScreen(olga.page, "manager-webhooks", SIZES);
  assert.equal((await api(olga, "GET", "/team")).manager_webhooks, false);
});
