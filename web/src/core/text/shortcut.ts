// Recognises shortcuts with Ctrl or Cmd on every keyboard layout.
// Tests: test/core/text/shortcut.test.ts

/** The part of `KeyboardEvent` that is used. */
export interface KeyPress {
  key: string;
  code?: string;
  altKey: boolean;
  ctrlKey: boolean;
  metaKey: boolean;
  shiftKey?: boolean;
}

/** A letter of another script, or a key that an input method has taken. */
const NOT_LATIN = /[^\p{sc=Latin}\p{sc=Common}]|^Process$/u;
const SIGN_CODES: Record<string, string> = { "/": "Slash", ".": "Period" };

/**
 * Whether the user pressed Ctrl or Cmd with `wanted`: a small letter, a digit, `/` or `.`.
 *
 * The character decides, wherever the layout has it: the key at the place of the American I is C in
 * Dvorak. The place decides only if the key has no Latin character, as in Russian, and for digits,
 * which Shift turns into other signs in each layout.
 */
export function isShortcut(event: KeyPress, wanted: string, withShift = false): boolean {
  const { key, code, altKey, ctrlKey, metaKey, shiftKey = false } = event;
  // Windows reports AltGr as Ctrl+Alt. Like the Option key of a Mac, it enters characters.
  if (altKey || ctrlKey === metaKey) return false;
  const signCode = SIGN_CODES[wanted];
  // Many layouts need Shift for a sign: the German `/` is Shift+7.
  if (signCode === undefined && shiftKey !== withShift) return false;
  if (/\d/.test(wanted)) return code === `Digit${wanted}`;
  if (NOT_LATIN.test(key)) return code === (signCode ?? `Key${wanted.toUpperCase()}`);
  return key.toLowerCase() === wanted;
}
