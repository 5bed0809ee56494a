// An admin gives a bot a request URL, by hand or from a Slack app manifest.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { after, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { activate } from "../src/keys.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32" } },
  users: ["ann"],
});
const [ann] = users;

/** The environment of the bot, which responds only to requests that are signed with its secret. */
let env = {};
const server = createServer(async (request, response) => {
  const body = await text(request);
  const hmac = createHmac("sha256", env.SLACK_SIGNING_SECRET ?? "");
  const signature = hmac.update(`v0:${request.headers["x-slack-request-timestamp"]}:${body}`).digest("hex");
  if (request.headers["x-slack-signature"] !== `v0=${signature}`) response.writeHead(401).end();
  else response.end(JSON.parse(body).challenge);
});
let base;

before(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  base = `http://127.0.0.1:${server.address().port}`;
  await ann.id("open-bots").click();
});

after(() => server.close().closeAllConnections());

const row = (name) => ann.page.locator(`[data-bot="${name}"]`);
const failure = () => ann.page.locator(".bot-settings > .hint-error");

async function variablesIn(scope) {
  const lines = await scope.getByTestId("bot-variables").inputValue();
  return Object.fromEntries(lines.split("\n").map((line) => line.split("=")));
}

const MANIFEST = `
display_information:
  name: Menü
features:
  slash_commands:
    - { command: /lunch, url: https://author.invalid/commands, description: Orders lunch }
    - { command: /remind, description: Reminds }
  unfurl_domains: [example.org]
oauth_config:
  scopes:
    bot: [commands, users:read]
settings:
  event_subscriptions:
    request_url: https://author.invalid/events
    bot_events: [app_mention, function_executed]
`;

test("an admin sets a request URL, verifies it, regenerates the secrets and returns to Socket Mode", async () => {
  const bot = row("Deploy");
  await ann.id("bot-name").fill("Deploy");
  await ann.id("bot-create").click();
  await bot.waitFor();
  await activate(ann, "Request URL for Deploy");
  await ann.id("bot-url-events").fill("deploy.example.org");
  await ann.id("bot-urls-save").click();
  await expect(failure()).toContainText("The URLs weren't saved: events");
  await ann.id("bot-url-events").fill(`${base}/slack/events`);
  await ann.page.keyboard.press("Enter");
  await expect(bot.getByTestId("bot-socket")).toHaveText(`Request URL: ${base}/slack/events`);
  await ann.id("bot-urls-verify").click();
  await expect(failure()).toContainText("Verification failed");

  env = await variablesIn(bot);
  assert.deepEqual(Object.keys(env), ["SLACK_API_URL", "SLACK_SIGNING_SECRET", "SLACK_VERIFICATION_TOKEN"]);
  await ann.id("bot-urls-verify").click();
  await expect(ann.id("bot-urls-verified")).toContainText("Verified");
  await checkScreen(ann.page, "bots-request-url");

  await ann.id("bot-urls-rotate").click();
  await ann.id("confirm").click();
  await expect(bot.getByTestId("bot-variables")).not.toHaveValue(new RegExp(env.SLACK_SIGNING_SECRET));
  await ann.id("bot-urls-separate").check();
  await ann.id("bot-url-commands").fill(`${base}/commands`);
  await ann.id("bot-urls-more").click();
  await ann.id("bot-url-redirects").fill(`${base}/oauth`);
  await ann.id("bot-urls-save").click();
  await expect(bot.getByTestId("bot-socket")).toContainText(`${base}/slack/events, ${base}/commands`);
  await expect(bot.getByTestId("bot-variables")).toHaveValue(/SLACK_CLIENT_ID=.+\nSLACK_CLIENT_SECRET=.+/);
  await checkScreen(ann.page, "bots-separate-urls");

  await ann.id("bot-urls-remove").click();
  await ann.id("confirm").click();
  await expect(bot.getByTestId("bot-socket")).toContainText("Socket Mode");
  await expect(bot.getByTestId("bot-urls")).toBeFocused();
});

test("an admin creates a bot from a UTF-16 manifest file, after a preview", async () => {
  await activate(ann, "Create from a Slack manifest");
  const buffer = Buffer.from(`\ufeff${MANIFEST}`, "utf16le");
  await ann.id("manifest-choose-file").setInputFiles({ name: "manifest.yml", mimeType: "text/yaml", buffer });
  for (const name of [
    "https://author.invalid/events",
    "/remind",
    "features.unfurl_domains",
    "function_executed",
  ])
    await expect(ann.id("manifest-skipped")).toContainText(name);
  await ann.id("manifest-base").fill(base);
  await expect(ann.id("manifest-report")).toHaveCount(0);
  await ann.page.keyboard.press("Enter");
  for (const value of [`${base}/events`, "/lunch", "app_mention", "See and message everyone"])
    await expect(ann.id("manifest-settings")).toContainText(value);
  await expect(row("Menü")).toHaveCount(0);
  await checkScreen(ann.page, "bots-manifest-preview");

  await ann.id("manifest-submit").click();
  await expect(ann.page.getByRole("heading", { name: "Manifest imported" })).toBeFocused();
  env = await variablesIn(ann.page.locator(".bot-from-manifest"));
  assert.equal(env.SLACK_BOT_TOKEN, `xoxb-${await ann.id("manifest-token").inputValue()}`);
  await checkScreen(ann.page, "bots-manifest-imported");
  await ann.id("manifest-close").click();
  await row("Menü").getByTestId("bot-urls").click();
  await ann.id("bot-urls-verify").click();
  await expect(ann.id("bot-urls-verified")).toContainText("Verified");
  await ann.id("bot-urls-close").click();
});

test("an admin pastes a manifest for an existing bot, and then clears its subscriptions", async () => {
  const bot = row("Deploy");
  await bot.getByTestId("bot-manifest").click();
  await ann.id("manifest-text").fill('{"name": "A web app"}');
  await ann.id("manifest-submit").click();
  await expect(failure()).toContainText("not a Slack app manifest");
  await ann.id("manifest-text").fill(`${MANIFEST}  socket_mode_enabled: true`);
  await ann.id("manifest-submit").click();
  await expect(ann.id("manifest-skipped")).toContainText("Commands that another integration uses/lunch");
  await ann.id("manifest-submit").click();
  await expect(bot.getByTestId("bot-granted")).toContainText("See and message everyone");
  await ann.id("manifest-close").click();

  await bot.getByTestId("bot-settings").click();
  await expect(ann.id("bot-subscriptions")).toHaveValue("app_mention");
  await ann.id("bot-subscriptions").fill("");
  const reloaded = ann.page.waitForResponse("**/api/v1/bots");
  await ann.id("bot-save").click();
  const { bots } = await (await reloaded).json();
  assert.equal(bots.find(({ name }) => name === "Deploy").subscriptions, undefined);
});
