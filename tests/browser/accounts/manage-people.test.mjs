// Administration › People: guests, names, several people at once, and the rooms of people who leave.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Client } from "../../support/client.mjs";
import { newSecret } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { upTo } from "../../support/waiting.mjs";
import { managePerson, openPeople, personRow } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [360, 740], desktop: [1280, 800] };
/** More than one page of the table, and more than the write limit allows at once. */
const TEMPS = 52;

const { cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_SENDS_BURST: "20", CHATTERBOX_GATEWAY_SENDS_PER_SECOND: "20" } },
  users: ["Olga"],
});
const [olga] = users;
const team = {};

const signUp = (name) => new Client(cluster.url, { retries: true }).signUp(name);
const rowsOf = async (query) => (await api(olga, "GET", `/admin/${query}`)).rows;
const roomNamed = async (name) => (await rowsOf(`rooms?private=true&q=${name}`))[0];

async function privateRoom(name, creator, ...members) {
  await creator.ok("POST", "/rooms", { name, private: true });
  const { id } = (await roomNamed(name)).room;
  await creator.ok("POST", `/rooms/${id}/add-people`, { people: members.map((one) => one.id) });
  return id;
}

async function actOn(names, action) {
  for (const name of names) await personRow(olga, name).getByTestId("account-select").check();
  await olga.id("selection-actions").click();
  await olga.id(`selection-${action}`).click();
}

async function chooseSuccessor(room, offered) {
  await olga.id("handover").locator(`[data-room="${room}"] select`).selectOption("choose");
  await expect(olga.id("picker-choice").locator(".people-name")).toHaveText(offered);
  await olga.id("picker-choice").first().click();
}

before(async () => {
  for (const name of ["Ada", "Ben", "Cleo", "dan.dock", "Eve", "Gus"]) team[name] = await signUp(name);
  await openPeople(olga);
});

test("shows which rooms a new guest keeps, removes them from one, and sets their end date", async () => {
  await privateRoom("supplier", team.Ada, team.Gus);
  await personRow(olga, "Gus").getByTestId("account-role").selectOption("guest");
  const rooms = olga.id("person-rooms").locator("bdi");
  await expect(rooms).toHaveText(["general", "supplier"]);
  await checkScreen(olga.page, "make-guest", SIZES);
  await olga.id("confirm").click();
  await expect(personRow(olga, "Gus").getByTestId("account-role")).toHaveValue("guest");

  await managePerson(olga, "Gus", "rooms");
  await checkScreen(olga.page, "guest-rooms", SIZES);
  await olga.page.getByRole("button", { name: "Remove Gus from #supplier?" }).click();
  await olga.id("confirm").click();
  await expect(rooms).toHaveText(["general"]);
  await olga.page.keyboard.press("Escape");

  await managePerson(olga, "Gus", "end-date");
  await olga.id("edit-value").fill("2099-03-31");
  await checkScreen(olga.page, "guest-end-date", SIZES);
  await olga.id("edit-save").click();
  await expect(olga.id("account-until")).toHaveText("Last day: 31 Mar 2099");
  assert.equal((await rowsOf("people?q=Gus"))[0].until_ms, new Date(2099, 3, 1).getTime() - 1);
});

test("corrects a name, and does not write back a name that was not touched", async () => {
  await managePerson(olga, "dan.dock", "rename");
  await olga.id("edit-value").fill("Ada");
  await olga.id("edit-save").click();
  await expect(olga.id("edit-value-hint")).toHaveText("That name is already taken.");
  await olga.id("edit-value").fill("Dan Dock");
  await olga.id("edit-save").click();
  await managePerson(olga, "Dan Dock", "rename");
  await team["dan.dock"].ok("PATCH", "/me", { name: "Dan" });
  await olga.id("edit-save").click();
  await personRow(olga, "Dan").waitFor();
});

test("hands over the rooms whose managers leave together", async () => {
  const shared = await privateRoom("payroll", team.Ben, team.Cleo, team.Eve, team.Gus);
  await team.Ben.ok("PUT", `/rooms/${shared}/managers/${team.Cleo.id}`, { manager: true });
  await privateRoom("offsite", team.Cleo, team.Eve);
  await team.Ben.ok("POST", "/hooks", { name: "Payslips", room: shared, secret: newSecret() });
  await actOn(["Ben", "Cleo", "Olga"], "deactivate");
  await expect(olga.id("stopped-hooks")).toContainText(": Payslips.");
  await expect(olga.id("affected")).toContainText("Ben and Cleo1 selected person is left out");
  await olga.id("handover").locator('[data-room="offsite"] select').selectOption("archive");
  await chooseSuccessor("payroll", ["Eve"]);
  await checkScreen(olga.page, "handover", SIZES);
  await olga.id("confirm").click();
  await expect(personRow(olga, "Cleo")).toHaveAttribute("data-active", "false");
  assert.deepEqual((await roomNamed("payroll")).managers, [{ id: team.Eve.id, name: "Eve" }]);
  assert.equal((await roomNamed("offsite")).room.archived, true);
});

