// An admin takes over the bot of a former admin, and is kept out of private rooms behind a bot or a group.

import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";
import { closeDialogs } from "../src/sign-in-steps.mjs";
import { SocketBot } from "../src/socket-bot.mjs";

const { cluster, users } = await setUp({ users: ["Olga", "Ada", "Ben"] });
const [olga, ada, ben] = users;

const row = (name) => ada.page.locator(`[data-bot="${name}"]`);

async function setRole(person, role) {
  const { user } = await api(person, "GET", "/me");
  await api(olga, "PATCH", `/people/${user.id}`, { role });
}

async function adopt(name) {
  await row(name).getByTestId("bot-adopt").click();
  await expect(ada.page.getByRole("dialog").last()).toContainText("old token, URLs and secrets stop working");
  await ada.id("confirm").click();
}

before(async () => {
  for (const admin of [ada, ben]) await setRole(admin, "admin");
  await olga.createRoom("board", { is_private: true });
});

test("adopts a suspended bot, and then replaces its token", async () => {
  let bot = await SocketBot.create(ben, cluster, "Deploy");
  await setRole(ben, "member");
  await ada.id("open-bots").click();
  await expect(row("Deploy")).toContainText(
    /Suspended.*Token held by Ben.*To resume the bot, choose “Adopt”/,
  );
  await checkScreen(ada.page, "bots-suspended");

  const token = ada.id("adopted-bot-token");
  for (const action of ["Adopt", "Replace token"]) {
    await expect(row("Deploy").getByTestId("bot-adopt")).toHaveText(action);
    const shown = (await token.count()) === 0 ? "" : await token.inputValue();
    await adopt("Deploy");
    await expect(token).not.toHaveValue(shown);
    await bot.fails("invalid_auth", "auth.test");
    bot = new SocketBot(`${cluster.url}/slack/api/`, `xoxb-${await token.inputValue()}`);
    await bot.ok("auth.test");
  }
  await expect(row("Deploy")).toContainText("Token held by Ada");
  await expect(row("Deploy")).not.toContainText("Suspended");
  await checkScreen(ada.page, "bots-adopted");
  await ada.id("open-audit").click();
  await ada.id("audit-action").selectOption("bot_adopted");
  await expect(ada.id("audit-entry")).toHaveText([
    /^Ada adopted the bot Deploy/,
    /^Ada adopted the bot Deploy/,
  ]);
  await closeDialogs(ada);
});

test("explains why another admin's bot in a private room is out of reach", async () => {
  const bot = await SocketBot.create(olga, cluster, "Minutes");
  await bot.invitedBy(olga);
  await ada.id("open-bots").click();
  await adopt("Minutes");
  await expect(row("Minutes")).toContainText("Only an owner can create this token");
  await row("Minutes").getByTestId("bot-urls").click();
  await row("Minutes").getByRole("textbox").first().fill("https://bot.example.org/slack/events");
  await row("Minutes").getByRole("button", { name: "Save and show secrets" }).click();
  await expect(row("Minutes")).toContainText("Only an owner or the admin who holds this bot's token");
  await bot.ok("auth.test");
  await row("Minutes").getByRole("button", { name: "Cancel" }).click();
  await closeDialogs(ada);
});

test("explains why the members of a private room's group cannot be changed", async () => {
  const { id } = await api(olga, "POST", "/groups", { name: "directors" });
  const [, room] = /#\/rooms\/(\d+)/.exec(olga.page.url());
  await api(olga, "PATCH", `/rooms/${room}/controls`, { group: id });
  await ada.id("administration").click();
  await ada.id("open-groups").click();
  await ada.id("group-edit").click();
  const person = ada.id("group-people").locator('[data-person="Ada"]');
  await person.getByRole("button").click();
  await expect(person).toContainText("A private room that you aren't in follows this group");
  await expect(person).toHaveAttribute("data-member", "false");
  await checkScreen(ada.page, "group-forbidden");
});
