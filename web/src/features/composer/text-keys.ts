// Distinguishes keys that enter text from shortcuts, for all keyboard layouts.
// Tests: test/features/composer/text-keys.test.ts

import { isShortcut } from "../../core/text/shortcut.ts";

/** The part of `KeyboardEvent` that is used. */
export interface Key {
  key: string;
  keyCode: number;
  altKey: boolean;
  ctrlKey: boolean;
  metaKey: boolean;
  getModifierState(name: string): boolean;
}

/**
 * Whether the key enters a character, or pastes. A space outside of a text field scrolls the page.
 * A dead key forms a character with the next key, so the focus must not move between the two.
 */
export function entersText(event: Key, is_mac: boolean): boolean {
  const { key, keyCode, altKey, ctrlKey, metaKey } = event;
  if (isShortcut(event, "v") || isShortcut(event, "v", true)) return true;
  // 229: an input method handles the key, and the character is not known yet.
  const is_character =
    key !== "Dead" && (keyCode === 229 || ([...key].length === 1 && key !== " "));
  // The option key of a Mac is the AltGr key of other keyboards: it enters @ in a German layout.
  const is_alt_gr = event.getModifierState("AltGraph") || (is_mac && altKey && !ctrlKey);
  return is_character && !metaKey && (is_alt_gr || !(altKey || ctrlKey));
}
