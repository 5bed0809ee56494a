// Loads the table of emoji only for a text that may name one.

const EMOJI_NAME = /:[a-z0-9_+-]+:/;

/** Replaces `:tada:` by 🎉; without the table of emoji, which may not load, the text stays. */
export async function withEmoji(text: string): Promise<string> {
  if (!EMOJI_NAME.test(text)) return text;
  return import("./emoji.ts").then(
    ({ replaceEmojiNames }) => replaceEmojiNames(text),
    () => text,
  );
}
