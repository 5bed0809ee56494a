// A bot receives events, commands and interactions as signed HTTP requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../../support/credentials.mjs";
import { eventually, until } from "../../../support/waiting.mjs";
import { actions, button, plain } from "../src/blocks.mjs";
import {
  botEntry,
  configure,
  deactivate,
  newBot,
  newPerson,
  newRoom,
  setUrls,
  troublesOf,
} from "../src/bots.mjs";
import { runCommand, say, sees, seesEphemeral, sendClick } from "../src/conversation.mjs";
import { RequestUrl } from "../src/request-url.mjs";
import { respond } from "../src/slack-client.mjs";
import { filled, input, modal, SHORTCUTS } from "../src/views.mjs";
import { team } from "./team.mjs";

const { owner } = team;
const verify = ({ bot }) => owner.ok("POST", `/bots/${bot.id}/urls/verify`);
const never = new Promise(() => {});

/** Waits until the gateway has failed to verify the URL twice more, so it has had time to send an event. */
async function twoVerifications(app) {
  const before = app.verifications;
  await until("two verifications", () => app.verifications >= before + 2);
}

test("verifies the URL, and then sends signed events in order", async (t) => {
  const app = await RequestUrl.start(t, team);
  for (const text of ["one", "Größe & 🚀", "three"]) await say(owner, app.room, text);
  const { payload, rawHeaders, isSigned } = await app.event("three");
  assert.ok(rawHeaders.includes("X-Slack-Signature"), "many bots look it up by this spelling");
  assert.deepEqual(app.messages, [["one"], ["Größe &amp; :rocket:"], ["three"]]);
  assert.deepEqual([isSigned, payload.token, app.verifications], [true, app.secrets.verification_token, 1]);
  assert.deepEqual([payload.type, payload.event.channel], ["event_callback", app.channel]);
  assert.deepEqual((await botEntry(team, app.bot)).urls, app.urls);
});

test("retries an event that fails, and then goes on", async (t) => {
  const app = await RequestUrl.start(t, team);
  const replies = {
    slow: never,
    broken: { status: 500 },
    declined: { status: 500, headers: { "x-slack-no-retry": "1" } },
    unhandled: { status: 404, body: '{"error": "unhandled request"}' },
  };
  app.respond = ({ payload }) => replies[payload.event.text] ?? {};
  for (const text of [...Object.keys(replies), "last"]) await say(owner, app.room, text);
  await app.event("last");
  assert.deepEqual(app.messages, [
    ["slow"],
    ["slow", "1", "http_timeout"],
    ["broken"],
    ["broken", "1", "http_error"],
    ["declined"],
    ["unhandled"],
    ["last"],
  ]);
});

test("holds the events while a proxy responds for the bot, and reads them again", async (t) => {
  const app = await RequestUrl.start(t, team);
  const other = await newRoom(team, [app.bot]);
  await say(owner, app.room, "before");
  await app.event("before");
  app.outage = 404;
  await say(owner, app.room, "first");
  const { seq } = await say(owner, app.room, "deleted");
  await say(owner, other, "out of reach");
  await twoVerifications(app);
  await owner.request({ t: "delete", room: app.room.id, seq });
  await owner.ok("POST", `/rooms/${other.id}/members/${app.bot.id}/remove`, {});
  await eventually(async () => assert.deepEqual(await troublesOf(team, app.bot), ["unreachable"]));
  assert.match((await verify(app)).error, /responded with 404/);
  const { jobs } = await eventually(async () => {
    const answer = await owner.ok("GET", "/jobs");
    assert.match(answer.jobs.find(({ kind }) => kind === "bot").error, new RegExp(`${app.bot.name}.*404`));
    return answer;
  });
  assert.ok(!JSON.stringify(jobs).includes(app.base), "a URL can contain a secret");

  app.outage = undefined;
  await say(owner, app.room, "last");
  await app.event("last");
  assert.deepEqual(app.messages, [["before"], ["first"], ["first"], ["last"]], "many bots ignore retries");
});

