// The managers of a room: appointing them, handing over, and their webhooks.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };

const { users } = await setUp({ users: ["Olga", "Ada", "Ben"] });
const [olga, ada, ben] = users;

const managers = (user) => user.id("members").locator("li", { has: user.id("manager-label") });

const gardenId = async () => (await api(ben, "GET", "/rooms")).rooms.find(({ name }) => name === "garden").id;

async function toggleManager(user, name) {
  await user.page.locator(`[data-person="${name}"] [data-testid="member-menu"]`).click();
  await user.id("toggle-manager").click();
}

test("the creator appoints and dismisses a manager, who gains and loses the rights at once", async () => {
  await ada.createRoom("garden");
  await ben.joinRoom("garden");
  for (const user of [ada, ben]) await user.id("room-members").click();
  await expect(managers(ben)).toHaveText([/Ada/]);
  await expect(ben.id("member-menu")).toHaveCount(0);
  await toggleManager(ada, "Ben");
  await expect(ben.id("notice").last()).toContainText("Ada made Ben a manager");
  await expect(managers(ben)).toHaveText([/Ada/, /Ben/]);
  await ben.id("member-menu").first().click();
  await checkScreen(ben.page, "managers", SIZES);
  await ben.page.keyboard.press("Escape");
  await toggleManager(ada, "Ben");
  await expect(ben.id("notice").last()).toContainText("Ada dismissed Ben as manager");
  await expect(ben.id("member-menu")).toHaveCount(0);
  await ada.page.keyboard.press("Escape");
});

test("a manager adds and deletes a webhook, also in an announcement room, unless the team forbids it", async () => {
  await api(ada, "PATCH", `/rooms/${await gardenId()}/controls`, { announcement: true });
  await ada.id("room-settings").click();
  await ada.id("room-hooks").click();
  await ada.id("hook-name").fill("Sensor");
  await ada.id("hook-create").click();
  await ada.page.request.post(await ada.id("hook-address").inputValue(), {
    data: { text: "The soil is dry" },
  });
  await ben.sees("The soil is dry");
  await api(ada, "PATCH", `/rooms/${await gardenId()}/controls`, { announcement: false });
  await checkScreen(ada.page, "room-hooks", SIZES);
  await ada.id("hook-delete").click();
  await ada.id("confirm").click();
  await expect(ada.id("hook-delete")).toHaveCount(0);
  await expect(ada.id("hook-address")).toHaveCount(0);
  await ada.page.keyboard.press("Escape");
  await api(olga, "PATCH", "/team", { manager_webhooks: false });
  await expect(ada.id("room-hooks")).toHaveCount(0);
});

test("the only manager is asked who takes over when leaving", async () => {
  await ada.id("leave-room").click();
  await ada.id("confirm").click();
  await expect(ada.id("choose-successor")).toHaveText([/Ben/]);
  await checkScreen(ada.page, "successor", SIZES);
  // In so low a window, even one member makes the dialog scroll.
  await ada.page.setViewportSize({ width: 1280, height: 300 });
  const isInView = await ada.id("skip-successor").evaluate((skip) => {
    const dialog = skip.closest("dialog");
    dialog.scrollTop = 0;
    return skip.getBoundingClientRect().bottom <= dialog.getBoundingClientRect().bottom;
  });
  assert.ok(isInView, "Skip is in view");
  await ada.page.setViewportSize({ width: 1280, height: 800 });
  await ada.id("choose-successor").click();
  await expect(ada.room("garden")).toHaveCount(0);
  await expect(ada.page.locator("dialog")).toHaveCount(0);
  await expect(managers(ben)).toHaveText([/Ben/]);
});

test("a manager who steps down without a successor leaves the room to the admins", async () => {
  await ada.joinRoom("garden");
  await api(olga, "PATCH", "/team", { manager_webhooks: true });
  await api(ben, "POST", "/hooks", { name: "Rain gauge", room: await gardenId(), secret: newSecret() });
  await toggleManager(ben, "Ben");
  await expect(ben.id("stopped-hooks")).toContainText("Rain gauge (#garden)");
  await checkScreen(ben.page, "stopped-hooks", SIZES);
  await ben.id("suspend-hooks").click();
  await ben.id("skip-successor").click();
  await expect(ben.id("no-manager")).toContainText("An admin can appoint one");
  await expect(ben.id("notice").last()).toContainText("Ben is no longer a manager");
  await checkScreen(ben.page, "no-manager", SIZES);
});
