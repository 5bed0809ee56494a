// Runs the manual's curl examples and its everyday commands on one cluster, in the order of this file.
// The example programs in docs/integrate, the proxy configurations and the runbooks have tests of their own.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import path from "node:path";
import { json } from "node:stream/consumers";
import { test } from "node:test";

import { GENERAL } from "../../support/client.mjs";
import { CHATTERBOX } from "../../support/cluster.mjs";
import { newSecret } from "../../support/credentials.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { testWith } from "../../support/not-run.mjs";
import { outgoingSettings, Team } from "../../support/team.mjs";
import { BLOCKS, example, Reader } from "./src/manual.mjs";

const team = await Team.start({ owner: null, env: (cluster) => outgoingSettings(cluster.url) });
const reader = new Reader(team.cluster, team.path("home"));
await mkdir(reader.folder);
const inFolder = (name) => path.join(reader.folder, name);
const run = (page, text, options) => reader.run(example(page, text), options);
const runJson = async (...args) => JSON.parse(await run(...args));

/** The quick start creates the owner, whose session the other examples use. */
const TOKEN = await run("protocol.md", "/sign-up", { print: "TOKEN" });
const ada = await team.withToken(TOKEN);
const env = { TOKEN };
const lastMessage = async () => (await ada.messages("general")).at(-1);

async function newBot(name) {
  const token = await ada.newBot(name);
  return { token, id: (await ada.ok("GET", "/bots")).bots.find((bot) => bot.name === name).id };
}

/** Answers the gateway's verification of a bot's request URL. */
const botServer = createServer(async (request, response) => response.end((await json(request)).challenge));
await once(botServer.listen(0, "127.0.0.1"), "listening");
team.onStop(() => botServer.close().closeAllConnections());
const botUrl = `http://127.0.0.1:${botServer.address().port}`;
const SLACK_API_URL = `${team.cluster.url}/slack/api/`;

test("the quick start sends messages over the WebSocket and over HTTP", async (t) => {
  const socket = ada.openSocket({ query: "" });
  t.after(() => socket.close());
  await socket.find((frame) => frame.t === "hello");
  socket.send(JSON.parse(/echo '(.*)'/.exec(example("protocol.md", "websocat").code)[1]));
  await socket.find((frame) => frame.t === "live");
  const ack = await socket.ask(JSON.parse(example("protocol.md", '"t":"send"').code));
  assert.deepEqual([ack.t, ack.seq, ack.msg_no], ["ack", 3, 1]);
  assert.match(
    await run("protocol.md", "/rooms/1/messages", { env }),
    /"body":"Hello".*"body":"Hello again"/,
  );
});

test("signs in, uploads a file and checks the gateway's health", async () => {
  assert.match(await run("protocol.md", "/sign-in "), /chatterbox_session=/);
  await writeFile(inFolder("plan.pdf"), "the plan");
  const { file } = await runJson("protocol.md", "plan.pdf", { env });
  assert.equal(String(await ada.bytes(`/files/${file.id}`)), "the plan");
  const replace = { "http://GATEWAY:1050": team.cluster.url };
  assert.match(await run("runbooks/cannot-connect.md", "/health/ready", { replace }), /^HTTP\S+ 200/);
});

test("an admin creates a group and downloads the audit log", async () => {
  for (let id = 2; id <= 5; id += 1) await team.signUp();
  const token = await ada.newToken("all");
  await run("admin/groups.md", "/groups", { env: { TOKEN: token } });
  assert.deepEqual((await ada.ok("GET", "/groups")).groups[0].members, [2, 5]);
  await run("admin/audit-log.md", "audit.csv", { env: { CHATTERBOX_TOKEN: token } });
  assert.match(await readFile(inFolder("audit.csv"), "utf8"), /token_created/);
});