test("hands over the room of an erased account", async () => {
  await privateRoom("legal", team["dan.dock"], team.Ada);
  await managePerson(olga, "Dan", "erase");
  await olga.id("erase-keep").check();
  await chooseSuccessor("legal", ["Ada"]);
  await checkScreen(olga.page, "erase-handover", SIZES);
  await olga.id("erase-confirm").click();
  await expect(olga.id("erase-confirm")).toHaveCount(0);
  assert.deepEqual((await roomNamed("legal")).managers, [{ id: team.Ada.id, name: "Ada" }]);
});

test("adds the selected people to a room, after a warning about guests", async () => {
  await api(olga, "POST", "/rooms", { name: "launch" });
  await actOn(["Ada", "Gus"], "room");
  await olga.id("picker-find").fill("laun");
  await olga.id("picker-choice").click();
  await expect(olga.id("guest-warning")).toContainText("Gus is a guest");
  await checkScreen(olga.page, "add-selected-to-room", SIZES);
  await olga.id("confirm").click();
  await expect(olga.id("selection-actions")).toHaveCount(0);
  assert.equal((await roomNamed("launch")).room.members, 3);
});

test("changes all matches within the write limit, and repeats only the change that failed", async () => {
  const temps = await Promise.all(upTo(TEMPS).map((number) => signUp(`temp${number}`)));
  await olga.id("accounts-find").fill("temp");
  await expect(olga.id("accounts-count")).toHaveText(`${TEMPS} people`);
  await olga.id("select-page").check();
  await olga.id("select-all").click();
  await expect(olga.id("selected-count")).toHaveText(`${TEMPS} selected`);
  await checkScreen(olga.page, "people-selected", SIZES);
  await olga.page.route(`**/api/v1/people/${temps[3].id}`, (route) => route.abort(), { times: 1 });
  await actOn([], "moderator");
  await olga.id("confirm").click();
  await expect(olga.id("bulk-failures").locator("dd")).toHaveText(temps[3].name, { timeout: 20_000 });
  await expect(olga.id("bulk-progress")).toHaveText(`${TEMPS - 1} of ${TEMPS} done`);
  await checkScreen(olga.page, "bulk-failures", SIZES);
  await olga.id("bulk-retry").click();
  await expect(olga.id("selection-actions")).toHaveCount(0);
  assert.equal((await api(olga, "GET", "/admin/people?role=moderator")).total, TEMPS);
});

test("adds the selected people to a group", async () => {
  await api(olga, "POST", "/groups", { name: "crew", members: [] });
  await olga.id("accounts-find").fill("");
  await actOn(["Ada", "Eve"], "group");
  await olga.id("bulk-group").selectOption({ label: "@crew" });
  await checkScreen(olga.page, "add-selected-to-group", SIZES);
  await olga.id("confirm").click();
  await expect(olga.id("selection-actions")).toHaveCount(0);
  assert.deepEqual((await api(olga, "GET", "/groups")).groups[0].members, [team.Ada.id, team.Eve.id]);
});

test("asks before each way of adding a guest to a group, and names the rooms that follow it", async () => {
  const [crew] = (await api(olga, "GET", "/groups")).groups;
  await api(olga, "POST", "/rooms", { name: "backstage", private: true });
  await api(olga, "PATCH", `/rooms/${(await roomNamed("backstage")).room.id}/controls`, { group: crew.id });
  const seesWarning = async () => {
    await expect(olga.id("guest-warning")).toContainText("whole history of every room that follows @crew");
    await expect(olga.id("following-rooms")).toContainText(": #backstage.");
  };
  const cancel = async () => {
    await olga.page.keyboard.press("Escape");
    await expect(olga.id("guest-warning")).toHaveCount(0);
  };
  await actOn(["Gus"], "group");
  await olga.id("bulk-group").selectOption({ label: "@crew" });
  await seesWarning();
  await cancel();

  await olga.id("open-groups").click();
  await olga.id("groups").getByRole("button").first().click();
  await olga.id("group-people").getByRole("button", { name: "Gus" }).click();
  await seesWarning();
  await checkScreen(olga.page, "group-guest", SIZES);
  await cancel();
  assert.deepEqual((await api(olga, "GET", "/groups")).groups[0].members, crew.members);

  await olga.id("group-paste").click();
  await olga.id("paste-people").fill("Gus");
  await olga.id("paste-add").click();
  await seesWarning();
  await olga.id("confirm").click();
  await expect(olga.id("group-count")).toHaveText("3 members");
});
