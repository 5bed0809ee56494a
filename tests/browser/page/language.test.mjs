// The files of the languages: one is loaded at the start, and none is needed for a page without them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster } = await setUp();
const heading = (person) => person.page.locator("h1").first().textContent();

/** Visits the page while the files of these languages cannot be loaded. */
async function visitWithout(languages, locale) {
  const person = await Person.visit(browser, cluster, "about:blank", {
    locale,
    serviceWorkers: "block",
  });
  const requested = [];
  person.page.on("request", (request) => requested.push(request.url()));
  const missing = new RegExp(`/assets/(${languages.join("|") || "none"})-[^/]+\\.js$`);
  await person.page.route(missing, (route) => route.abort());
  await person.page.goto(cluster.url);
  const loads = (language) => requested.some((url) => url.includes(`/assets/${language}-`));
  return { person, loads };
}

test("starts in the language of the browser, and loads no other one", async () => {
  const { person, loads } = await visitWithout([], "de-AT");
  await person.id("sign-up-name").waitFor();
  assert.equal(await heading(person), "Konto erstellen");
  await expect(person.page.locator("html")).toHaveAttribute("lang", "de");
  assert.deepEqual([loads("de"), loads("en")], [true, false]);
  await person.id("language").selectOption("en");
  await person.page.getByRole("heading", { name: "Create your account" }).waitFor();
  await person.close();
});

test("shows another language, or a way to load the page again, if files are missing", async () => {
  const { person } = await visitWithout(["de"], "de");
  await person.id("sign-up-name").waitFor();
  assert.equal(await heading(person), "Create your account");
  await person.close();

  const { person: lost } = await visitWithout(["de", "en"], "de");
  await lost.page.getByText("Can't load the page.").waitFor();
  await lost.close();
});

test("sets up a new account for its region, and stores only its language for offline use", async () => {
  const aki = await Person.open(browser, cluster, "Aki", { locale: "ja-JP", timezoneId: "Asia/Calcutta" });
  await aki.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const stored = await aki.page.evaluate(async () => {
    const files = [...document.querySelectorAll('meta[name="texts"]')];
    return Promise.all(files.map(async ({ lang, content }) => ((await caches.match(content)) ? lang : [])));
  });
  assert.deepEqual(stored.flat(), ["ja", "ja"]);
  await aki.id("composer-emoji").click();
  await aki.id("find-emoji").fill("ロケット");
  await aki.page.getByLabel("ロケット", { exact: true }).click();
  await expect(aki.id("composer")).toHaveValue(/🚀/);

  await aki.chooseLanguage("en");
  await aki.id("open-account-menu").click();
  await expect(aki.id("language").locator('[value="ja"]')).toHaveText("日本語 (machine-translated)");
  await expect(aki.id("language").locator("option", { hasNotText: "machine-translated" })).toHaveText(["English"]);
  await aki.id("account").click();
  const zone = aki.id("account-time-zone");
  await expect(zone).toHaveValue("Asia/Kolkata");
  await zone.fill("Atlantis");
  await aki.id("account-save").click();
  await expect(aki.id("account-time-zone-hint")).toContainText("Choose a time zone from the list");
  await checkScreen(aki.page, "time-zone");
  await aki.id("detect-time-zone").click();
  await expect(zone).toHaveValue("Asia/Kolkata");
  await aki.close();
});
