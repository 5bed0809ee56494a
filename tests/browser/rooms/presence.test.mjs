// Typing notifications and presence between two gateways, and the icon of the page.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

// Bob uses the other gateway, so typing and presence reach him through the replicas.
const { cluster, users } = await setUp({
  cluster: { replicas: 3, gateways: 2 },
  users: ["Ada", ["Bob", { gateway: 1 }], "Eve"],
});
const [ada, bob, eve] = users;

const typing = (person) => person.page.locator('[data-testid="typing"][data-quiet="false"]');

/** A typing notification expires after some seconds, which checks on a busy machine can exceed. */
async function whileTyping(person, check) {
  let is_done = false;
  const type = async () => {
    while (!is_done) await person.id("composer").pressSequentially("well, ", { delay: 100 });
  };
  await Promise.all([type(), check().finally(() => (is_done = true))]);
}

test("shows a typing notification at another gateway until the message arrives", async () => {
  await ada.send("first");
  await bob.sees("first");
  const position = () => bob.id("message").last().boundingBox();
  const before = await position();
  const announcement = bob.page.locator('[aria-live="polite"]');
  await whileTyping(ada, async () => {
    await typing(bob).filter({ hasText: "Ada is typing…" }).waitFor();
    assert.deepEqual(await position(), before, "no message moves");
    await expect(announcement).toHaveText("Ada is typing…");
    await typing(eve).filter({ hasText: "Ada" }).waitFor();
    assert.equal(await typing(ada).count(), 0, "not shown to the user who types");
    assert.deepEqual(await findings(bob.page), []);
  });
  await ada.id("composer").fill("well, then");
  await ada.id("composer").press("Enter");
  await bob.sees("well, then");
  await typing(bob).waitFor({ state: "detached" });
});

test("ends a typing notification, and sends none from a private room to non-members", async () => {
  await ada.createRoom("plans", { is_private: true });
  await ada.id("room-members").click();
  await ada.id("add-member").click();
  await ada.page.locator('[data-testid="choose-person"][data-person="Bob"]').click();
  await bob.enter("plans");
  await ada.page.keyboard.press("Escape");
  // The web app receives `typing` only for its open room. A socket without `focus` receives it for all.
  await eve.page.evaluate(() => {
    window.received = [];
    const socket = new WebSocket(`ws://${location.host}/ws`, "chatterbox.v1.json");
    socket.onopen = () => socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
    socket.onmessage = ({ data }) => window.received.push(JSON.parse(data).t);
  });
  const frames = () => eve.page.evaluate(() => window.received);
  await expect.poll(frames).toContain("live");
  await whileTyping(ada, () => typing(bob).filter({ hasText: "Ada is typing…" }).waitFor());
  await typing(bob).waitFor({ state: "detached" });
  assert.ok(!(await frames()).includes("typing"));
});

test("shows who is online, and who has gone offline", async () => {
  await ada.enter("general");
  await ada.id("room-members").click();
  const dot = (name) =>
    ada.page.locator(`[data-testid="members"] [data-person="${name}"] [data-testid="presence"]`);
  for (const name of ["Ada", "Bob", "Eve"])
    await ada.page
      .locator(`[data-person="${name}"] [data-presence="online"]`, { hasText: "online" })
      .waitFor();
  await eve.context.close();
  await ada.page.locator('[data-person="Eve"] [data-presence="offline"]').waitFor();
  await expect(dot("Bob")).toHaveAttribute("title", "online");
  await ada.page.keyboard.press("Escape");
});

test("shows the presence of the other user of a direct room", async () => {
  await ada.id("new-direct").click();
  await ada.page.locator('[data-testid="choose-person"][data-person="Bob"]').click();
  await ada.id("open-direct").click();
  await ada.room("Bob").locator('[data-presence="online"]').waitFor();
});

test("shows mentions and unread messages in the icon of the page", async () => {
  await bob.enter("plans");
  const icon = () => bob.page.locator('link[rel="icon"]').getAttribute("href");
  const iconBecomes = (href) =>
    bob.page.waitForFunction(
      (wanted) => document.querySelector('link[rel="icon"]').getAttribute("href") === wanted,
      href,
    );
  await iconBecomes("favicon.svg");
  await ada.enter("general");
  await ada.send("without a mention");
  await iconBecomes("favicon-unread.svg");
  await ada.send("@Bob once");
  await iconBecomes("favicon-1.svg");
  await ada.send("@Bob twice");
  await iconBecomes("favicon-2.svg");
  const answer = await bob.page.request.get(`${cluster.urls[1]}/${await icon()}`);
  assert.equal(answer.headers()["content-type"], "image/svg+xml");
  await bob.enter("general");
  await bob.sees("@Bob twice");
  await iconBecomes("favicon.svg");
});
