// The language of the page: that of the browser, unless the user chooses another one. Each language
// is a file of its own, which is loaded when it is shown. A new language needs a line in `FILES`.
// Tests: test/core/i18n/language.test.ts

import { batch, computed, type ReadonlySignal, signal } from "@preact/signals";

import type { Words } from "./en.ts";

const FILES = {
  en: () => import("./en.ts").then((file) => file.en),
  de: () => import("./de.ts").then((file) => file.de),
} satisfies Record<string, () => Promise<Words>>;
const KEY = "chatterbox.language";

export type Language = keyof typeof FILES;
export const LANGUAGES = Object.keys(FILES) as Language[];

const table = signal<Words | undefined>(undefined);

export const language = signal<Language>("en");
/** `words` may be read once they are `loaded`. */
export const loading = signal<"pending" | "loaded" | "failed">("pending");
export const words = computed<Words>(() => {
  if (table.value === undefined) throw new Error("no language is loaded");
  return table.value;
});

/** The texts of a part that is loaded on demand, in the language of the page. */
export function inLanguage<Table>(tables: Record<Language, Table>): ReadonlySignal<Table> {
  return computed(() => tables[language.value]);
}

/** Loads the user's language, or another one if its file cannot be loaded. */
export async function loadLanguage(files: Record<Language, () => Promise<Words>> = FILES) {
  const wanted = preferred();
  for (const one of [wanted, ...LANGUAGES.filter((other) => other !== wanted)]) {
    try {
      show(one, await files[one]());
      return;
    } catch {
      // The next language is better than a page without words.
    }
  }
  loading.value = "failed";
}

/** Fails if the file cannot be loaded; the page then has the language after a reload. */
export async function choose(chosen: Language): Promise<void> {
  localStorage.setItem(KEY, chosen);
  show(chosen, await FILES[chosen]());
}

/** In the language itself, such as Deutsch. */
export function nameOf(one: Language): string {
  return new Intl.DisplayNames([one], { type: "language" }).of(one) ?? one;
}

function show(one: Language, loaded: Words): void {
  batch(() => {
    language.value = one;
    table.value = loaded;
    loading.value = "loaded";
  });
}

function preferred(): Language {
  const chosen = localStorage.getItem(KEY);
  if (isLanguage(chosen)) return chosen;
  return navigator.languages.map((tag) => tag.split("-")[0]).find(isLanguage) ?? "en";
}

function isLanguage(value: string | null | undefined): value is Language {
  return value !== null && value !== undefined && Object.hasOwn(FILES, value);
}
