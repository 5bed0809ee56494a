// Apps on both SDKs install themselves by OAuth and then work in HTTP mode, while the leader and a gateway are killed.

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

import { eventually } from "../../support/waiting.mjs";
import { BoltProcess, SDKS, useHttp } from "./src/bolt-process.mjs";
import { botEntry, botInRoom, configure, setUrls, startTeam } from "./src/bots.mjs";
import { runCommand, say } from "./src/conversation.mjs";
import { allow } from "./src/oauth.mjs";
import { PYTHON } from "./src/python.mjs";

const team = await startTeam({ replicas: 3, gateways: 2 });
const { owner, cluster } = team;

/** Starts the app for a new bot, and returns the URL below which it listens. */
async function startApp(t, bot, extension) {
  const { port, secrets } = await useHttp(team, bot);
  const url = `http://127.0.0.1:${port}/slack/`;
  await setUrls(team, bot, { ...(await botEntry(team, bot)).urls, redirects: [`${url}oauth_redirect`] });
  // Without these two URLs an SDK would call Slack.
  assert.match(bot.api, /^http:\/\/localhost:\d+\/slack\/api\/$/);
  const env = {
    SLACK_API_URL: bot.api,
    AUTHORIZATION_URL: new URL("../oauth/v2/authorize", bot.api).href,
    SLACK_SIGNING_SECRET: secrets.signing_secret,
    SLACK_CLIENT_ID: secrets.client_id,
    SLACK_CLIENT_SECRET: secrets.client_secret,
    DATA_DIRECTORY: await mkdtemp(path.join(tmpdir(), "installable-")),
    PORT: port,
  };
  t.after(() => rm(env.DATA_DIRECTORY, { recursive: true }));
  const file = path.join(import.meta.dirname, `apps/installable.${extension}`);
  await BoltProcess.spawn(t, team, bot, extension === "py" ? PYTHON : process.execPath, [file], { env });
  return url;
}

/** Follows the button on the app's installation page. Returns the app's cookie and the parameters of the consent page. */
async function beginInstallation(url) {
  const page = await fetch(`${url}install`);
  const cookie = page.headers.getSetCookie()[0].split(";")[0];
  const link = /href="([^"]+authorize[^"]+)"/.exec(await page.text())[1].replaceAll("&amp;", "&");
  assert.ok(link.startsWith(cluster.url), link);
  const location = (await fetch(link, { redirect: "manual" })).headers.get("location");
  const query = new URLSearchParams(Buffer.from(location.split("#/oauth/")[1], "base64url").toString());
  const { client_id, scope, state } = Object.fromEntries(query);
  return { cookie, parameters: { client_id, scope, state } };
}

async function killLeader() {
  await eventually(async () => {
    const { replicas } = await cluster.status();
    assert.deepEqual(replicas.map(({ role }) => role).sort(), ["follower", "follower", "leader"]);
  });
  await cluster.kill(await cluster.leader());
}

for (const { name, extension } of SDKS) {
  test(`${name} installs itself and answers, through a killed leader and a killed gateway`, async (t) => {
    const { bot, room } = await botInRoom(team);
    const command = `berth-${extension}`;
    await configure(team, bot, { commands: [command] });
    const url = await startApp(t, bot, extension);
    const posts = (text) => eventually(async () => assert.ok((await owner.texts(room)).includes(text)));

    // The second gateway records the consent. The first one restarts, and exchanges the code during an election.
    const { cookie, parameters } = await beginInstallation(url);
    const callback = await allow(owner, parameters);
    await cluster.kill("gateway-1");
    await eventually(() => bot.ok("auth.test"));
    await killLeader();
    const finished = await fetch(callback, { headers: { cookie } });
    assert.equal(finished.status, 200, await finished.text());
    assert.deepEqual((await botEntry(team, bot)).permissions, ["people"]);

    await say(owner, room, `@${bot.name} first`);
    await posts("Ahoy first");
    await killLeader();
    await cluster.kill("gateway-1");
    await eventually(() => bot.ok("auth.test"));
    await say(owner, room, `@${bot.name} second`);
    await posts("Ahoy second");
    await runCommand(owner, room, `/${command} seven`);
    await posts("Berth seven");
  });
}
