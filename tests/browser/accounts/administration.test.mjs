// Account management by an owner, and removal of messages by a moderator.

import assert from "node:assert/strict";
import { test } from "node:test";

import { managePerson, personRow, setRole } from "../src/administration.mjs";
import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { upTo } from "../../support/waiting.mjs";
import { api } from "../src/http.mjs";
import { post, roomWith } from "../src/lists.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["Olga", "Ada", "Mod", "Dan"] });
const [olga, ada, mod, dan] = users;

async function openAccounts() {
  await olga.id("sign-ups").click();
  await olga.id("manage-accounts").click();
  await olga.id("accounts").waitFor();
}

test("lets a moderator remove a message, and shows that to other users", async () => {
  await openAccounts();
  await setRole(olga, "Mod", "moderator");
  await olga.page.keyboard.press("Escape");
  await ada.enter("general");
  await mod.enter("general");
  await ada.send("something rude");
  await mod.act("something rude", "delete");
  await mod.id("confirm").click();
  const text = "This message was removed by a moderator.";
  for (const person of [ada, mod]) {
    await person.page.getByText(text).waitFor();
    await expect(person.message("something rude")).toHaveCount(0);
  }
  await ada.page.reload();
  await ada.page.getByText(text).waitFor();
  // Other users cannot remove messages.
  await olga.enter("general");
  await olga.send("from the owner");
  await ada.message("from the owner").hover();
  await ada.message("from the owner").getByTestId("action-reply").waitFor();
  await expect(ada.message("from the owner").getByTestId("action-delete")).toHaveCount(0);
});

test("lets a room's manager remove a message there", async () => {
  await ada.createRoom("garden");
  await dan.joinRoom("garden");
  await dan.send("weeds");
  await ada.act("weeds", "delete");
  await ada.id("confirm").click();
  await expect(dan.message("weeds")).toHaveCount(0);
  for (const person of [ada, dan]) await person.enter("general");
});

test("knows the manager of a room whose first event is not loaded", async (t) => {
  const room = await roomWith(ada, "orchard", dan);
  for (const number of upTo(300)) await post(dan, room, `apple ${number}`);
  // Otherwise the room would open at its first unread message.
  await api(ada, "POST", `/rooms/${room}/read`, { seq: await post(dan, room, "weeds") });
  const device = await Person.signIn(browser, cluster, "Ada", PASSWORD);
  t.after(() => device.close());
  await device.enter("orchard");
  await device.act("weeds", "delete");
  await device.id("confirm").click();
  await expect(device.message("weeds")).toHaveCount(0);
});

test("lets an owner deactivate and reactivate an account", async () => {
  await openAccounts();
  await olga.id("accounts-find").fill("da");
  await expect(olga.page.locator('[data-testid="accounts"] > tr'), "Ada and Dan").toHaveCount(2);
  assert.deepEqual(await findings(olga.page), []);
  await managePerson(olga, "Dan", "deactivate");
  await olga.id("confirm").click();
  await dan.id("sign-in-name").waitFor();
  await managePerson(olga, "Dan", "reactivate");
  const reactivated = await Person.signIn(browser, cluster, "Dan", PASSWORD);
  await reactivated.id("composer").waitFor();
  await olga.page.keyboard.press("Escape");
  await reactivated.close();
});

test("announces that a deactivation suspends webhooks, marks them, and lets an owner undo it", async () => {
  await openAccounts();
  await setRole(olga, "Ada", "admin");
  await ada.id("open-hooks").click();
  await ada.id("hook-name").fill("Builds");
  await ada.id("hook-create").click();
  await ada.id("hook-address").waitFor();
  await olga.page.reload();

  const hook = olga.page.locator('[data-hook="Builds"]');
  for (const [name, warning] of [
    ["Builds", "suspended until you reactivate the bot"],
    ["Ada", "they created will be suspended"],
  ]) {
    await managePerson(olga, name, "deactivate");
    await olga.page.getByText(warning).waitFor();
    await olga.id("confirm").click();
    await expect(personRow(olga, name)).toHaveAttribute("data-active", "false");
    await olga.id("open-hooks").click();
    await expect(hook).toContainText("Suspended");

    await managePerson(olga, name, "reactivate");
    await expect(personRow(olga, name)).toHaveAttribute("data-active", "true");
    await olga.id("open-hooks").click();
    await hook.waitFor();
    await expect(hook).not.toContainText("Suspended");
    await olga.page.keyboard.press("Escape");
  }
});
