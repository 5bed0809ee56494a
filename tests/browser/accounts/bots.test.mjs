// An admin connects a bot that was written for Slack, sets it up, and learns what goes wrong with it.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { activate, moveTo } from "../src/keys.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { startProxy } from "../../support/servers/proxy.mjs";
import { numbered } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";
import { actions, button, SocketBot, section } from "../src/socket-bot.mjs";

const { browser, cluster, users } = await setUp({
  users: [["ann", { permissions: ["clipboard-read", "clipboard-write"] }]],
});
const [ann] = users;
let bot;
let proxy;

before(async () => {
  proxy = await startProxy(cluster, { folder: "/team/chat/" });
});

after(() => {
  bot?.socket?.terminate();
  proxy?.stop();
});

const row = (name) => ann.page.locator(`[data-bot="${name}"]`);
const variablesOf = (lines) => Object.fromEntries(lines.split("\n").map((line) => line.split("=")));
const closeDialog = () => ann.page.keyboard.press("Escape");

test("a new bot connects with nothing but the lines that the page shows", async () => {
  await ann.id("open-bots").click();
  await ann.id("bot-name").fill("Deploy");
  await ann.id("bot-create").click();
  const token = await ann.id("bot-token").inputValue();
  await ann.id("bot-variables-copy").click();
  await ann.id("toast").filter({ hasText: "Copied" }).first().waitFor();
  const variables = variablesOf(await ann.page.evaluate(() => navigator.clipboard.readText()));
  assert.deepEqual(variables, {
    SLACK_API_URL: `${cluster.url}/slack/api/`,
    SLACK_BOT_TOKEN: `xoxb-${token}`,
    SLACK_APP_TOKEN: `xapp-${token}`,
  });
  await expect(row("Deploy")).toContainText("never connected");
  await checkScreen(ann.page, "bots-new");
  await closeDialog();

  bot = new SocketBot(variables.SLACK_API_URL, variables.SLACK_APP_TOKEN);
  await bot.connect();
  await ann.id("open-bots").click();
  await expect(row("Deploy")).toContainText("last connected");
  await expect(row("Deploy")).not.toContainText("never used");
  await closeDialog();
});

test("an admin sets commands and events by keyboard, and is shown each mistake in its row", async () => {
  const { keyboard } = ann.page;
  const names = ann.id("bot-command-name");
  await ann.id("open-bots").click();
  await activate(ann, "Settings for Deploy");
  for (const [name, description] of [
    ["/Ship", "Ships a service"],
    ["remind", ""],
  ]) {
    await activate(ann, "Add command");
    await expect(names.last()).toBeFocused();
    await keyboard.type(name);
    await keyboard.press("Tab");
    await keyboard.type(description);
  }
  await moveTo(ann, 'checkbox "Reactions"');
  await keyboard.press("Space");
  await activate(ann, 'button "Save"');
  await expect(names.last()).toBeFocused();
  await expect(names.last()).toHaveAccessibleDescription(/is a built-in command/);
  await checkScreen(ann.page, "bots-settings");
  await activate(ann, "Remove the command remind");
  await ann.id("bot-command-escape").check();
  await activate(ann, 'button "Save"');
  await expect(row("Deploy").getByTestId("bot-socket")).toContainText("/ship");
  await expect(ann.id("bot-settings")).toBeFocused();

  await keyboard.press("Enter");
  await expect(names).toHaveValue("/ship");
  await expect(ann.id("bot-event-reaction")).not.toBeChecked();
  await expect(ann.id("bot-event-message")).toBeChecked();
  await ann.id("open-audit").click();
  await ann.page.getByText("ann changed the settings of the bot Deploy").waitFor();
  await closeDialog();
});

