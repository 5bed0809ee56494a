// Hiding a direct conversation, and blocking a person's direct messages.

import assert from "node:assert/strict";
import path from "node:path";
import { before, test } from "node:test";

import { gatewayEnv } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { findings } from "../src/axe.mjs";
import { api } from "../src/http.mjs";
import { OUTPUT } from "../src/page.mjs";
import { request } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true };
const ROOMS_PER_HOUR = 5;

const { users } = await setUp({
  cluster: { env: gatewayEnv({ rooms_per_hour: ROOMS_PER_HOUR }) },
  users: ["alice", "bob", ["carol", PHONE]],
});
const [alice, bob, carol] = users;

async function check({ page }, name) {
  assert.deepEqual(await findings(page), []);
  await page.screenshot({ path: path.join(OUTPUT, `blocking-${name}.png`) });
}

async function find(person, name) {
  await person.page.keyboard.press("Control+k");
  await person.id("palette-field").fill(name);
  await expect(person.id("palette").getByRole("option").first()).toContainText("hidden");
  await person.page.keyboard.press("Enter");
}

before(async () => {
  for (const person of users) person.userId = (await api(person, "GET", "/me")).user.id;
  const groups = [[alice], [carol], [alice, carol]];
  await request(
    bob,
    groups.map((people) => ({ t: "direct", people: people.map(({ userId }) => userId) })),
  );
  await bob.send("Hello everyone");
  await bob.enter("alice");
  await bob.send("First message");
});

test("hides a conversation with the keyboard, until a new message arrives", async () => {
  await expect(alice.room("bob")).toHaveAttribute("data-unread", "true");
  await alice.room("bob").focus();
  await alice.page.keyboard.press("Shift+F10");
  await check(alice, "menu");
  await alice.id("hide-conversation").press("Enter");
  await expect(alice.room("bob")).toHaveCount(0);
  await expect(alice.room("general")).toBeFocused();
  await expect(alice.page).toHaveTitle(/^general/);
  await alice.restart();
  await alice.room("bob, carol").waitFor();
  await expect(alice.room("bob")).toHaveCount(0);
  await bob.send("Second message");
  await expect(alice.room("bob")).toHaveAttribute("data-unread-count", "1");
});

test("closes the open conversation when it is hidden, and finds it again", async () => {
  await alice.enter("bob");
  await alice.id("open-room-menu").click();
  await alice.id("hide-conversation").click();
  await alice.opened("general");
  await find(alice, "bob");
  await alice.sees("First message");
  await alice.id("open-room-menu").click();
  await alice.id("hide-conversation").filter({ hasText: "Show in sidebar" }).click();
  await alice.opened("bob");
});

test("blocks a person after a confirmation, and tells them why they cannot write", async () => {
  await alice.id("open-room-menu").click();
  await alice.id("block-person").click();
  await expect(alice.page.getByRole("dialog", { name: "Block bob?" })).toContainText(
    "neither of you can write",
  );
  await check(alice, "confirmation");
  await alice.id("confirm").click();
  await alice.id("blocked-note").waitFor();
  await expect(alice.id("composer")).toHaveCount(0);
  await expect(alice.room("bob")).toHaveCount(0);
  await expect(alice.id("open-room-menu")).toBeFocused();
  await check(alice, "note");
  await bob.send("Third message");
  await expect(bob.message("Third message")).toContainText("doesn't accept direct messages");
  await bob.id("dismiss").click();
});

