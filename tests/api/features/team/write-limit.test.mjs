// Every write counts for its account's rate limit, whichever API it comes through.
//
// The write limit is the tightest one here, so the headers of a response describe it if the request has counted.
// It refills by one write per second, so each write moves `X-RateLimit-Reset` by a second.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { gatewayEnv } from "../../../support/cluster.mjs";
import { newSecret, PASSWORD } from "../../../support/credentials.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { outgoingSettings, Team } from "../../../support/team.mjs";
import { until, upTo } from "../../../support/waiting.mjs";
import { configure } from "../../bots/src/bots.mjs";
import { SlackSocket } from "../../bots/src/slack-socket.mjs";
import { slackId } from "../../leaks/arguments.mjs";
import { listOperations } from "../../leaks/surface.mjs";

/** @typedef {import("../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../support/client.mjs").Reply} Reply */

const BURST = 200;
const GENERAL = { id: 1 };

/** The routes that do not count for every request. A new entry needs a reason, and a row in docs/protocol.md. */
const EXCEPTIONS = {
  "the caller is not signed in, so the limits per IP address and on password attempts apply": [
    "POST /check-invitation",
    "POST /providers/{id}/backchannel-logout",
    "POST /sign-in",
    "POST /sign-in/check-link",
    "POST /sign-in/forgot",
    "POST /sign-in/passkey",
    "POST /sign-in/passkey-challenge",
    "POST /sign-in/password",
    "POST /sign-in/providers/{id}",
    "POST /sign-in/second-factor",
    "POST /sign-up",
  ],
  "a secret in the URL names the account, and the request counts if that secret is valid": [
    "POST /hooks/commands/{token}",
    "POST /hooks/{secret}",
    "POST /hooks/{secret}/",
    "POST /hooks/{secret}/{dialect}",
    "POST /mail/{link}",
    "POST /slack/response/{token}",
  ],
  "an upload counts when it starts": [
    "PATCH /uploads/{id}",
    "POST /slack/upload/{token}",
    "POST /uploads/{id}",
  ],
  "its methods count, as they do with one slash": ["POST /slack/api//{method}"],
  "signing out must work at the limit": ["POST /sign-out"],
};

const team = await Team.start({
  env: ({ url }) => ({
    ...outgoingSettings(url),
    ...gatewayEnv({ sends_burst: BURST, sends_per_second: 1, requests_per_second_address: 100_000 }),
  }),
});
const { owner } = team;

/** @type {(reply: Reply) => boolean} */
const isCounted = ({ headers }) => headers["x-ratelimit-limit"] === String(BURST);

/** A write that counts, and is then rejected for its empty body. @type {(client: Client) => Promise<Reply>} */
const emptyWrite = (client) => client.send("POST", "/reminders", {});

/** @type {(client: Client) => Promise<unknown>} */
const useUpLimit = (client) =>
  until("the write limit", async () => {
    const replies = await Promise.all(upTo(BURST / 4).map(() => emptyWrite(client)));
    return replies.some(({ status }) => status === 429);
  });

/** @type {(client: Client, writes: number, action: () => Promise<unknown>) => Promise<void>} */
async function assertCosts(client, writes, action) {
  // A full bucket would not show the difference.
  await Promise.all(upTo(60).map(() => emptyWrite(client)));
  const fullAt = async () => Number((await emptyWrite(client)).headers["x-ratelimit-reset"]);
  const before = await fullAt();
  await action();
  const cost = (await fullAt()) - before - 1;
  // The header is rounded to seconds.
  assert.ok(Math.abs(cost - writes) <= 1, `${cost} writes have counted, instead of ${writes}`);
}

/** Calls an operation without valid arguments. @type {(client: Client, operation: any) => Promise<Reply>} */
function call(client, { name, prefix }) {
  const [method, target] = name.split(" ");
  if (method === "slack") return client.http("POST", `/slack/api/${target}`, {});
  if (method === "mcp") return client.mcp("tools/call", { name: target, arguments: {} });
  const id = target.includes("/sessions/") ? "0".repeat(64) : "999999";
  const headers = { "tus-resumable": "1.0.0" };
  return client.http(method, prefix + target.replace(/\{.+?\}/g, id), {}, { headers });
}

test("counts every route, Slack method and MCP tool that writes, and none that reads", async () => {
  const bot = await team.withToken(await owner.newBot("Walker"));
  const admin = await team.signUp("Admin", { role: "admin" });
  const operations = (await listOperations(bot)).filter(
    ({ name }) => !/^(frame|GET|HEAD|OPTIONS) /.test(name),
  );
  const uncounted = [];
  const last = ({ name }) => Number(name === "POST /sign-out");
  for (const operation of operations.sort((one, other) => last(one) - last(other))) {
    const reply = await call(/^(slack|mcp) /.test(operation.name) ? bot : admin, operation);
    assert.notEqual(reply.status, 429, `raise BURST for ${operation.name}`);
    if (operation.reads) assert.ok(!isCounted(reply), `${operation.name} only reads`);
    else if (!isCounted(reply)) uncounted.push(operation.name);
  }
  assert.deepEqual(uncounted.sort(), Object.values(EXCEPTIONS).flat().sort());
  assert.ok(!isCounted(await owner.send("GET", "/rooms")));
});

