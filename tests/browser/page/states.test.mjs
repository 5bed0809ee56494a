// What a new team meets in its first days, in both languages, from a phone to a wide screen: the
// welcome, an invitation, the banners, unsent messages, a profile, the bell and the search.

import { test } from "node:test";

import { Person } from "../src/page.mjs";
import { checkScreen, DESKTOP } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [360, 740], tablet: [768, 1024], wide: [1920, 1080] };
const LANGUAGES = ["en", "de"];

const { browser, cluster, users } = await setUp({ cluster: { replicas: 3 } });
const nora = await Person.open(browser, cluster, "Nora Lind", {
  permissions: ["clipboard-read", "clipboard-write"],
});
users.push(nora);
let priya;

/** `open` and `close` run once for each language. */
async function check(person, name, open, close = () => person.page.keyboard.press("Escape")) {
  for (const language of LANGUAGES) {
    await person.page.setViewportSize(DESKTOP);
    await person.chooseLanguage(language);
    await open();
    await checkScreen(person.page, `state-${name}-${language}`, SIZES, { dark: language === "en" });
    await close();
  }
}

const nothing = () => {};
const banner = (kind) => nora.page.locator(`[data-testid="banner"][data-kind="${kind}"]`).waitFor();

test("the welcome of the owner, and an invitation", async () => {
  await nora.id("team-field").fill("Harbour Studio");
  await nora.id("team-save").click();
  await check(nora, "welcome", () => nora.id("welcome").waitFor(), nothing);
  await check(nora, "invite", async () => {
    await nora.id("sign-ups").click();
    await nora.page.locator('[data-testid="invitation-copy"][aria-disabled="false"]').click();
    await nora.id("toast").first().waitFor();
  });
});

test("joining by an invitation", async () => {
  const link = await nora.page.evaluate(() => navigator.clipboard.readText());
  for (const language of LANGUAGES) {
    priya = await Person.visit(browser, cluster, link, { locale: language });
    await priya.id("sign-up-name").fill("Priya Nair");
    await checkScreen(priya.page, `state-join-${language}`, SIZES, { dark: language === "en" });
    if (language !== "de") await priya.close();
  }
  priya.name = "Priya Nair";
  users.push(priya);
  await priya.id("sign-up-password").fill("correct horse battery");
  await priya.id("sign-up-submit").click();
  await priya.id("composer").waitFor();
});

test("a profile, the bell and the search", async () => {
  await priya.send("Morning! The new **start page** is ready for a last look.");
  await nora.sees("start page");
  await nora.send("The texts for the start page, in both languages.");
  await check(nora, "profile", async () => {
    await nora.message("last look").locator(".message-author").click();
    await nora.id("profile-card").waitFor();
  });
  await check(nora, "bell", async () => {
    await nora.id("room-notifications").click();
    await nora.id("room-level").waitFor();
  });
  await check(
    nora,
    "search",
    async () => {
      await nora.id("search").click();
      await nora.id("search-field").fill("start page");
      await nora.id("search-field").press("Enter");
      await nora.id("search-hit").nth(1).waitFor();
    },
    () => nora.id("close-panel").click(),
  );
});

test("messages that wait, fail and arrive", async () => {
  await nora.createRoom("launch");
  await nora.enter("launch");
  await nora.send("See you at two");
  await nora.sees("See you at two");
  await nora.context.setOffline(true);
  await banner("offline");
  await nora.send("I bring the cake");
  await check(nora, "offline", nothing, nothing);
  await nora.context.setOffline(false);
  await nora.committed(2);
  await banner("back");
  await checkScreen(nora.page, "state-back-de", { phone: SIZES.phone });

  // A room that was archived meanwhile refuses the message.
  await priya.joinRoom("launch");
  await nora.context.setOffline(true);
  await banner("offline");
  await nora.send("Too late");
  await priya.close();
  users.splice(users.indexOf(priya), 1);
  const owner = await Person.signIn(browser, cluster, "Nora Lind", "correct horse battery");
  await owner.id("composer").waitFor();
  await owner.enter("launch");
  await owner.id("room-settings").click();
  await owner.id("archive-room").click();
  await owner.id("confirm").click();
  await owner.page.locator(".bar-heading", { hasText: "archived" }).waitFor();
  await owner.close();
  await nora.context.setOffline(false);
  await nora.page.locator('[data-testid="message"][data-state="failed"]').waitFor({ timeout: 30_000 });
  await check(nora, "failed", nothing, nothing);
  await nora.id("dismiss").click();
});

test("sending is paused without a majority of the servers", async () => {
  await nora.enter("general");
  for (const name of await cluster.followers()) await cluster.pause(name);
  await nora.send("Is anybody there?");
  await banner("no-quorum");
  await nora.page.getByRole("button", { name: "Details" }).click();
  await nora.id("safety-meaning").waitFor();
  await nora.page.keyboard.press("Escape");
  await check(nora, "paused", nothing, nothing);
});