test("plays no sound for a blocked person in a group conversation, which stays hidden", async () => {
  await alice.enter("general");
  await alice.room("bob, carol").click({ button: "right" });
  await expect(alice.id("block-person")).toHaveCount(0);
  await alice.id("hide-conversation").click();
  await expect(alice.room("bob, carol")).toHaveCount(0);
  await alice.page.evaluate(() => {
    const key = Object.keys(localStorage).find((one) => one.endsWith(".room"));
    localStorage.setItem(key.replace(/room$/, "sound"), "on");
    const { start } = OscillatorNode.prototype;
    window.tones = 0;
    OscillatorNode.prototype.start = function (when) {
      window.tones += 1;
      start.call(this, when);
    };
  });
  const tones = () => alice.page.evaluate(() => window.tones);
  await bob.enter("alice, carol");
  await bob.send("In the group");
  await bob.committed(1);
  await bob.enter("general");
  await bob.send("In the shared room");
  await alice.sees("In the shared room");
  assert.deepEqual(
    [await tones(), await alice.page.title().then((title) => title.startsWith("("))],
    [0, false],
  );
  await expect(alice.room("bob, carol")).toHaveCount(0);
  await request(carol, [
    { t: "send", room: Number(await bob.room("alice, carol").getAttribute("data-room-id")), body: "Hi" },
  ]);
  await alice.room("bob, carol").waitFor();
  await expect.poll(tones).toBeGreaterThan(0);
});

test("counts no message of a blocked person in the title, before and after a reload", async () => {
  const group = alice.room("bob, carol");
  const room = Number(await group.getAttribute("data-room-id"));
  await request(bob, [{ t: "send", room, body: "@alice again" }]);
  await request(carol, [{ t: "send", room, body: "Hi again" }]);
  await request(bob, [{ t: "send", room: 1, body: "After both" }]);
  await alice.sees("After both");
  for (const isReloaded of [false, true]) {
    if (isReloaded) await alice.restart();
    await expect(group).toHaveAttribute("data-mentions", "2");
    await expect(alice.page).toHaveTitle(/^\(2\)/);
  }
});

test("keeps the block after a reload, and unblocks in place of the message field", async () => {
  await alice.restart();
  await find(alice, "bob");
  await alice.id("unblock").press("Enter");
  await expect(alice.id("composer")).toBeFocused();
  await alice.send("Let's talk");
  await bob.enter("alice");
  await bob.sees("Let's talk");
});

test("on a phone, blocks from a profile and unblocks in the settings", async () => {
  await carol.message("Hello everyone").getByRole("button", { name: /bob/ }).first().tap();
  await carol.id("profile-block").waitFor();
  await check(carol, "phone-profile");
  await carol.id("profile-block").tap();
  await carol.id("confirm").waitFor();
  await check(carol, "phone-confirmation");
  await carol.id("confirm").tap();
  await carol.id("toast").filter({ hasText: "You blocked bob." }).waitFor();
  await carol.page.getByRole("button", { name: "Back" }).tap();
  await expect(carol.room("bob")).toHaveCount(0);
  await carol.id("tab-you").tap();
  await carol.id("account").tap();
  await carol.id("settings-section").selectOption("blocked");
  await expect(carol.id("blocked-people")).toContainText("bob");
  await check(carol, "phone-settings");
  await carol.page.getByRole("button", { name: "Unblock bob" }).tap();
  await expect(carol.page.getByText("You haven't blocked anyone.")).toBeFocused();
  assert.deepEqual(await api(carol, "GET", "/me/blocked"), { people: [] });
});

test("follows a block that was made on another device", async () => {
  await api(alice, "PUT", `/me/blocked/${bob.userId}`, { blocked: true });
  await alice.id("blocked-note").waitFor();
  await alice.id("open-blocked").click();
  await expect(alice.id("blocked-people")).toContainText("bob");
  await check(alice, "settings");
  await alice.page.keyboard.press("Escape");
});

test("explains the hourly limit for new rooms", async () => {
  await request(
    alice,
    Array.from({ length: ROOMS_PER_HOUR }, (_, n) => ({ t: "create", name: `room-${n}` })),
  );
  await alice.id("new-room").click();
  await alice.id("new-room-name").fill("one-too-many");
  await alice.id("new-room-submit").click();
  await expect(alice.page.getByRole("dialog")).toContainText(/hourly limit.* Try again in (59|60) minutes\./);
});
