// Invitation links with a role and a room, created in the administration.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { request } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["Olga"] });
const [olga] = users;

async function signUpByLink(t, link, name) {
  const person = await Person.visit(browser, cluster, link);
  users.push(person);
  t.after(() => person.close());
  await person.id("sign-up-name").fill(name);
  await person.id("sign-up-password").fill(PASSWORD);
  await person.id("sign-up-submit").click();
  return person;
}

/** Returns the link that "Invite" in the sidebar offers. */
async function sharedLink() {
  await olga.id("sign-ups").click();
  await expect(olga.id("invitation-link")).toHaveValue(/invitation/);
  const link = await olga.id("invitation-link").inputValue();
  await olga.page.keyboard.press("Escape");
  return link;
}

test("lets a guest into one room only, and keeps the link for colleagues", async (t) => {
  await olga.createRoom("supplier", { is_private: true });
  const forColleagues = await sharedLink();
  await olga.id("open-invitations").click();
  await olga.id("invitation-role").selectOption("guest");
  await olga.id("invitation-uses").fill("1");
  await olga.id("invitation-create").click();
  await expect(olga.page.locator("form .hint-error")).toHaveText("Choose a room for the guest.");
  await expect(olga.id("invitation-link")).toHaveCount(0);

  await olga.id("invitation-room").selectOption({ label: "supplier" });
  await olga.id("invitation-create").click();
  await expect(olga.id("invitation-caption")).toHaveText("Link for: guest · #supplier");
  await expect(olga.id("invitations").locator(".browse-name")).toHaveText([
    /^For 1 more person · expires .+ guest · #supplier · by Olga$/,
    /^For any number of people · expires .+ member · by Olga$/,
  ]);
  const link = await olga.id("invitation-link").inputValue();
  await checkScreen(olga.page, "guest-invitation");
  await olga.page.keyboard.press("Escape");
  assert.equal(await sharedLink(), forColleagues);

  const guest = await signUpByLink(t, link, "Gus");
  await guest.opened("supplier");
  await expect(guest.id("room-item")).toHaveCount(1);
  const visible = await guest.page.evaluate(async () => (await fetch("api/v1/rooms")).json());
  assert.deepEqual(
    visible.rooms.map(({ name }) => name),
    ["supplier"],
  );

  // The page offers nothing that the server would refuse.
  await expect(guest.id("new-room")).toBeHidden();
  await expect(guest.id("browse-rooms")).toBeHidden();
  await guest.id("composer").fill("/");
  await expect(guest.id("completion")).toContainText("/remind");
  await expect(guest.id("completion")).not.toContainText(/\/invite|\/topic/);
  await guest.id("composer").fill("");
  for (const [opener, shown, refused] of [
    ["open-palette", "palette", /New room|Browse rooms/],
    ["room-members", "members", /Add people/],
    ["room-settings", "leave-room", /Topic/],
  ]) {
    await guest.id(opener).click();
    if (opener === "open-palette") await guest.id("palette-field").fill("room");
    await guest.id(shown).waitFor();
    await expect(guest.page.locator("dialog[open]")).not.toContainText(refused);
    await guest.page.keyboard.press("Escape");
  }
  await request(olga, [{ t: "leave", room: "supplier" }]);
  await expect(guest.id("room-members")).toHaveAttribute("title", "1 member");
  await expect(guest.page.locator(".beginning")).toBeVisible();
  await expect(guest.id("beginning-add")).toHaveCount(0);
});

test("adds a new member to the room of the link and to the default room", async (t) => {
  await olga.createRoom("design");
  await olga.id("open-invitations").click();
  await olga.id("invitation-room").selectOption({ label: "design" });
  await olga.id("invitation-create").click();
  await expect(olga.id("invitations").locator("li").first()).toContainText("member · #design");

  const member = await signUpByLink(t, await olga.id("invitation-link").inputValue(), "Mia");
  await member.room("design").waitFor();
  await member.room("general").waitFor();
});
