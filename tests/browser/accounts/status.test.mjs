// A status: set in its dialog, shown to others beside the name.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { sendAll } from "../src/requests.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["Ada", "Bob"] });
const [ada, bob] = users;

/** A UUIDv7, as requests need it. */
function newCid() {
  const random = crypto.randomUUID().replaceAll("-", "");
  const hex = `${Date.now().toString(16).padStart(12, "0")}7${random.slice(13)}`;
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

const beside_name = (reader) => reader.page.locator('[data-testid="message"] .user-status');

/** A page gets the changes of users whom it watches. Ada's presence proves that Bob's page does. */
async function showAdaToBob(text) {
  await sendAll(ada, "general", [text]);
  await bob.sees(text);
  await bob.id("room-members").click();
  await bob.page.locator('[data-person="Ada"] [data-presence="online"]').waitFor();
  await bob.page.keyboard.press("Escape");
}

test("shows a status to others at once, also after the leader was killed", async () => {
  await showAdaToBob("back on Monday");
  await ada.id("set-status").click();
  await ada.id("status-emoji").fill("🌴");
  await ada.id("status-text").fill("On holiday");
  await ada.id("status-save").click();
  await beside_name(bob).getByText("On holiday").waitFor();
  await cluster.kill(await cluster.leader());
  await bob.page.reload();
  await beside_name(bob).getByText("On holiday").waitFor();
});

test("sets a preset with one click, asks for the end of a holiday, and clears the status", async () => {
  await showAdaToBob("see you");
  await ada.id("set-status").click();
  await ada.id("status-emoji").fill(":)");
  await ada.id("status-save").click();
  await expect(ada.page.locator("dialog .hint-error")).toContainText("Enter an emoji such as");
  assert.deepEqual(await findings(ada.page), []);
  await ada.id("status-lunch").click();
  await expect(beside_name(bob).first()).toHaveAttribute("title", /^Lunch, until/);
  await ada.id("set-status").click();
  await ada.id("status-holiday").click();
  await ada.id("time-phrase").fill("until 3 January 2090");
  await ada.page.keyboard.press("Enter");
  await expect(beside_name(bob).first()).toHaveAttribute("title", /^On holiday, until .*3 January 2090/);
  await ada.id("clear-status").click();
  await expect(beside_name(bob)).toHaveCount(0);
});

test("hides a status when it ends", async () => {
  await bob.page.clock.install();
  await showAdaToBob("out for lunch");
  const headers = { "content-type": "application/json", origin: cluster.url };
  const status = { emoji: "🚲", text: "Lunch", until_ms: Date.now() + 30_000 };
  const answer = await ada.page.request.patch(`${cluster.url}/api/v1/me`, {
    headers,
    data: { cid: newCid(), status },
  });
  assert.equal(answer.status(), 204);
  const lunch = beside_name(bob).getByText("Lunch");
  await lunch.first().waitFor();
  // The page sets its timer in an effect, after the status is painted.
  await settle(bob.page);
  await bob.page.clock.fastForward(31_000);
  await expect(lunch).toHaveCount(0);
});
