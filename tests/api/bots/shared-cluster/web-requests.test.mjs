// What all methods of the Web API share: the forms of a request and of its token, and unknown methods.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { eventually, upTo } from "../../../support/waiting.mjs";
import { section } from "../src/blocks.mjs";
import {
  botEntry,
  botInRoom,
  configure,
  deactivate,
  newBot,
  newPerson,
  newRoom,
  personalClient,
} from "../src/bots.mjs";
import { say } from "../src/conversation.mjs";
import { slackId } from "../src/ids.mjs";
import { SlackClient } from "../src/slack-client.mjs";
import { assertHas, column } from "../src/values.mjs";
import { team } from "./team.mjs";

const FORM = "application/x-www-form-urlencoded";
const JSON_TYPE = "application/json";

const { owner, cluster } = team;

/** The answer to a request with exactly these headers, and the bot's token unless they have `authorization`. */
async function call(bot, method, { verb = "POST", body, ...headers }) {
  const all = Object.entries({ authorization: `Bearer ${bot.token}`, ...headers }).filter(
    ([, value]) => value,
  );
  const response = await fetch(bot.api + method, { method: verb, headers: all, body });
  assert.equal(response.status, 200, method);
  assert.match(response.headers.get("content-type"), /^application\/json/);
  return response.json();
}

/** The rows of the manual's table, which is generated from the gateway's. */
async function methods() {
  const table = await readFile(
    new URL("../../../../docs/integrate/slack-methods.md", import.meta.url),
    "utf8",
  );
  const rows = [...table.matchAll(/^\| `(\w+\.\S+)` \| (.+?) \|/gm)].map(([, name, token]) => ({
    name,
    token,
  }));
  assert.ok(rows.length >= 34, `the table has ${rows.length} methods`);
  return rows;
}

