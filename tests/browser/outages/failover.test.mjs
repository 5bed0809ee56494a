// Two users chat while replicas and gateways fail; walks/outages.test.mjs kills the leader. C7 is a claim
// of docs/consensus.md.

import assert from "node:assert/strict";
import { test } from "node:test";

import { checkMessages, meet } from "../src/conversation.mjs";
import { expect } from "../../support/expect.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["alice", "bob"] });
const [alice, bob] = users;

/** Fills a new room with more messages than fit on the screen. */
async function fillRoom(room) {
  await alice.createRoom(room);
  await sendAll(alice, room, numbered("line", 40));
  await alice.committed(40);
}

test("delivers messages in three rooms, sent by Enter or by the button", async () => {
  await alice.createRoom("plans");
  await bob.createRoom("ideas");
  await bob.joinRoom("plans");
  await alice.joinRoom("ideas");
  for (const room of ["general", "plans", "ideas"]) {
    await alice.enter(room);
    await bob.enter(room);
    await alice.send(`${room}: from alice`);
    await alice.sees(`${room}: from alice`);
    await bob.sees(`${room}: from alice`);
    await bob.send(`${room}: from bob`, { button: true });
    await bob.sees(`${room}: from bob`);
    await alice.sees(`${room}: from bob`);
    await checkMessages(alice, bob, [`${room}: from alice`, `${room}: from bob`]);
  }
});

test("adds a line with Shift+Enter, and shows HTML as text", async () => {
  await meet(alice, bob, "markup");
  await alice.id("composer").fill("one");
  await alice.id("composer").press("Shift+Enter");
  await alice.id("composer").pressSequentially("<img src=x onerror=alert(1)>");
  await alice.id("composer").press("Enter");
  await bob.sees("<img src=x onerror=alert(1)>");
  const shown = (await bob.messages()).at(-1).text;
  assert.match(shown, /one\s+<img src=x onerror=alert\(1\)>/);
  await expect(bob.page.locator("article img"), "no HTML was interpreted").toHaveCount(0);
});

test("keeps messages while the gateway hangs, and delivers them once after a reload", async () => {
  await meet(alice, bob, "island");
  await alice.send("before");
  await bob.sees("before");
  await cluster.pause("gateway-1");
  await alice.send("written offline 1");
  await alice.send("written offline 2");
  await alice.sees("written offline 2");
  const unsent = (await alice.messages()).filter((message) => message.text.includes("offline"));
  assert.equal(unsent.length, 2, "both are shown at once");
  assert.ok(unsent.every((message) => message.seq === 0), "and not as committed (C7)");
  await cluster.resume("gateway-1");
  await alice.page.reload();
  await alice.id("composer").waitFor();
  await alice.enter("island");
  await checkMessages(alice, bob, ["before", "written offline 1", "written offline 2"]);
});

test("reconnects after a crash of the gateway, and shows the missed messages", async () => {
  await meet(alice, bob, "crash");
  await alice.send("before");
  await bob.sees("before");
  await cluster.kill("gateway-1");
  await alice.send("while it was away");
  await bob.sees("while it was away", 30_000);
  await checkMessages(alice, bob, ["before", "while it was away"]);
});

test("reports a lost quorum, and sends messages once it is restored", async () => {
  await meet(alice, bob, "alone");
  const down = await cluster.followers();
  for (const name of down) await cluster.pause(name);
  await alice.send("without a quorum");
  await alice
    .id("banner")
    .filter({ hasText: "Sending is paused: 2 of 3 servers are down." })
    .waitFor({ timeout: 20_000 });
  await alice.id("banner").filter({ hasText: "1 message" }).waitFor();
  const unsent = (await alice.messages()).at(-1);
  assert.equal(unsent.seq, 0, "it is not shown as sent (C7)");
  for (const name of down) await cluster.resume(name);
  await checkMessages(alice, bob, ["without a quorum"]);
});

test("keeps the focus on a message when it is committed", async () => {
  await meet(alice, bob, "focus");
  const followers = await cluster.followers();
  for (const name of followers) await cluster.pause(name);
  await alice.send("focused before the commit");
  const pending = alice.message("focused before the commit");
  await pending.focus();
  await expect(pending, "it is not committed yet").not.toHaveAttribute("data-seq");
  for (const name of followers) await cluster.resume(name);
  await bob.sees("focused before the commit");
  await alice.page.waitForFunction(() => Number(document.activeElement?.dataset.seq) > 0);
  await alice.page.keyboard.press("Enter");
  await alice.id("menu-edit").press("Enter");
  await alice.id("edit-field").fill("edited after the commit");
  await alice.page.keyboard.press("Enter");
  await bob.sees("edited after the commit");
});

test("shows all messages after a reload, also on a phone and in the dark scheme", async () => {
  await fillRoom("reloaded");
  await alice.page.reload();
  await alice.id("composer").waitFor();
  await alice.enter("reloaded");
  await alice.committed(40);
  for (const [device, size] of [
    ["desktop", { width: 1280, height: 800 }],
    ["phone", { width: 360, height: 740 }],
  ]) {
    for (const colorScheme of ["light", "dark"]) {
      await alice.page.setViewportSize(size);
      await alice.page.emulateMedia({ colorScheme });
      const wide = await alice.page.evaluate(() => document.documentElement.scrollWidth);
      assert.ok(wide <= size.width, `${device}: the page is ${wide} px wide`);
    }
  }
  await alice.page.setViewportSize({ width: 1280, height: 800 });
});

test("keeps all messages when the whole cluster is restarted", async () => {
  await fillRoom("restarted");
  await cluster.ctl("down");
  await cluster.ctl("up", "--port", String(cluster.port));
  await alice.page.reload();
  await alice.id("composer").waitFor();
  await alice.enter("restarted");
  await alice.committed(40);
});
