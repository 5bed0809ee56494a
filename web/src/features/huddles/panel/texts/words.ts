// The texts of the huddle panel. Unlike other catalogues, this one is loaded on use.

import { computed, signal } from "@preact/signals";

import { language } from "../../../../core/i18n/language.ts";
import { textsOf } from "../../../../core/i18n/message.ts";
import { FILES, type Texts } from "../../../../generated/texts/huddle/index.ts";

const loaded = signal<Texts | undefined>(undefined);

export const panelWords = computed(() => {
  if (loaded.value === undefined) throw new Error("the texts of the huddle panel are not loaded");
  return loaded.value;
});

/** Loads the texts in the current language. */
export async function loadPanelWords(): Promise<void> {
  const wanted = language.peek();
  const file = await FILES[wanted]();
  if (wanted !== language.peek()) return loadPanelWords();
  loaded.value = textsOf<Texts>(file.default);
}
