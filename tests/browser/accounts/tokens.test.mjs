// Access tokens and bots: what programs may do, and until when.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["ann"] });
const [ann] = users;

async function status(token, method, route, body) {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const request = { method, headers, ...(body && { body: JSON.stringify(body) }) };
  return (await fetch(`${cluster.url}/api/v1/${route}`, request)).status;
}

/** Returns the exit status. */
async function send(token, args, input = "") {
  const env = { ...process.env, CHATTERBOX_TOKEN: token, CHATTERBOX_URL: cluster.url };
  const sending = promisify(execFile)(CHATTERBOX, ["send", ...args], { env });
  // A program that refuses its arguments may end before it is given its input.
  sending.child.stdin.on("error", () => {}).end(input);
  return sending.then(
    () => 0,
    (error) => error.code,
  );
}

const hello = (cid) => ({ cid: `019aaf3e-6b7c-7a00-8000-00000000000${cid}`, body: "hello" });

test("a token allows what its scope says, until it is ended", async () => {
  await ann.id("open-tokens").click();
  await ann.id("new-token").click();
  await ann.id("token-name").fill("statistics");
  await ann.id("token-scope").selectOption("read");
  await ann.id("token-create").click();
  const token = await ann.id("token").inputValue();
  assert.equal(await status(token, "GET", "rooms"), 200);
  assert.equal(await status(token, "POST", "rooms/1/messages", hello(1)), 403);
  assert.equal(await status(token, "GET", "me/sessions"), 403);
  assert.equal(await send(token, ["x"]), 1);
  const entry = ann.id("sessions").locator("li", { hasText: "statistics" });
  await entry.getByText("read", { exact: false }).waitFor();
  await entry.getByRole("button").click();
  await entry.waitFor({ state: "detached" });
  assert.equal(await status(token, "GET", "rooms"), 401);
  await ann.page.keyboard.press("Escape");
});

test("a bot writes in the rooms it is added to", async () => {
  await ann.id("open-bots").click();
  await ann.id("bot-name").fill("Deploy");
  await ann.id("bot-create").click();
  const token = await ann.id("bot-token").inputValue();
  await ann.page.keyboard.press("Escape");
  assert.equal(await status(token, "POST", "rooms/1/messages", hello(2)), 404);
  await ann.send("/invite @Deploy");
  await ann.id("notice").filter({ hasText: "Deploy" }).waitFor();
  assert.equal(await send(token, ["#general"], "version 7 is out\n"), 0);
  const message = ann.id("message").filter({ hasText: "version 7 is out" });
  await message.getByText("bot", { exact: true }).waitFor();
  assert.equal(await status(token, "POST", "bots", hello(3)), 403);
});

test("says by its exit status whether sending again may help", async () => {
  assert.equal(await send("x".repeat(43), ["#general", "x"]), 1);
  assert.equal(await send("x", ["--no-such-option"]), 2);
});