test("counts marking many rooms as read as one write", async () => {
  const ann = await team.signUp();
  const mark = (count) =>
    ann.http("POST", "/api/v1/unread/read", {
      rooms: Object.fromEntries(upTo(count).map((n) => [n + 1, 1])),
    });
  await assertCosts(ann, 1, async () => assert.equal((await mark(1_000)).status, 204));
  for (const count of [0, 1_001]) assert.equal((await mark(count)).status, 400);
});

test("counts each write once, against one limit for all APIs", async () => {
  const ann = await (await team.signUp()).stayConnected();
  const script = await team.withToken(await ann.newToken("write"));
  const { seq } = await ann.post(GENERAL, "first");
  const writes = [
    () => ann.request({ t: "send", room: GENERAL.id, body: "frame" }),
    () => ann.request({ t: "read", room: GENERAL.id, seq }),
    () => ann.ok("PUT", "/me/language", { language: "de" }),
    () => ann.upload("large.bin", Buffer.alloc(1_100_000)),
    () => script.slack("chat.postMessage", { channel: "general", text: "Slack" }),
    () => script.mcp("tools/call", { name: "send", arguments: { room: "#general", body: "MCP" } }),
  ];
  await assertCosts(ann, 4 * writes.length, async () => {
    for (const write of writes) for (const _ of upTo(4)) await write();
  });
});

test("counts the small parts of an upload", async () => {
  const ann = await team.signUp();
  const tus = { "tus-resumable": "1.0.0", "content-type": "application/offset+octet-stream" };
  const created = await ann.http("POST", "/api/v1/uploads", undefined, {
    headers: { ...tus, "upload-length": 100 },
  });
  await assertCosts(ann, 5, async () => {
    for (const number of upTo(5)) {
      const headers = { ...tus, "upload-offset": number - 1 };
      const sent = await ann.http("PATCH", `/api/v1/${created.headers.location}`, Buffer.from("x"), {
        headers,
      });
      assert.equal(sent.status, 204);
    }
  });
});

test("counts an incoming webhook, and a bot's responses to a slash command", async (t) => {
  const secret = newSecret();
  await owner.ok("POST", "/hooks", { name: "Alerts", room: GENERAL.id, secret });
  const visitor = team.visitor();
  assert.ok(isCounted(await visitor.http("POST", `/hooks/${secret}`, { text: "alert" })));

  const bot = await team.withToken(await owner.newBot("Echo"));
  await owner.request({ t: "invite", room: GENERAL.id, user: bot.id });
  await configure(team, bot, { commands: ["echo"] });
  const socket = await SlackSocket.open(t, (await bot.slack("apps.connections.open")).url);
  const ann = await team.signUp();
  let command;
  // The command costs one write, which covers the first of the five messages of the long response.
  await assertCosts(ann, 5, async () => {
    const running = ann.ok("POST", `/rooms/${GENERAL.id}/commands`, { text: "/echo" });
    command = await socket.envelope("slash_commands");
    socket.acknowledge(command, { response_type: "in_channel", text: "word ".repeat(14_000) });
    assert.equal((await running).failure ?? null, null);
  });
  const { pathname } = new URL(command.payload.response_url);
  assert.ok(isCounted(await visitor.http("POST", pathname, { text: "later" })));
});

test("finishes a request with several commands at the limit", async () => {
  const ann = await team.signUp();
  const script = await team.withToken(await ann.newToken("write"));
  const room = await ann.create("long");
  await useUpLimit(ann);
  const post = { channel: slackId("C", room.id), text: "word ".repeat(14_000) };
  assert.equal((await script.slack("chat.postMessage", post)).ok, true);
  assert.equal((await ann.messages(room)).length, 5);
});

test("lets an account at its limit sign in, revoke a token and sign out, but not write", async () => {
  const ann = await team.signUp();
  const script = await team.withToken(await ann.newToken("write"));
  await useUpLimit(script);
  const remind = () => ann.send("POST", "/reminders", { at_ms: 1, text: "tea" });
  const replies = await Promise.all(upTo(20).map(remind));
  assert.ok(replies.some(({ code }) => code === "rate_limited"));

  const device = team.visitor();
  assert.equal(await device.signIn(ann.name, PASSWORD), "signed_in");
  const { sessions } = await device.ok("GET", "/me/sessions");
  for (const { id, current } of sessions) if (!current) await device.ok("DELETE", `/me/sessions/${id}`);
  assert.equal(await script.me(), undefined);
  await device.ok("POST", "/sign-out", {});
});

test("counts an import as one write", async () => {
  const source = new SlackExport("workspace");
  const host = source.user("host");
  for (const number of upTo(10)) {
    const files = [source.upload(`plan${number}.txt`, Buffer.from("plan"))];
    source.post(source.channel(`imported${number}`, [host]), host, "first", { files });
  }
  const file = team.path();
  await source.writeZip(file);
  const archive = await readFile(file);
  await assertCosts(owner, 1, () => owner.bytes("/import?format=slack", { method: "POST", body: archive }));
  assert.ok((await owner.rooms()).some(({ name }) => name === "imported10"));
});
