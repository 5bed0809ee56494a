// The manual, followed step by step: its example programs work, and the gateway serves its user guide.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const ROOT = path.resolve(import.meta.dirname, "../../..");
const SECRET = "a-secret-that-the-program-has";
const run = promisify(execFile);
const example = (name) => path.join(ROOT, "docs/integrate", name);

const { browser, cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.0/8" } },
  users: ["ann"],
});
const [ann] = users;

/** Runs an example until the test ends. Returns the first line that it prints. */
async function start(t, name, env) {
  const options = { env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "inherit"] };
  const flags = "WebSocket" in globalThis ? [] : ["--experimental-websocket"];
  const child = spawn(process.execPath, [...flags, example(name)], options);
  t.after(() => child.kill());
  const [line] = await once(child.stdout, "data");
  return line.toString().trim();
}

/** Starts an example that the chat calls, and enters it in the administration. Returns its address. */
async function connect(t, name, trigger, fields) {
  const [url] = /http\S+/.exec(await start(t, name, { PORT: "0", SIGNING_SECRET: SECRET }));
  await ann.id("open-hooks").click();
  await ann.id(`new-outgoing-${trigger}`).click();
  for (const [field, value] of Object.entries({ ...fields, url, secret: SECRET }))
    await ann.id(`outgoing-${field}`).fill(value);
  await ann.id("outgoing-create").click();
  await ann.id("outgoing-secret").waitFor();
  await ann.page.keyboard.press("Escape");
  return url;
}

async function expectReply(message, reply) {
  await ann.message(message).getByTestId("thread-link").click();
  await expect(ann.id("thread")).toContainText(reply);
  await ann.id("close-panel").click();
}

test("posts to an incoming webhook with post.mjs", async () => {
  await ann.id("open-hooks").click();
  await ann.id("hook-name").fill("Backups");
  await ann.id("hook-create").click();
  const address = await ann.id("hook-address").inputValue();
  await ann.page.keyboard.press("Escape");
  const post = (url) =>
    run(process.execPath, [example("post.mjs"), "<db> is *done*"], { env: { WEBHOOK_URL: url } });
  await post(address);
  await ann.sees("<db> is done");
  await assert.rejects(post(`${address}x`), /Not posted: 404/);
});

test("answers a slash command with roll.mjs, and refuses a wrong signature", async (t) => {
  const url = await connect(t, "roll.mjs", "command", { command: "/roll", name: "Dice" });
  await ann.send("/roll 20");
  await expect(ann.message("The die shows")).toContainText(/shows \d+ of 20/);
  await ann.send("/roll much");
  await expect(ann.id("private-note")).toContainText("Give the number of sides");

  const headers = {
    "X-Slack-Request-Timestamp": String(Math.floor(Date.now() / 1000)),
    "X-Slack-Signature": `v0=${"0".repeat(64)}`,
  };
  assert.equal((await fetch(url, { method: "POST", headers, body: "text=20" })).status, 401);
});

test("replies to a message with tickets.mjs", async (t) => {
  await connect(t, "tickets.mjs", "room", { words: "bug", name: "Tickets" });
  await ann.send("bug the printer is on fire");
  await expectReply("the printer", "Opened ticket 1.");
});

test("replies with ping-bot.mjs, also after the gateway was killed", async (t) => {
  await ann.id("open-bots").click();
  await ann.id("bot-name").fill("Pingbot");
  await ann.id("bot-create").click();
  const token = await ann.id("bot-token").inputValue();
  await ann.page.keyboard.press("Escape");
  const env = { CHATTERBOX_URL: cluster.url, CHATTERBOX_TOKEN: token };
  assert.equal(await start(t, "ping-bot.mjs", env), "Connected as Pingbot");
  await ann.send("/invite @Pingbot");
  await expect(ann.id("toast").last()).toContainText("Pingbot was added");
  await ann.send("ping");
  await expectReply(/ping/, "pong");

  await cluster.kill("gateway-1");
  await ann.send("PING");
  await expectReply(/PING/, "pong");
});

test("serves every page of the user guide, readable on a phone in the dark", async (t) => {
  const phone = { viewport: { width: 320, height: 640 }, colorScheme: "dark" };
  const reader = await Person.visit(browser, cluster, `${cluster.url}/help/index.html`, phone);
  t.after(() => reader.close());
  const { page } = reader;
  const addresses = await page.locator("main a").evaluateAll((links) => links.map(({ href }) => href));
  assert.ok(addresses.length > 10, `the index has ${addresses.length} links`);
  for (const address of [page.url(), ...addresses]) {
    assert.equal((await page.goto(address)).status(), 200, address);
    const layout = await page.evaluate(() => ({
      scheme: getComputedStyle(document.documentElement).colorScheme,
      width: document.documentElement.scrollWidth,
      missing: [...document.images].filter((image) => image.naturalWidth === 0).map(({ src }) => src),
    }));
    assert.deepEqual(layout, { scheme: "light dark", width: 320, missing: [] }, address);
    assert.deepEqual(await findings(page), [], address);
  }
  assert.deepEqual(reader.errors, []);
});

test("refuses to build a user guide with a broken link", async (t) => {
  const source = await mkdtemp(path.join(tmpdir(), "chatterbox-guide-"));
  t.after(() => rm(source, { recursive: true }));
  await mkdir(path.join(source, "images"));
  const build = async (link) => {
    await writeFile(path.join(source, "README.md"), `# Guide\n\n${link}\n`);
    await run(process.execPath, [path.join(ROOT, "web/scripts/help.mjs"), source, path.join(source, "out")]);
  };
  await build("[here](README.md#guide)");
  for (const link of ["[a](gone.md)", "[a](#gone)", "[a](../protocol.md)", "![a](images/gone.webp)"])
    await assert.rejects(build(link), /is not a page, heading or picture/, link);
});
