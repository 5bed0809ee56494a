// Which language is loaded, and what happens when its file is missing.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { de } from "../../../src/core/i18n/de.ts";
import { en } from "../../../src/core/i18n/en.ts";

let stored: string | null;
Object.defineProperty(globalThis, "localStorage", { value: { getItem: () => stored } });
Object.defineProperty(globalThis, "navigator", { value: { languages: ["fr-FR", "de-AT", "en"] } });
const { language, loading, loadLanguage, nameOf, words } = await import(
  "../../../src/core/i18n/language.ts"
);

beforeEach(() => {
  stored = null;
});

const missing = () => Promise.reject(new Error("missing"));

test("loads only the browser's first language that exists", async () => {
  await loadLanguage({ de: async () => de, en: () => assert.fail("not needed") });
  assert.equal(language.value, "de");
  assert.equal(words.value, de);
});

test("prefers the chosen language", async () => {
  stored = "en";
  await loadLanguage({ de: () => assert.fail("not needed"), en: async () => en });
  assert.equal(words.value, en);
});

test("shows another language if a file is missing", async () => {
  await loadLanguage({ de: missing, en: async () => en });
  assert.equal(language.value, "en");
  assert.equal(words.value, en);
});

test("reports that no file can be loaded", async () => {
  await loadLanguage({ de: missing, en: missing });
  assert.equal(loading.value, "failed");
});

test("names each language in itself", () => {
  assert.deepEqual([nameOf("en"), nameOf("de")], ["English", "Deutsch"]);
});
