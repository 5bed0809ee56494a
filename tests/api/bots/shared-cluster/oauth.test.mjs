// Installing a bot by OAuth: the consent routes and `oauth.v2.access`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret } from "../../../support/credentials.mjs";
import { eventually } from "../../../support/waiting.mjs";
import { botEntry, deactivate, newBot, newPerson, newRoom, permit, setUrls } from "../src/bots.mjs";
import { allow } from "../src/oauth.mjs";
import { SlackClient } from "../src/slack-client.mjs";
import { team } from "./team.mjs";

const { owner, cluster } = team;
const CALLBACK = "https://bot.example.org/callback";

async function installableBot() {
  const bot = await newBot(team);
  const { client_id, client_secret } = await setUrls(team, bot, { redirects: [CALLBACK] });
  const code = async (fields, admin = owner) =>
    (await allow(admin, { client_id, ...fields })).searchParams.get("code");
  return { bot, client_id, client_secret, code };
}

async function exchange(fields, headers) {
  const body = new URLSearchParams(fields);
  return (await fetch(`${cluster.url}/slack/api/oauth.v2.access`, { method: "POST", headers, body })).json();
}

const clientWith = ({ access_token }) => new SlackClient(cluster.url, access_token);
const describe = (client, parameters) =>
  client.send("GET", `/oauth/consent?${new URLSearchParams(parameters)}`);
const grant = (client, parameters) =>
  client.send("POST", "/oauth/consent", { cid: undefined, ...parameters });

test("consent adds permissions, and its code gives one token that replaces the last installation's", async () => {
  const { bot, client_id, client_secret, code } = await installableBot();
  await permit(team, bot, ["notify_everyone"]);
  const parameters = { client_id, scope: "chat:write,users:read calls:read", state: "a&b ä" };
  assert.deepEqual((await describe(owner, parameters)).body, {
    bot: bot.id,
    name: bot.name,
    redirect_uri: CALLBACK,
    permissions: ["people", "notify_everyone"],
    unsupported_scopes: ["calls:read"],
    cancel_url: `${CALLBACK}?error=access_denied&state=a%26b+%C3%A4`,
  });
  assert.deepEqual((await botEntry(team, bot)).permissions, ["notify_everyone"]);

  const { searchParams } = await allow(owner, parameters);
  assert.equal(searchParams.get("state"), parameters.state);
  assert.deepEqual((await botEntry(team, bot)).permissions, ["people", "notify_everyone"]);
  assert.equal((await team.lastAudit("bot_authorized")).user.name, bot.name);

  const fields = { client_id, client_secret, code: searchParams.get("code") };
  const answers = await Promise.all([exchange(fields), exchange(fields)]);
  assert.deepEqual(answers.map(({ error }) => error).sort(), ["invalid_code", undefined]);
  const first = answers.find(({ ok }) => ok);
  assert.match(first.access_token, /^xoxb-[a-z0-9]{43}$/i);
  const identity = await clientWith(first).ok("auth.test");
  assert.deepEqual(first, {
    ok: true,
    access_token: first.access_token,
    token_type: "bot",
    scope: "chat:write,users:read",
    bot_user_id: bot.user,
    app_id: bot.user.replace("U", "A"),
    team: { id: identity.team_id, name: identity.team },
    enterprise: null,
    is_enterprise_install: false,
    authed_user: { id: owner.user },
  });
  assert.equal(identity.bot_id, bot.botId);

  const authorization = `Basic ${btoa(`${client_id}:${client_secret}`)}`;
  const second = await exchange({ code: await code(), grant_type: "authorization_code" }, { authorization });
  await clientWith(second).ok("auth.test");
  await eventually(() => clientWith(first).fails("invalid_auth", "auth.test"));
  await bot.ok("auth.test");
  await deactivate(team, bot);
  await eventually(() => clientWith(second).fails("invalid_auth", "auth.test"));
});

test("a rejected exchange names its cause and does not use up the code", async () => {
  const { client_id, client_secret, code } = await installableBot();
  const other = await installableBot();
  const redirect_uri = `${CALLBACK}/team`;
  const valid = { client_id, client_secret, redirect_uri, code: await code({ redirect_uri }) };
  for (const [error, change] of [
    ["invalid_client_id", { client_id: "" }],
    ["invalid_client_id", { client_id: `9${client_id}9` }],
    ["bad_client_secret", { client_secret: "" }],
    ["bad_client_secret", { client_secret: other.client_secret }],
    ["invalid_code", { code: "" }],
    ["invalid_code", { code: await other.code() }],
    ["bad_redirect_uri", { redirect_uri: "" }],
    ["bad_redirect_uri", { redirect_uri: `${CALLBACK}/other` }],
    ["invalid_grant_type", { grant_type: "refresh_token" }],
  ]) {
    assert.equal((await exchange({ ...valid, ...change })).error, error, JSON.stringify(change));
  }
  assert.equal(
    (await exchange({ code: valid.code }, { authorization: "Basic !" })).error,
    "invalid_client_id",
  );
  await new SlackClient(cluster.url, valid.code).fails("invalid_auth", "auth.test");
  assert.equal((await exchange(valid)).ok, true);
});

test("only an admin gets a code, and only for a known client and a registered URL", async () => {
  const { client_id } = await installableBot();
  const member = await newPerson(team);
  for (const send of [describe, grant]) {
    assert.equal((await send(member, { client_id })).status, 403);
    assert.equal((await send(owner, { client_id: "unknown" })).status, 404);
    for (const redirect_uri of ["https://other.example.org/callback", `${CALLBACK}s`, "no URL"])
      assert.equal((await send(owner, { client_id, redirect_uri })).status, 400, redirect_uri);
  }
});

test("a code gives no token once its admin is demoted", async () => {
  const { bot, code } = await installableBot();
  const admin = await team.signUp(undefined, { role: "admin" });
  await admin.ok("POST", `/bots/${bot.id}/token`, { secret: newSecret() });
  const { client_id, client_secret } = await setUrls(team, bot, { redirects: [CALLBACK] });
  const earlier = await code({ client_id }, admin);
  await team.changeAccount(admin, { role: "member" });
  assert.equal((await exchange({ client_id, client_secret, code: earlier })).error, "invalid_client_id");
});

test("an admin gets no token for a bot that someone else holds", async () => {
  const { bot, client_id, client_secret, code } = await installableBot();
  const admin = await team.signUp(undefined, { role: "admin" });
  assert.equal((await grant(admin, { client_id })).status, 403);
  await newRoom(team, [bot], { private: true });
  assert.equal((await grant(admin, { client_id })).status, 403);
  assert.equal((await exchange({ client_id, client_secret, code: await code() })).ok, true);
});
