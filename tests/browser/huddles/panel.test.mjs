// The huddle button, the panel and the expanded view, with a mouse, a keyboard and a phone.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { meet } from "../src/conversation.mjs";
import { api } from "../src/http.mjs";
import { FAKE_DEVICES, inOneHuddle, joinHuddle, leaveHuddle, plays, tileOf } from "../src/huddles.mjs";
import { request } from "../src/requests.mjs";
import { checkScreen, DESKTOP } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };

const { users } = await setUp({ chromium: FAKE_DEVICES, users: ["Ann", "Ben"] });
const [ann, ben] = users;

const announced = ({ page }) => page.locator('.toasts [aria-live="polite"]').last();
const sign = (tile, name) => tile.getByRole("img", { name });

test("loads the huddle's code at the first click, and shows the room who is in it", async () => {
  await meet(ann, ben, "design");
  const isLoaded = () =>
    ann.page.evaluate(() =>
      performance.getEntriesByType("resource").some(({ name }) => /assets\/open-/.test(name)),
    );
  await expect(ben.id("huddle-button")).toHaveAccessibleName("Start a huddle");
  assert.equal(await isLoaded(), false);
  await joinHuddle(ann);
  assert.equal(await isLoaded(), true);
  await expect(ann.id("huddle-panel")).toBeFocused();
  await expect(ann.id("huddle-panel")).toHaveAccessibleName("Huddle in #design");
  await expect(ann.id("huddle-status")).toHaveText("Waiting for others");
  await expect(ben.id("huddle-button")).toHaveAccessibleName("Join the huddle (Ann)");

  await joinHuddle(ben);
  await inOneHuddle(ann, ben);
  await expect(ann.id("huddle-status")).toHaveText("Connected");
});

test("shows who speaks and who is muted, and mutes by a shortcut while typing", async () => {
  await expect.poll(() => sign(tileOf(ben, ann), "Speaking").count(), { intervals: [50] }).toBe(1);
  await ann.id("composer").fill("One moment");
  await ann.page.keyboard.press("Control+Shift+Space");
  await expect(sign(tileOf(ben, ann), "Muted")).toBeVisible();
  await expect(sign(tileOf(ben, ann), "Speaking")).toHaveCount(0);
  await expect(announced(ann)).toHaveText("Your microphone is off.");
  await expect(ann.id("composer")).toHaveValue("One moment");
  await ann.id("composer").press("Enter");
  await ann.page.getByRole("button", { name: "Unmute" }).click();
  await expect(sign(tileOf(ben, ann), "Muted")).toHaveCount(0);
  await ben.id("huddle-mute").click();
});

test("stays beside other rooms and lists, covers no message field, and links back to its room", async () => {
  await ann.enter("general");
  await ann.id("huddle-camera").click();
  await plays(tileOf(ben, ann).locator("video"));
  for (const [width, height] of [SIZES.phone, [844, 390], SIZES.desktop]) {
    await ann.page.setViewportSize({ width, height });
    for (const id of ["huddle-mute", "huddle-leave", "composer"])
      await expect(ann.id(id)).toBeInViewport({ ratio: 1 });
    const [panel, field] = [
      await ann.id("huddle-panel").boundingBox(),
      await ann.id("composer").boundingBox(),
    ];
    assert.ok(panel.x + panel.width <= field.x || panel.y + panel.height <= field.y, `at ${width} px`);
  }
  await ann.page.setViewportSize({ width: 390, height: 844 });
  await ann.page.locator(".bar-back").click();
  await expect(ann.id("huddle-leave")).toBeInViewport({ ratio: 1 });
  await expect(ann.room("general")).toBeInViewport();
  await ann.id("huddle-room").click();
  await expect(ann.page.locator(".bar h1")).toContainText("design");
  await checkScreen(ann.page, "huddle", SIZES);
});