test("keeps its secrets until an admin replaces them, and loses no event meanwhile", async (t) => {
  const app = await RequestUrl.start(t, team);
  assert.deepEqual(await setUrls(team, app.bot, app.urls), app.secrets);
  const renewed = await setUrls(team, app.bot, { ...app.urls, new_secrets: true });
  for (const name of ["signing_secret", "verification_token", "client_secret"]) {
    assert.match(renewed[name], /^[0-9a-f]{32}$/);
    assert.notEqual(renewed[name], app.secrets[name]);
  }
  assert.match((await verify(app)).error, /401.*signing secret/);
  await say(owner, app.room, "waiting");
  await twoVerifications(app);
  app.secrets = renewed;
  assert.ok((await app.event("waiting")).isSigned);
  assert.deepEqual(await verify(app), {});
});

test("shares its position with Socket Mode", async (t) => {
  const app = await RequestUrl.start(t, team);
  await app.bot.fails("restricted_action", "apps.connections.open");
  app.outage = 502;
  await say(owner, app.room, "missed by the URL");
  await owner.ok("DELETE", `/bots/${app.bot.id}/urls`);
  const socket = await app.bot.connect(t, { acknowledges: false });
  await socket.event({ text: "missed by the URL" });

  app.secrets = await setUrls(team, app.bot, app.urls);
  assert.equal((await socket.envelope("disconnect")).reason, "link_disabled");
  app.outage = undefined;
  await app.event("missed by the URL");
});

test("sends only the subscribed events, and none after deactivation", async (t) => {
  const [app, witness] = [await RequestUrl.start(t, team), await RequestUrl.start(t, team)];
  const room = await newRoom(team, [app.bot, witness.bot]);
  await configure(team, app.bot, { subscriptions: ["message.im", "app_mention"] });
  const direct = { id: (await owner.request({ t: "direct", people: [app.bot.id] })).room };
  await say(owner, room, "not for the bot");
  await say(owner, room, `@${app.bot.name}`);
  await say(owner, direct, "private");
  await app.event("private");
  const types = app.requests
    .filter(({ payload }) => payload.event.text)
    .map(({ payload }) => payload.event.type);
  assert.deepEqual(types, ["app_mention", "message"]);

  await deactivate(team, app.bot);
  await say(owner, room, `@${app.bot.name} too late`);
  await say(owner, room, "the end");
  await witness.event("the end");
  assert.equal(app.messages.length, 2);
});

test("sends each command to its URL, and shows the response or the failure", async (t) => {
  const app = await RequestUrl.start(t, team);
  const [shared, own] = [`a${app.bot.id}`, `b${app.bot.id}`];
  await configure(team, app.bot, { commands: [shared, own] });
  await setUrls(team, app.bot, { ...app.urls, command_urls: { [`/${own}`]: `${app.base}/own` } });
  const run = async (name, reply) => {
    app.respond = ({ payload }) => (payload.command ? reply : {});
    const { text, failure } = await runCommand(owner, app.room, `/${name} a&b=c`);
    return failure ?? text ?? "";
  };
  assert.equal(await run(shared, { body: "plain *text*" }), "plain **text**");
  assert.equal(await run(own, { body: { text: "JSON" } }), "JSON");
  assert.equal(await run(own, {}), "");
  assert.equal(await run(own, { status: 500 }), "refused");
  assert.equal(await run(own, { body: "x".repeat(1_000_000) }), "unreadable");
  assert.equal(await run(own, never), "timed_out");
  const commands = app.requests.filter(({ payload }) => payload.command);
  assert.deepEqual(
    commands.map(({ path }) => path),
    ["/commands", ...Array(5).fill("/own")],
  );
  const [{ payload, isSigned }] = commands;
  assert.deepEqual([isSigned, payload.text, payload.token], [true, "a&b=c", app.secrets.verification_token]);
  assert.deepEqual(
    await respond(payload.response_url, { text: "later", response_type: "in_channel" }),
    [200],
  );
  await sees(owner, app.room, ({ body }) => body === "later");

  await setUrls(team, app.bot, { events: app.urls.events });
  assert.equal(await run(own, {}), "unreachable");
});

