// The notification settings of a room: favourites, and which messages notify the user.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { saveForReview } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ chromium: { full: true }, users: ["Olga", "Ada", "Bob"] });
const [olga, ada, bob] = users;

test("shows favourites above other rooms, on all devices of the user", async () => {
  await ada.createRoom("zebra");
  const other_device = await Person.signIn(browser, cluster, "Ada", PASSWORD);
  users.push(other_device);
  await other_device.room("zebra").waitFor();
  const names = () =>
    other_device.id("room-item").evaluateAll((items) => items.map((item) => item.dataset.roomName));
  assert.equal((await names()).indexOf("zebra"), 1);
  await ada.enter("zebra");
  await ada.opened("zebra");
  await ada.id("room-favourite").click();
  const favourite = other_device.page.locator('[data-room-name="zebra"][data-favourite="true"]');
  await favourite.waitFor();
  assert.equal((await names())[0], "zebra");
  await other_device.page.reload();
  await favourite.waitFor();
});

test("counts no messages, all messages or only mentions, as the user chooses", async () => {
  await bob.createRoom("aside");
  await olga.enter("general");
  const setLevel = async (level) => {
    await bob.enter("general");
    await bob.id("room-notifications").click();
    await bob.page.locator(`input[name="room-level"][value="${level}"]`).check();
    await bob.enter("aside");
  };
  const general = (state) => bob.page.locator(`[data-room-name="general"]${state}`);
  await setLevel("nothing");
  await olga.send("@Bob are you there?");
  // This message arrives over the same socket after the mention.
  await bob.send("a later message");
  await bob.page.getByText("a later message").waitFor();
  await olga.page.getByText("are you there?").waitFor();
  await general('[data-unread="false"][data-mentions="0"]').waitFor();
  await expect(bob.page).not.toHaveTitle(/^\(/);
  await setLevel("all");
  await olga.send("no mention in here");
  await general('[data-unread="true"][data-mentions="1"]').waitFor();
  await setLevel("mentions");
  await olga.send("nor in here");
  await general('[data-unread-count="1"][data-mentions="0"]').waitFor();
});

test("saving a keyword keeps the quiet hours that another device has set meanwhile", async (t) => {
  const user = await Person.open(browser, cluster, "Cleo");
  users.push(user);
  t.after(() => user.close());
  await user.id("notifications").click();
  await user.id("notification-keywords").fill("outage");
  const quiet = { quiet_from: 20 * 60, quiet_until: 6 * 60, time_zone: "Asia/Tokyo" };
  await api(user, "PUT", "/me/notifications", { preferences: quiet });
  await expect(user.id("quiet-from")).toHaveValue("20:00");
  await saveForReview(user.page, "quiet-hours");
  await user.id("notifications-save").click();
  await user.id("toast").filter({ hasText: "Saved" }).waitFor();
  const { preferences } = await api(user, "GET", "/me/notifications");
  assert.deepEqual(preferences, { ...preferences, ...quiet, keywords: ["outage"] });
});
