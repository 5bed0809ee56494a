// A catalogue with its own files, for a feature that most visits never need: see scripts/texts/catalogues.mjs.

import { computed, signal } from "@preact/signals";

import { type Language, language } from "./language.ts";
import { textsOf } from "./message.ts";

/** `words` may be read once `load` has resolved. It then follows the user's language. */
export function catalogueOnUse<Texts>(
  files: Record<Language, () => Promise<{ default: Parameters<typeof textsOf>[0] }>>,
) {
  const loaded = signal<Texts | undefined>(undefined);
  const load = async (): Promise<void> => {
    const wanted = language.peek();
    const file = await files[wanted]();
    if (wanted !== language.peek()) return load();
    loaded.value = textsOf<Texts>(file.default);
  };
  // If the new language cannot be loaded, the previous one stays.
  language.subscribe(() => loaded.peek() !== undefined && void load().catch(() => {}));
  const words = computed(() => {
    if (loaded.value === undefined) throw new Error("a catalogue was read before it was loaded");
    return loaded.value;
  });
  return { words, load };
}
