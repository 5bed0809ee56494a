// When two texts are the same name, and when one is found by the other. The state machine has the
// same rules (names.rs), and the cases in tests/support/cases/text.json hold for both.

/** Marks that people leave out when they type: accents, Hebrew and Arabic vowel signs, tatweel. */
const ACCENTS =
  /(?<![иу])\u0306|[\u0300-\u0305\u0307-\u036f\u0591-\u05bd\u05bf-\u05c7\u0610-\u061a\u0640\u064b-\u065f\u0670]/gu;

/** Letters without a removable accent, and typographic apostrophes: each with what people type. */
const LETTERS = "æae œoe øo łl đd ðd þth ħh ŧt يی ىی كک ’' ‘' ʼ'";
const PLAIN = new Map(LETTERS.split(" ").map((pair) => [pair.charAt(0), pair.slice(1)]));

/** Most names are ASCII, and a workspace may have thousands. */
function isPlain(text: string): boolean {
  return !/[^\0-\x7f]/.test(text);
}

/**
 * Equal for two ways to write the same name. Letter case, the encoding of accents, invisible
 * characters and the width of white space make no difference.
 */
export function foldName(name: string): string {
  const folded = isPlain(name)
    ? name.toLowerCase()
    : name
        .normalize()
        .replace(/\p{DI}/gu, "")
        .toLowerCase()
        .toUpperCase()
        .toLowerCase()
        .replace(/ς/g, "σ")
        .normalize();
  return folded.replace(/\p{White_Space}+/gu, " ").trim();
}

/**
 * For search and completion: a text is found if its folded form contains the folded input. Accents
 * and special letters make no difference either, so `lodz` finds `Łódź`.
 */
export function foldForSearch(text: string): string {
  if (isPlain(text)) return foldName(text);
  return foldName(text.normalize("NFKD").toLowerCase().replace(ACCENTS, "")).replace(
    /[^\0-ß]/g,
    (letter) => PLAIN.get(letter) ?? letter,
  );
}

/** Keyboards differ in U+FE0F, and people see one emoji. */
export function isSameEmoji(a: string, b: string): boolean {
  return a.replace(/\ufe0f/g, "") === b.replace(/\ufe0f/g, "");
}
