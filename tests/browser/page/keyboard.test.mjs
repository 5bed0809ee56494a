// The whole page can be used by keyboard: palette, help, rooms, regions, cluster panel.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["alice", "bob"] });
const [alice, bob] = users;

before(async () => {
  for (const name of ["alpha", "beta"]) {
    await alice.createRoom(name);
    await bob.joinRoom(name);
  }
  await bob.send("hello from bob");
  await alice.sees("hello from bob");
});

const press = (keys) => alice.page.keyboard.press(keys);
const focusedRegion = () =>
  alice.page.evaluate(() => document.activeElement?.closest("[data-region]")?.dataset.region);

async function roomOpens(name) {
  await alice.page.locator(`[data-room-name="${name}"][aria-current]`).waitFor();
}

test("opens a room from the palette (Ctrl+K) by a part of its name", async () => {
  await press("Control+k");
  await alice.page.keyboard.type("alph");
  await alice.page.locator('[role="option"][aria-selected="true"]', { hasText: "alpha" }).waitFor();
  await press("Enter");
  await roomOpens("alpha");
  await expect(alice.id("palette")).toHaveCount(0);
  await press("Control+k");
  await alice.id("palette").waitFor();
  await press("Control+k");
  await alice.id("palette").waitFor({ state: "detached" });
});

test("finds people and commands in the palette", async () => {
  await press("Control+k");
  await alice.page.keyboard.type("bob");
  await alice.page.locator('[role="option"][data-key^="person-"]').waitFor();
  await press("Enter");
  await alice.page.locator("h1", { hasText: "bob" }).waitFor();
  await alice.send("only to you");
  await bob.room("alice").and(bob.page.locator('[data-mentions="1"]')).waitFor();
  await press("Control+k");
  await alice.page.keyboard.type("new room");
  await press("Enter");
  await alice.id("new-room-name").waitFor();
  await press("Escape");
});

test("changes the room with Alt+arrow, and skips read rooms with Shift", async () => {
  await alice.enter("alpha");
  await press("Alt+ArrowDown");
  await roomOpens("beta");
  await press("Alt+ArrowUp");
  await roomOpens("alpha");
  await bob.enter("general");
  await bob.send("unread");
  await alice.page.locator('[data-room-name="general"][data-unread="true"]').waitFor();
  await press("Alt+Shift+ArrowUp");
  await roomOpens("general");
});

test("marks the open room as read with Esc, wherever the focus is", async () => {
  await sendAll(bob, "general", numbered("line", 30));
  await alice.sees("line 30");
  await alice.id("history").evaluate((element) => {
    element.scrollTop = 0;
  });
  await alice.id("jump-latest").waitFor();
  await bob.send("below");
  await alice.page.locator('[data-room-name="general"][data-unread="true"]').waitFor();
  await alice.room("general").focus();
  await press("Escape");
  await alice.page.locator('[data-room-name="general"][data-unread="false"]').waitFor();
  await alice.id("jump-latest").waitFor({ state: "detached" });
});

test("scrolls away from the end with the wheel while the pointer is over a message", async () => {
  await sendAll(alice, "general", numbered("scroll", 30));
  await alice.sees("scroll 30");
  // The browser first reports that the pointer is over another message. The render after that must
  // not undo the scrolling.
  await alice.id("message").last().hover();
  await alice.page.mouse.wheel(0, -600);
  await alice.id("jump-latest").waitFor();
  await alice.id("jump-latest").click();
  await alice.id("jump-latest").waitFor({ state: "detached" });
});

test("closes the panel with Esc, without marking the room as read", async () => {
  await alice.id("history").evaluate((element) => {
    element.scrollTop = 0;
  });
  await alice.id("jump-latest").waitFor();
  await bob.send("not seen yet");
  await alice.page.locator('[data-room-name="general"][data-unread="true"]').waitFor();
  await alice.id("search").click();
  await alice.id("side-panel").waitFor();
  await alice.id("close-panel").focus();
  await press("Escape");
  await alice.id("side-panel").waitFor({ state: "detached" });
  await expect(alice.room("general")).toHaveAttribute("data-unread", "true");
  await alice.id("composer").focus();
  await press("Escape");
  await alice.page.locator('[data-room-name="general"][data-unread="false"]').waitFor();
});

test("moves between regions with F6, and opens the cluster panel and the help", async () => {
  await alice.id("composer").focus();
  const seen = [];
  for (let step = 0; step < 3; step += 1) {
    await press("F6");
    seen.push(await focusedRegion());
  }
  assert.deepEqual([...new Set(seen)].sort(), ["composer", "history", "rooms"]);
  await press("Control+.");
  await alice.id("replica").first().waitFor();
  await press("Escape");
  await alice.id("replica").first().waitFor({ state: "detached" });
  await press("Control+/");
  await alice.id("help").waitFor();
  await press("Escape");
  await alice.id("help").waitFor({ state: "detached" });
  await roomOpens("general");
});

test("takes shortcuts by their letter in Dvorak, and by their place in Russian", async () => {
  await alice.enter("general");
  const field = alice.id("composer");
  const press = (key, code) => field.dispatchEvent("keydown", { key, code, ctrlKey: true });
  await field.fill("hello");
  await field.selectText();
  await press("c", "KeyI");
  await press("b", "KeyN");
  await expect(field).toHaveValue("**hello**");
  await press("л", "KeyK");
  await alice.id("palette-field").waitFor();
});
