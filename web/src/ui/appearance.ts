// Light or dark: as the system, unless the user chooses one of them on this device.

import { effect, signal } from "@preact/signals";

const KEY = "chatterbox.appearance";
export const APPEARANCES = ["light", "dark", "system"] as const;
export type Appearance = (typeof APPEARANCES)[number];

export const appearance = signal<Appearance>(
  APPEARANCES.find((one) => one === localStorage.getItem(KEY)) ?? "system",
);

export function chooseAppearance(chosen: Appearance): void {
  localStorage.setItem(KEY, chosen);
  appearance.value = chosen;
}

// tokens.css has the colours.
effect(() => {
  document.documentElement.dataset["appearance"] = appearance.value;
});
