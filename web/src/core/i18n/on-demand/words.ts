// The texts of the first screen together with those that the parts loaded on demand share. Nothing in
// the first load may import this file.

import { computed } from "@preact/signals";

import { inLanguage, words } from "../language.ts";
import { de } from "./de.ts";
import { en } from "./en.ts";

const onDemand = inLanguage({ en, de });

export const allWords = computed(() => ({
  ...words.value,
  ...onDemand.value,
  people: { ...words.value.people, ...onDemand.value.people },
}));
