// What members see of guests, and how they add one to a room.

import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };

const { users } = await setUp({ users: ["Olga", "Ada", "Ben", "Gus"] });
const [olga, ada, ben, gus] = users;
const ids = {};

const change = (name, fields) => api(olga, "PATCH", `/people/${ids[name]}`, fields);

before(async () => {
  for (const { id, name } of (await api(olga, "GET", "/people")).people) ids[name] = id;
  await change("Gus", { role: "guest" });
  await api(olga, "POST", "/groups", { name: "project", members: [ids.Olga, ids.Gus] });
});

test("in a private room, names the managers to a member who wants to add a guest", async () => {
  await ada.createRoom("acme", { is_private: true });
  await ada.send("/invite @Ben");
  await ben.enter("acme");
  await ben.opened("acme");
  await ben.send("/invite @project ");
  await expect(ben.id("guest-question")).toHaveText(/^Gus is a guest\. Only a manager .+ Ask Ada\.$/);
  await checkScreen(ben.page, "guest-needs-manager", SIZES);
  await ben.page.getByRole("button", { name: "Add only the others" }).click();
  await olga.room("acme").waitFor();
  await expect(gus.room("acme")).toHaveCount(0);
});

test("asks before each way of adding a guest", async () => {
  const cancel = async () => {
    await expect(ada.id("guest-question")).toContainText("whole history");
    await ada.page.getByRole("button", { name: "Cancel" }).click();
  };
  await ada.send("/invite @Gus ");
  await cancel();
  await expect(ada.id("composer")).toHaveText(/invite @Gus/);
  await ada.send("Ask @Gus please");
  await ada.id("mention-remedy").click();
  await cancel();
  await ada.id("room-members").click();
  await ada.id("add-member").click();
  await ada
    .id("choose-person")
    .filter({ has: ada.id("guest-label") })
    .click();
  await ada.id("guest-question").waitFor();
  await checkScreen(ada.page, "guest-question", SIZES);
  await expect(gus.room("acme")).toHaveCount(0);
  await ada.id("confirm").click();
  await gus.room("acme").waitFor();
  await ada.page.keyboard.press("Escape");
});

test("labels a guest's join, messages, suggestion and conversation", async () => {
  await gus.enter("acme");
  await gus.opened("acme");
  await gus.send("Hello from Acme");
  await expect(ben.message("Hello from Acme").getByTestId("guest-label")).toHaveText("guest");
  await expect(ben.id("notice").filter({ hasText: "Gus" }).getByTestId("guest-label")).toHaveCount(1);
  await ben.id("composer").pressSequentially("@G");
  await ben.id("completion").getByTestId("guest-label").waitFor();
  await ben.id("composer").fill("");
  await ben.send("/msg @Gus Welcome");
  await ben.room("Gus").getByTestId("guest-label").waitFor();
  await ben.enter("Gus");
  await ben.page.locator("h1").getByTestId("guest-label").waitFor();
  await checkScreen(ben.page, "guest-direct", SIZES);
  await ben.enter("acme");
  await ben.sees("Hello from Acme");
  await checkScreen(ben.page, "guest-in-room", SIZES);
});

test("says in the dialogs that post to a room that a guest can read it", async () => {
  const seesNote = async (name) => {
    await expect(ben.id("dialog-guest-note")).toHaveText("1 guest can read this");
    await checkScreen(ben.page, name, SIZES);
    await ben.page.keyboard.press("Escape");
    await expect(ben.page.locator("dialog[open]")).toHaveCount(0);
  };
  await ben.act("Hello from Acme", "forward");
  await ben.id("forward-find").fill("acme");
  await ben.id("forward-target").first().click();
  await seesNote("guest-forward");
  await ben.send("/poll ");
  await seesNote("guest-poll");
});

test("says at the message fields how many guests can read, as they come and go", async () => {
  await ada.act("Hello from Acme", "reply");
  await expect(ada.id("guest-note")).toHaveText(["1 guest can read this", "1 guest can read this"]);
  await change("Ben", { role: "guest" });
  await expect(ada.id("guest-note").last()).toHaveText("2 guests can read this");
  await ada.id("guest-note").last().click();
  await expect(ada.id("members").getByTestId("guest-label")).toHaveCount(2);
  await checkScreen(ada.page, "guest-members", SIZES);
  await change("Gus", { active: false });
  await expect(ada.id("guest-note").first()).toHaveText("1 guest can read this");
  await ada.page.locator('[data-person="Ben"] [data-testid="member-menu"]').click();
  await ada.id("remove-member").click();
  await ada.id("confirm").click();
  await expect(ada.id("guest-note")).toHaveCount(0);
});