test("a webhook, a Slack bot and the command line post messages", async () => {
  const SECRET = newSecret();
  await ada.ok("POST", "/hooks", { name: "Backups", room: GENERAL, secret: SECRET });
  await run("integrate/incoming-webhooks.md", "curl", { replace: { SECRET } });
  assert.equal((await lastMessage()).body, "Backup is **done**");

  const bot = await newBot("poster");
  await ada.ok("POST", `/rooms/${GENERAL}/members`, { user: bot.id });
  await run("integrate/slack-bots.md", "curl", { env: { SLACK_API_URL, SLACK_BOT_TOKEN: bot.token } });
  assert.equal((await lastMessage()).author.id, bot.id);

  await writeFile(inFolder("report.csv"), "a,b\n");
  const login = { CHATTERBOX_URL: team.cluster.url, CHATTERBOX_TOKEN: await ada.newToken("write") };
  await run("integrate/bots.md", "send --file", { env: login });
  assert.equal((await ada.messages("general")).at(-2).files[0].name, "report.csv");
});

test("an assistant searches with MCP", async () => {
  await ada.post({ id: GENERAL }, "The invoice is paid");
  assert.match(
    await run("integrate/mcp.md", "curl", { env: { TOKEN: await ada.newToken("read") } }),
    /is paid/,
  );
});

test("sets a bot's request URL, and installs it with OAuth", async () => {
  const { id } = await newBot("installed");
  const replace = { "/bots/7/": `/bots/${id}/`, "https://bot.example.org": botUrl };
  assert.ok((await runJson("integrate/slack-request-url.md", "curl", { env, replace })).signing_secret);

  const secrets = await ada.ok("PUT", `/bots/${id}/urls`, { cid: undefined, redirects: [botUrl] });
  const { url } = await runJson("integrate/slack-oauth.md", "/oauth/consent", {
    env: { ADMIN_TOKEN: TOKEN },
    replace: { CLIENT_ID: secrets.client_id },
  });
  const installation = await runJson("integrate/slack-oauth.md", "-d code=", {
    env: { SLACK_API_URL, SLACK_CLIENT_ID: secrets.client_id, SLACK_CLIENT_SECRET: secrets.client_secret },
    replace: { CODE: new URL(url).searchParams.get("code") },
  });
  assert.equal((await team.withToken(installation.access_token)).id, id);
});

const MANIFEST = example("integrate/slack-manifest.md", "curl");

testWith("jq", "checks a Slack app manifest", async () => {
  const { id } = await newBot("described");
  const manifest =
    "display_information: {name: Deployer}\nfeatures: {slash_commands: [{command: /deploy, description: Deploys}]}\n";
  await writeFile(inFolder("manifest.yml"), manifest);
  const replace = { "/bots/42/": `/bots/${id}/`, "https://bot.example.org": botUrl };
  assert.match(await reader.run(MANIFEST, { env, replace }), /"name":"deploy"/);
});

test("imports a Slack export, and exports the team", async () => {
  const slack = new SlackExport();
  const ann = slack.user("Ann");
  slack.post(slack.channel("berths", [ann]), ann, "High water at noon");
  await slack.writeZip(inFolder("export.zip"));
  await run("operate/import.md", "--dry-run");
  await run("protocol.md", "export.zip", { env });
  await run("operate/import.md", "--check");
  await run("operate/export.md", "berths.html");
  assert.match(await readFile(inFolder("berths.html"), "utf8"), /High water at noon/);
});

test("makes an encrypted backup, and checks it", async () => {
  const keygen = (option) =>
    execFileSync(CHATTERBOX, ["backup", "keygen", option, inFolder("key.txt")], { stdio: "pipe" });
  keygen("--output");
  const recipient = String(keygen("--confirm")).trim();
  await run("operate/backup.md", "--recipient", { replace: { "age1…": recipient } });
  const [NAME] = await readdir(inFolder("backups"));
  await run("operate/backup.md", "backup check", { replace: { NAME } });
});

test("no curl example of the manual is left out", () => {
  const left = BLOCKS.filter(
    (block) => /\bcurl /.test(block.code) && !reader.done.has(block) && block !== MANIFEST,
  );
  assert.deepEqual(left, []);
});