test("its command asks for an invitation first, and then answers with working controls", async () => {
  await ann.send("/ship web");
  await ann.id("toast").filter({ hasText: "Add it with /invite @Deploy" }).waitFor();
  await expect(ann.id("composer")).toHaveValue("/ship web");
  await bot.invitedBy(ann);
  await ann.send("/ship web #general");
  const command = await bot.next({
    text: "Sure?",
    blocks: [section("Ship *web*?"), actions(button("Ship"))],
  });
  assert.equal(command.command, "/ship");
  assert.match(command.text, /^web <#C\d{8}\|general>$/);
  await ann.id("private-note").getByRole("button", { name: "Ship" }).click();
  await (await bot.next()).respond({ replace_original: true, text: "Shipped" });
  await expect(ann.id("private-note").locator(".message-body")).toHaveText(["Shipped"]);
  await ann.id("dismiss-note").click();
});

test("an admin grants a permission by keyboard, and the audit log names it", async () => {
  await ann.id("open-bots").click();
  await activate(ann, "Permissions for Deploy");
  await moveTo(ann, 'checkbox "Manage rooms"');
  await ann.page.keyboard.press("Space");
  await checkScreen(ann.page, "bots-permissions");
  await activate(ann, 'button "Save"');
  await expect(ann.id("bot-granted")).toHaveText("Permissions: Manage rooms");
  await expect(ann.id("bot-permissions")).toBeFocused();
  await bot.ok("conversations.create", { name: "releases" });
  await ann.id("open-audit").click();
  const entry = ann.id("audit-entry").filter({ hasText: "ann changed the permissions of the bot Deploy" });
  await expect(entry).toContainText("Permissions: Manage rooms");
  await closeDialog();
});

test("refuses a command that another bot has", async () => {
  await SocketBot.create(ann, cluster, "Harbour");
  await ann.id("open-bots").click();
  await row("Harbour").getByTestId("bot-settings").click();
  await ann.id("bot-command-add").click();
  await ann.id("bot-command-name").fill("ship");
  await ann.id("bot-save").click();
  await expect(row("Harbour")).toContainText("Another bot or integration already uses one of these commands");
  await row("Harbour").getByRole("button", { name: "Cancel" }).click();
  await closeDialog();
});

test("shows troubles and unknown methods with their remedy, until they are cleared", async () => {
  await bot.fails("unknown_method", "canvases.create");
  for (const text of numbered("echo", 55)) await bot.ok("chat.postMessage", { channel: "#general", text });
  const reports = row("Deploy").getByTestId("bot-reports");
  // The gateway records both after it has answered.
  await expect(async () => {
    await ann.page.reload();
    await ann.id("open-bots").click();
    await expect(reports).toContainText("make it ignore its own messages", { timeout: 2_000 });
    await expect(reports).toContainText("that use them: canvases.create", { timeout: 2_000 });
  }).toPass({ timeout: 30_000 });
  await checkScreen(ann.page, "bots-reports");
  await closeDialog();
  await ann.chooseLanguage("de");
  await ann.id("open-bots").click();
  await expect(reports).toContainText("eigene Nachrichten ignorieren");
  await checkScreen(ann.page, "bots-reports-de", { phone: [360, 740] }, { dark: false });
  await ann.id("bot-clear").click();
  await expect(reports).toHaveCount(0);
  await expect(row("Deploy").getByTestId("bot-socket")).toContainText("/ship");
  await closeDialog();
});

test("the addresses for bots and assistants include the path that the page is served below", async () => {
  const behind = await Person.visit(browser, cluster, proxy.url);
  users.push(behind);
  await behind.id("sign-in-name").fill("ann");
  await behind.id("sign-in-password").fill(PASSWORD);
  await behind.id("sign-in-submit").click();
  await behind.id("open-bots").click();
  await behind.id("bot-name").fill("Pager");
  await behind.id("bot-create").click();
  const variables = variablesOf(await behind.id("bot-variables").inputValue());
  assert.equal(variables.SLACK_API_URL, `${proxy.url}slack/api/`);
  const pager = new SocketBot(variables.SLACK_API_URL, variables.SLACK_BOT_TOKEN);
  assert.equal((await pager.ok("auth.test")).user, "Pager");
  await behind.id("new-token").click();
  await expect(behind.id("mcp-address")).toContainText(`${proxy.url}mcp`);
});
