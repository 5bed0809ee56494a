// A restore from a backup resets the web app. Text that was meant for another field must not become a message.

import { rm } from "node:fs/promises";
import { after, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["ann", "ben", "cat"] });
const [ann, ben, cat] = users;
const backup = `${cluster.data}-backup`;

before(async () => {
  await cluster.ctl("backup", backup);
  await cat.send("not in the backup");
  for (const user of users) await user.sees("not in the backup");
  await ann.id("search").click();
  await ann.id("search-field").fill("secret ");
  await ben.id("search").click();
  await ben.id("search-field").press("Control+k");
  await ben.id("palette-field").fill("secret ");

  await cluster.ctl("down");
  await rm(cluster.data, { recursive: true });
  await cluster.ctl("restore", backup, "--keep-access", "--port", String(cluster.port));
  await cluster.ctl("up", "--port", String(cluster.port));
  for (const user of users) {
    // Skips the reconnection backoff.
    await user.page.evaluate(() => dispatchEvent(new Event("online")));
    await expect(user.id("message")).toHaveCount(0, { timeout: 45_000 });
    await user.id("composer").waitFor();
  }
});

after(() => rm(backup, { recursive: true, force: true }));

test("keeps the focus in the search field", async () => {
  await expect(ann.id("search-field")).toBeFocused();
});

test("keeps the input of a closed dialog out of search and the composer, until a click", async () => {
  await ben.id("search-field").waitFor();
  await ben.page.keyboard.type("plans\nplans");
  await expect(ben.id("search-field")).toHaveValue("");
  await expect(ben.id("composer")).toHaveValue("");
  await ben.page.locator(".bar-heading").click();
  await ben.page.keyboard.type("hello");
  await expect(ben.id("composer")).toHaveValue("hello");
});

test("focuses the composer if no other field had the focus", async () => {
  await expect(cat.id("composer")).toBeFocused();
});
