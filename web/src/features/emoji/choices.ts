// What the picker remembers on this device: the skin tone and the recent emoji.
// Tests: test/features/emoji/catalogue.test.ts

import type { DeviceStorage } from "../../core/store/device-storage.ts";

type Store = Pick<DeviceStorage, "read" | "write">;

export const RECENT_MAX = 24;

/** They follow the recent ones, and need nothing loaded: a reaction also works without a network. */
const POPULAR = [..."👍👎🙏👏🙌💪👀✅❌🎉🔥🚀💯💡🐛🚧😀😄😂🤣😊😍🥰😎🤔😮😢😭😡😅😉🙃🥳🤝👋⭐🍕🍰☕", "❤️"];

export function storedTone(store: Store): number {
  const tone = store.read("emoji-tone") ?? "";
  return /^[1-5]$/.test(tone) ? Number(tone) : 0;
}

export function storeTone(store: Store, tone: number): void {
  store.write("emoji-tone", String(tone));
}

function recent(store: Store): string[] {
  return store.read("emoji-recent")?.split(" ") ?? [];
}

export function recentAndPopular(store: Store): string[] {
  return [...new Set([...recent(store), ...POPULAR])];
}

/** `emoji` has no skin tone, so that it follows a later change of the tone. */
export function storeRecent(store: Store, emoji: string): void {
  store.write("emoji-recent", [...new Set([emoji, ...recent(store)])].slice(0, RECENT_MAX).join(" "));
}
