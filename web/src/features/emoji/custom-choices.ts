// The custom emoji in the forms that the completion and the picker offer. Tests: test/core/store/custom-emoji.test.ts

import { computed } from "@preact/signals";

import type { Suggestion } from "../../core/text/completion.ts";
import type { Emoji } from "./catalogue.ts";
import { customEmoji } from "../../core/store/custom-emoji.ts";

export const customSuggestions = computed((): Suggestion[] =>
  [...customEmoji.value.keys()].map((name) => ({ name, insert: `:${name}:`, symbol: `:${name}:` })),
);

/** Their names have spaces, like those of the standard emoji and like the text that is searched for. */
export const customChoices = computed((): Emoji[] =>
  [...customEmoji.value.keys()].map((name) => ({
    text: `:${name}:`,
    name: name.replaceAll("_", " ").trim() || name,
  })),
);
