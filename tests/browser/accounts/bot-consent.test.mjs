// The OAuth consent page, behind a proxy that serves the web app below a path.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { api } from "../src/http.mjs";
import { activate } from "../src/keys.mjs";
import { PASSWORD } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

const team = await setUpTeam();
const provider = await OpenIdProvider.start({ accounts: { ann: { name: "ann" } } });
provider.allow(team.url);
const app = createServer((_, response) => response.end("Back at the bot")).listen(0, "127.0.0.1");
await once(app, "listening");
const callback = `http://127.0.0.1:${app.address().port}/callback`;
let secrets;

before(async () => {
  await team.signUpOwner();
  await api(team.owner, "POST", "/providers", { provider: provider.settings() });
  await api(team.owner, "POST", "/bots", { name: "Standup", secret: "s".repeat(43) });
  const [bot] = (await api(team.owner, "GET", "/bots")).bots;
  secrets = await api(team.owner, "PUT", `/bots/${bot.id}/urls`, { cid: undefined, redirects: [callback] });
});
after(() => {
  provider.stop();
  app.close();
  app.closeAllConnections();
});

function link(parameters) {
  const query = new URLSearchParams({ client_id: secrets.client_id, state: "a&b", ...parameters });
  return `${team.url}slack/oauth/v2/authorize?${query}`;
}

test("an admin signs in, sees what the bot may do, and allows it by keyboard", async (t) => {
  const scope = "chat:write,channels:join,users:read.email,calls:read";
  const olga = await team.visit(t, { address: link({ scope, user_scope: "search:read" }) });
  await olga.showForm("sign-in");
  await olga.id("sign-in-name").fill("olga");
  await olga.id("sign-in-password").fill(PASSWORD);
  await olga.id("sign-in-password").press("Enter");
  await expect(olga.page.getByRole("dialog", { name: "Install Standup?" })).toBeVisible();
  await expect(olga.id("consent-permissions").locator("strong")).toHaveText([
    "Read and post in its own rooms",
    "List and join public rooms",
    "Read email addresses",
  ]);
  await expect(olga.id("consent-unsupported").locator("code")).toHaveText("calls:read");
  await expect(olga.id("consent-user-token")).toBeVisible();
  await expect(olga.id("consent-redirect")).toContainText(callback);
  await checkScreen(olga.page, "bot-consent");

  await activate(olga, "Allow");
  await olga.page.waitForURL(`${callback}?*`);
  const { code, state } = Object.fromEntries(new URL(olga.page.url()).searchParams);
  assert.equal(state, "a&b");
  const body = new URLSearchParams({
    client_id: secrets.client_id,
    client_secret: secrets.client_secret,
    code,
  });
  const response = await fetch(`${team.url}slack/api/oauth.v2.access`, { method: "POST", body });
  assert.match((await response.json()).access_token, /^xoxb-/);

  await olga.page.goto(team.url);
  await olga.id("composer").waitFor();
  await expect(olga.page.getByRole("dialog")).toBeHidden();
});

test("cancelling tells the bot, and a wrong link redirects nowhere", async () => {
  const { page } = team.owner;
  await page.goto(link({ scope: "channels:manage" }));
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.waitForURL(`${callback}?error=access_denied&state=a%26b`);

  for (const [parameters, text] of [
    [{ redirect_uri: `${callback}s` }, "isn't one of the bot's redirect URLs"],
    [{ client_id: "unknown" }, "No bot has this client ID"],
  ]) {
    await page.goto(link(parameters));
    await expect(page.getByRole("dialog")).toContainText(text);
    await expect(page.getByRole("dialog").getByRole("button")).toHaveCount(1);
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toBeHidden();
    assert.ok(page.url().startsWith(team.url));
  }
  const [bot] = (await api(team.owner, "GET", "/bots")).bots;
  assert.ok(!bot.permissions?.includes("manage_rooms"));
});

test("the request survives single sign-on, and a member is told to ask an admin", async (t) => {
  const ann = await team.visit(t, { address: link() });
  await ann.id("sign-in-provider").click();
  await provider.signIn(ann.page, "ann");
  await expect(ann.id("consent-ask-admin")).toContainText("Ask an admin");
});
