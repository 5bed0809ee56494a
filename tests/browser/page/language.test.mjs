// The files of the languages: one is loaded at the start, and none is needed for a page without them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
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
  await person.page.locator('button[lang="en"]').click();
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
