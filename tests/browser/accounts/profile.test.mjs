// Title, pronouns and time zone: set in the account dialog, shown to others on the profile's card.

import { test } from "node:test";

import { expect } from "../src/expect.mjs";
import { sendAll } from "../src/requests.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["Ada", "Bob"] });
const [ada, bob] = users;

async function saveProfile(title, pronouns, zone) {
  await ada.id("account").click();
  await ada.id("account-title").fill(title);
  await ada.id("account-pronouns").fill(pronouns);
  await ada.id("account-time-zone").selectOption(zone);
  const saved = ada.page.waitForResponse((response) => response.request().method() === "PATCH");
  await ada.id("account-save").click();
  await saved;
  await ada.page.keyboard.press("Escape");
}

async function openCardOfAda() {
  await bob.page.reload();
  await bob.sees("hello");
  await bob.page.getByTitle("Profile of Ada").first().click();
  await bob.id("profile-card").waitFor();
}

test("shows title, pronouns and a local time that moves on, after the leader was killed", async () => {
  await sendAll(ada, "general", ["hello"]);
  await saveProfile("<b>Baker</b>", "she/her", "Asia/Tokyo");
  await cluster.kill(await cluster.leader());
  await bob.page.clock.install();
  await openCardOfAda();
  await expect(bob.id("profile-title")).toHaveText("<b>Baker</b>");
  await expect(bob.id("profile-pronouns")).toHaveText("she/her");
  // The card sets its timer in an effect, after it is painted.
  await settle(bob.page);
  await bob.page.clock.pauseAt(new Date("2100-01-01T00:41:30Z"));
  await expect(bob.id("profile-time")).toHaveText(/^Local time: 09:41/);
});

test("removes the details when their fields are emptied", async () => {
  await bob.page.clock.setSystemTime(new Date());
  await bob.page.clock.resume();
  await saveProfile("Baker", "", "");
  await openCardOfAda();
  await expect(bob.id("profile-title")).toHaveText("Baker");
  await expect(bob.id("profile-pronouns")).toHaveCount(0);
  await expect(bob.id("profile-time")).toHaveCount(0);
});

test("saves a pasted tab as a space, and keeps the card on the screen when it grows", async () => {
  await bob.page.keyboard.press("Escape");
  await bob.page.setViewportSize({ width: 1280, height: 400 });
  await openCardOfAda();
  await saveProfile(`Head\t${"W".repeat(90)}`, "she\ther", "Asia/Tokyo");
  await expect(bob.id("profile-pronouns")).toHaveText("she her");
  await expect(bob.id("profile-title")).toContainText("Head W");
  await expect(bob.id("profile-card")).toBeInViewport({ ratio: 1 });
});

test("blames a wrong emoji on the status, not on the name", async () => {
  await ada.id("account").click();
  await ada.id("status-emoji").fill(":)");
  await ada.id("account-save").click();
  await expect(ada.page.locator(".status-fields + .hint-error")).toContainText("takes an emoji");
  await expect(ada.id("account-name")).toHaveAttribute("aria-invalid", "false");
  await ada.page.keyboard.press("Escape");
});

test("says on the card that an account is deactivated, and offers no message to it", async () => {
  await sendAll(bob, "general", ["goodbye"]);
  await ada.id("administration").click();
  await ada.page.getByRole("button", { name: "Deactivate Bob" }).click();
  await ada.page.getByRole("button", { name: "Deactivate", exact: true }).click();
  await ada.page.getByRole("button", { name: "Reactivate Bob" }).waitFor();
  await ada.page.keyboard.press("Escape");
  await ada.page.getByTitle("Profile of Bob").first().click();
  await expect(ada.id("profile-card")).toContainText("deactivated");
  await expect(ada.id("profile-message")).toHaveCount(0);
});