test("a call means the same in the query, in a form of either kind and in JSON", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const root = await say(owner, room, "root");
  const text = 'Größe 🚢 1+1=2; 100% "sure" &amp; a\\b';
  const blocks = [{ ...section(text), block_id: "b" }];
  const fields = { channel, text, blocks, thread_ts: root.ts, reply_broadcast: true, team_id: "T00000001" };
  const flat = (reply_broadcast) => ({ ...fields, blocks: JSON.stringify(blocks), reply_broadcast });
  const form = (flag) => String(new URLSearchParams(flat(flag)));
  const parts = new FormData();
  for (const entry of Object.entries(flat("true"))) parts.append(...entry);
  const json = JSON.stringify(fields);
  const asciiJson = json.replace(/[^ -~]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`);

  const requests = {
    "query by GET": [`?${form("true")}`, { verb: "GET" }],
    "query by POST": [`?${form("1")}`, {}],
    "query with an empty JSON body": [`?${form("1")}`, { "content-type": JSON_TYPE, body: "" }],
    "form of JavaScript": ["", { "content-type": FORM, body: form("true") }],
    "form of Python": ["", { "content-type": FORM, body: form("1") }],
    "form without a type": ["", { body: Buffer.from(form("True")) }],
    multipart: ["", { body: parts }],
    "JSON of Python": ["", { "content-type": `${JSON_TYPE};charset=utf-8`, body: asciiJson }],
    "JSON with blocks as text": ["", { "content-type": JSON_TYPE, body: JSON.stringify(flat(1)) }],
    "JSON of curl -d": ["", { "content-type": FORM, body: json }],
    "query and JSON": [
      `?channel=${channel}&text=overridden`,
      {
        "content-type": JSON_TYPE,
        body: JSON.stringify({ ...fields, channel: undefined, attachments: null }),
      },
    ],
  };
  for (const [name, [query, request]] of Object.entries(requests)) {
    const answer = await call(bot, `chat.postMessage${query}`, request);
    assert.equal(answer.ok, true, `${name}: ${JSON.stringify(answer)}`);
    assertHas(answer.message, { text, blocks, thread_ts: root.ts, subtype: "thread_broadcast" }, name);
  }
  const bodies = column((await owner.messages(room)).slice(1), "body");
  assert.deepEqual(
    bodies,
    Object.keys(requests).map(() => text.replace("&amp;", "&")),
  );

  for (const flag of ["0", "false", ""]) {
    const { message } = await call(bot, "chat.postMessage", { "content-type": FORM, body: form(flag) });
    assert.equal(message.subtype, undefined, flag);
  }
});

test("a call needs no body, and a broken one is named", async () => {
  const { bot, room, channel } = await botInRoom(team);
  for (const request of [
    { verb: "GET" },
    {},
    { "content-type": FORM },
    { "content-type": JSON_TYPE, body: "null" },
  ]) {
    assert.equal((await call(bot, "auth.test", request)).user_id, bot.user);
  }
  assert.equal((await call(bot, "/auth.test", {})).user_id, bot.user, "after a double slash");

  for (const [error, type, body] of [
    ["invalid_json", JSON_TYPE, '{"text":'],
    ["invalid_json", JSON_TYPE, `{"text":${"[".repeat(100_000)}`],
    ["json_not_object", JSON_TYPE, "[]"],
    ["invalid_form_data", "multipart/form-data; boundary=b", "--b\r\ncut"],
    ["no_text", FORM, Buffer.from([0xff, 0, 0x25, 0x3d, 0xfe])],
    ["no_text", JSON_TYPE, JSON.stringify({ channel, text: { nested: [] } })],
    ["msg_too_long", JSON_TYPE, JSON.stringify({ channel, text: "a".repeat(1 << 20) })],
  ]) {
    const answer = await call(bot, "chat.postMessage", { "content-type": type, body });
    assertHas(answer, { ok: false, error }, String(body).slice(0, 60));
  }
  assert.deepEqual(await owner.messages(room), []);
});

test("a token counts in the header or as a field, bare or as Slack's begin", async () => {
  const bot = await newBot(team);
  const authorization = "";
  for (const token of ["", "xoxb-", "xapp-", "xoxp-"].map((start) => start + bot.token)) {
    for (const [query, request] of [
      ["", { authorization: `Bearer ${token}` }],
      ["", { authorization: `bearer ${token}`, body: new URLSearchParams({ token }) }],
      ["", { authorization, body: new URLSearchParams({ token }) }],
      ["", { authorization, "content-type": JSON_TYPE, body: JSON.stringify({ token }) }],
      [`?${new URLSearchParams({ token })}`, { authorization, verb: "GET" }],
    ]) {
      assert.equal((await call(bot, `auth.test${query}`, request)).user_id, bot.user);
    }
    const me = await fetch(`${cluster.url}/api/v1/me`, { headers: { authorization: `Bearer ${token}` } });
    assert.equal((await me.json()).user.id, bot.id);
  }
});

test("only api.test works without a valid token, and a cookie is none", async () => {
  const bot = await newBot(team);
  const wrong = `${bot.token.startsWith("A") ? "B" : "A"}${bot.token.slice(1)}`;
  const anonymous = { authorization: "", cookie: owner.cookie };
  assert.deepEqual(await call(bot, "api.test", anonymous), { ok: true });
  for (const { name } of await methods()) {
    assertHas(await call(bot, name, anonymous), { ok: false, error: "not_authed" }, name);
    await new SlackClient(cluster.url, wrong).fails("invalid_auth", name);
  }
  for (const token of ["xoxb-", "xoxb-1-2-abc", `${bot.token}x`]) {
    await new SlackClient(cluster.url, token).fails("invalid_auth", "auth.test");
  }
});

test("a token with the scope read reads, and can call no method that writes", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const { ts } = await say(owner, room, "look, but do not touch");
  const group = await owner.ok("POST", "/groups", { name: team.newName("readers") });
  const lookups = { channel_id: channel, bot: bot.botId, query: "look", usergroup: slackId("S", group.id) };
  const reader = await personalClient(team, owner, "read");
  const before = await owner.events(room);
  const fields = { channel, ts, timestamp: ts, message_ts: ts, text: "hi", name: "eyes", user: owner.user };
  for (const { name, token } of await methods()) {
    if (token !== "any") await reader.fails("missing_scope", name, fields);
    else if (!/^(files|users\.lookup)/.test(name)) await reader.ok(name, { ...fields, ...lookups });
  }
  assert.deepEqual(await owner.events(room), before);

  const scopes = async (client) => (await client.fetch("auth.test")).headers.get("x-oauth-scopes").split(",");
  const known = async (client) =>
    (await scopes(client)).filter((scope) => ["channels:history", "chat:write"].includes(scope));
  assert.deepEqual(await known(reader), ["channels:history"]);
  assert.deepEqual(await known(bot), ["channels:history", "chat:write"]);
});

test("a personal token acts as its user, and cannot pose as a bot", async () => {
  const person = await newPerson(team);
  const room = await newRoom(team, [person]);
  const client = await personalClient(team, person, "write");
  assertHas(await client.ok("auth.test"), { user_id: person.user, bot_id: undefined });
  const { message } = await client.post(room, "fallback", { blocks: [section("*shown*")] });
  assertHas(message, { user: person.user, bot_id: undefined, blocks: undefined });
  await client.post(room, "from the boss", { username: "The Boss" });
  const [first, second] = await owner.messages(room);
  assertHas(first, { author: { id: person.id, name: person.name }, body: "**shown**", blocks: undefined });
  assertHas(second, { body: "from the boss", shown_name: undefined });

  const forBots = (await methods()).filter(({ token }) => token === "bot token");
  assert.ok(column(forBots, "name").includes("apps.connections.open"));
  for (const { name } of forBots)
    await client.fails("not_allowed_token_type", name, { channel: room.channel });
});

test("a revoked token and a deactivated bot end at every gateway", async () => {
  const [person, bot] = [await newPerson(team), await newBot(team)];
  const clients = [await personalClient(team, person, "write"), bot].flatMap((one) =>
    cluster.urls.map((url) => one.at(url)),
  );
  for (const client of clients) await client.ok("auth.test");
  const { sessions } = await person.ok("GET", "/me/sessions");
  await person.ok("DELETE", `/me/sessions/${sessions.find(({ device }) => device === "write").id}`);
  await deactivate(team, bot);
  for (const client of clients) await eventually(() => client.fails("invalid_auth", "auth.test"));
});

test("an unknown method is named to the admin, who sees the last 20 and can clear them", async () => {
  const [bot, other] = [await newBot(team), await newBot(team)];
  for (const method of [
    "workflows.stepCompleted",
    "stars.add",
    "workflows.stepCompleted",
    "%3Cb%3E",
    "a".repeat(500),
  ]) {
    await bot.fails("unknown_method", method);
  }
  assert.deepEqual((await botEntry(team, bot)).unknown_methods.sort(), [
    "stars.add",
    "workflows.stepCompleted",
  ]);
  assert.equal((await botEntry(team, other)).unknown_methods, undefined);
  await configure(team, bot, { clear_reports: true });
  assert.equal((await botEntry(team, bot)).unknown_methods, undefined);

  const names = upTo(25).map((number) => `views.v${number}`);
  for (const name of names) await other.fails("unknown_method", name);
  assert.deepEqual(new Set((await botEntry(team, other)).unknown_methods), new Set(names.slice(5)));
});