test("expands to large videos and a shared screen, also in full screen", async () => {
  await ben.id("huddle-expand").click();
  await plays(ben.id("stage-person").locator("video"));
  await checkScreen(ben.page, "huddle-expanded", SIZES);
  await ben.page.keyboard.press("Escape");
  await expect(ben.id("huddle-expand")).toBeFocused();

  await ann.id("huddle-screen").click();
  await expect(ann.id("huddle-status")).toContainText("You're sharing your screen");
  await expect(announced(ben)).toHaveText("Ann is sharing a screen");
  await ben.id("huddle-shared").click();
  await plays(ben.id("stage-shared-screen").locator("video"));
  assert.ok((await ben.id("stage-shared-screen").boundingBox()).width > DESKTOP.width * 0.75);
  await checkScreen(ben.page, "huddle-screen", SIZES);
  await ben.id("stage-full-screen").click();
  await expect(ben.page.locator(".huddle-screen:fullscreen")).toBeVisible();
  await ben.page.getByRole("button", { name: "Exit full screen" }).click();
  await expect(ben.page.locator(":fullscreen")).toHaveCount(0);
  await ann.id("huddle-screen").click();
  await expect(ben.id("stage-shared-screen")).toHaveCount(0);
  await ben.page.keyboard.press("Escape");
});

test("switches the camera, and says who sees the user's IP address", async () => {
  await ann.id("huddle-devices").click();
  await expect(ann.id("huddle-privacy")).toContainText("can see each other's IP addresses");
  await ann.id("huddle-device-camera").selectOption({ label: "fake_device_1" });
  const ownVideo = ann.page.locator('[data-own="true"] > video');
  await expect
    .poll(() => ownVideo.evaluate((video) => video.srcObject.getTracks()[0].label))
    .toBe("fake_device_1");
  await checkScreen(ann.page, "huddle-devices", SIZES);
  await ann.page.keyboard.press("Escape");
  await ann.id("huddle-camera").click();
  await expect(tileOf(ben, ann).locator("video")).toHaveCount(0);
});

test("follows the user's language during a call", async () => {
  await ben.chooseLanguage("de");
  await expect(ben.id("huddle-status")).toHaveText("Verbunden");
  await ben.chooseLanguage("en");
});

test("can be reached and left with the keyboard, and announces who leaves and joins", async () => {
  await ben.room("design").focus();
  await ben.page.keyboard.press("F6");
  await expect(ben.id("huddle-panel")).toBeFocused();
  await ben.id("huddle-leave").press("Enter");
  await expect(ben.id("composer")).toBeFocused();
  await expect(announced(ben)).toHaveText("You left the huddle.");
  await expect(announced(ann)).toContainText("Ben left the huddle.");

  // The status that follows replaces the sentence.
  await announced(ann).evaluate((region) => {
    globalThis.heard = [];
    const options = { characterData: true, childList: true, subtree: true };
    new MutationObserver(() => globalThis.heard.push(region.textContent)).observe(region, options);
  });
  await joinHuddle(ben);
  await expect
    .poll(() => ann.page.evaluate(() => globalThis.heard.join(" ")))
    .toContain("Ben joined the huddle.");
});

test("leaves the first huddle when the user joins another room's", async () => {
  await ben.enter("general");
  await joinHuddle(ben);
  await expect(ben.id("huddle-room")).toHaveText("#general");
  await expect(tileOf(ann, ben)).toHaveCount(0);
  for (const user of users) await leaveHuddle(user);
});

test("is not offered where the user cannot start one", async () => {
  const isOffered = async (user, count) => expect(user.id("huddle-button")).toHaveCount(count);
  await api(ann, "POST", "/reminders", { at_ms: Date.now() + 1_000, text: "tea" });
  await ann.enter("Reminders");
  await ann.sees("tea");
  await isOffered(ann, 0);

  await ann.enter("design");
  await isOffered(ann, 1);
  await request(ann, [{ t: "archive", room: "design", archived: true }]);
  await isOffered(ann, 0);

  await api(ann, "PATCH", "/team", { huddles: "off" });
  await isOffered(ben, 0);
  await api(ann, "PATCH", "/team", { huddles: "on" });
  await isOffered(ben, 1);
  await api(ann, "PATCH", "/rooms/1/controls", { announcement: true });
  await isOffered(ben, 0);
});
