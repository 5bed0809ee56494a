// Recognizes a message that is shown large. Tests: test/features/emoji/catalogue.test.ts

const LARGE_EMOJI_MAX = 8;

const ONLY_EMOJI = new RegExp(`^\\s*(?:\\p{RGI_Emoji}\\ufe0f?\\s*){1,${LARGE_EMOJI_MAX}}$`, "v");

export function isOnlyEmoji(text: string): boolean {
  // The long pattern is compiled at its first use, which a text with a letter is spared.
  return !/[a-z]/i.test(text) && ONLY_EMOJI.test(text);
}
