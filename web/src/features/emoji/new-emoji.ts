// The rules for the name and the picture of a new custom emoji. Tests: test/core/store/custom-emoji.test.ts

export const EMOJI_NAME_MAX = 48;
export const EMOJI_KIB_MAX = 256;
export const EMOJI_SIDE_PX_MAX = 1024;
export const EMOJI_COUNT_MAX = 2000;
/** Admins have no limit of their own. */
export const EMOJI_PER_PERSON_MAX = 200;
export const EMOJI_TYPES = ["image/png", "image/jpeg", "image/gif", "image/webp"];

/** Also accepts the name as it is written in a message, and in capitals. Undefined if it is no name. */
export function emojiName(typed: string): string | undefined {
  const name = typed.trim().replace(/^:|:$/g, "").toLowerCase();
  return /^[a-z0-9_+-]+$/.test(name) && name.length <= EMOJI_NAME_MAX ? name : undefined;
}

/** `party_parrot` for `Party Parrot.gif`. */
export function nameFromFile(fileName: string): string {
  return fileName
    .replace(/\.\w+$/, "")
    .toLowerCase()
    .replaceAll("ß", "ss")
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .replace(/[^a-z0-9+-]+/g, "_")
    .replace(/^_|_$/g, "")
    .slice(0, EMOJI_NAME_MAX);
}