test("lets the response to a click replace the message by default", async (t) => {
  const app = await RequestUrl.start(t, team);
  await app.bot.post(app.room, "Go?", { blocks: [actions(button("go"))] });
  const { seq, blocks } = await sees(owner, app.room, (message) => message.blocks);
  await sendClick(owner, app.room, { seq, id: blocks[0].elements[0].id });
  const url = app.requests.find(({ path }) => path === "/interactions").payload.response_url;
  await respond(url, { text: "private", response_type: "ephemeral" });
  await seesEphemeral(owner, app.room, "private");
  await respond(url, { text: "Gone" });
  assert.equal((await sees(owner, app.room, ({ body }) => body === "Gone")).seq, seq);
  await respond(url, { delete_original: true });
  assert.deepEqual(await respond(url, { text: "late" }), [200]);
});

test("runs a modal, and sends a retried submission once", async (t) => {
  const app = await RequestUrl.start(t, team);
  const tab = app.bot.id;
  await configure(team, app.bot, { shortcuts: SHORTCUTS, home: true });
  const select = { ...input("city", { type: "external_select", min_query_length: 0 }), optional: true };
  app.respond = async ({ payload: { type, trigger_id } }) => {
    if (type === "shortcut")
      await app.bot.ok("views.open", {
        trigger_id,
        view: modal("Form", { blocks: [input("summary"), select] }),
      });
    if (type === "block_suggestion") return { body: { options: [{ text: plain("Oslo"), value: "osl" }] } };
    return type === "view_submission"
      ? { body: { response_action: "errors", errors: { summary: "Too short" } } }
      : {};
  };
  await owner.ok("POST", `/apps/${app.bot.id}/home`);
  await owner.ok("POST", `/apps/${app.bot.id}/shortcuts`, { callback_id: "report", tab });
  const [view] = (await owner.ok("GET", `/views?tab=${tab}`)).views;
  const { options } = await owner.ok("POST", `/views/${view.id}/options`, {
    id: view.blocks[1].field.id,
    query: "O",
  });
  assert.equal(options[0].label, "Oslo");
  const body = { cid: newCid(), values: filled({ blocks: [view.blocks[0]] }, "typed") };
  for (const url of team.cluster.urls) {
    const { errors } = await Object.assign(owner.copy(), { url }).ok(
      "POST",
      `/views/${view.id}/submit`,
      body,
    );
    assert.deepEqual(Object.values(errors), ["Too short"]);
  }
  const calls = app.requests.map(({ path, payload }) => `${path} ${payload.event?.type ?? payload.type}`);
  assert.deepEqual(
    calls.filter((call) => !call.includes("member_joined")),
    [
      "/events app_home_opened",
      "/interactions shortcut",
      "/options block_suggestion",
      "/interactions view_submission",
    ],
  );
});

test("rejects URLs that the gateway may not request, and names the field", async () => {
  const bot = await newBot(team);
  for (const [field, urls] of [
    ["events", { events: "http://127.0.0.2/" }],
    ["options", { options: "https://127.0.0.2/" }],
    ["interactions", { interactions: "bot.example" }],
    ["command_urls.go", { command_urls: { go: "file:///tmp/bot" } }],
    ["redirects", { redirects: ["javascript:alert(1)"] }],
    ["server", { server: "chat" }],
  ]) {
    const { status, body } = await owner.send("PUT", `/bots/${bot.id}/urls`, urls);
    assert.equal(status, 400, field);
    assert.ok(JSON.stringify(body).includes(`"${field}: `), JSON.stringify(body));
  }
  assert.equal((await botEntry(team, bot)).urls, undefined);
});

test("lets no admin divert the private conversations of a bot", async (t) => {
  const { bot, urls } = await RequestUrl.start(t, team);
  const [admin, member] = [await newPerson(team), await newPerson(team)];
  await owner.ok("PATCH", `/people/${admin.id}`, { role: "admin" });
  await owner.request({ t: "direct", people: [bot.id] });
  for (const person of [admin, member]) {
    assert.equal((await person.send("PUT", `/bots/${bot.id}/urls`, urls)).status, 403);
  }
  await admin.ok("DELETE", `/bots/${bot.id}/urls`);
  const { entries } = await owner.ok("GET", `/audit?action=bot_urls_changed&person=${bot.id}`);
  assert.deepEqual(
    entries.map(({ detail }) => detail),
    [undefined, new URL(urls.events).host],
  );
});
