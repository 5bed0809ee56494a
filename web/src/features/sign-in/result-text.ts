// Says what the result of a trip to a provider means.

import { words } from "../../core/i18n/language.ts";
import { signInWords } from "./texts/words.ts";

/** `result` comes from the address, so it is never shown itself. */
export function resultText(result: string): string {
  const { results } = signInWords.value;
  const { link_needed, not_admitted } = words.value.errors;
  return new Map(Object.entries({ ...results, link_needed, not_admitted })).get(result) ?? results.expired;
}
