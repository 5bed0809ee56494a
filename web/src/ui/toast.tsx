// Reports the result of an action, such as "Copied" or the reason of a refusal: on the screen, and
// to screen readers.

import { signal } from "@preact/signals";

import { announce } from "./announcer.tsx";

const DONE_MS = 4_000;
/** A refusal explains what to do, which takes longer to read. */
const FAILED_MS = 15_000;
const SHOWN_MAX = 3;

interface Toast {
  text: string;
  result: "done" | "failed";
}

export const toasts = signal<readonly Toast[]>([]);

export function tell(text: string, result: Toast["result"] = "done"): void {
  announce(text);
  const toast = { text, result };
  toasts.value = [...toasts.value.filter((one) => one.text !== text), toast].slice(-SHOWN_MAX);
  const end = () => {
    const selected = getSelection();
    const is_used =
      document.querySelector(".toast:hover") ??
      (selected?.isCollapsed === false && selected.anchorNode?.parentElement?.closest(".toast"));
    if (is_used) setTimeout(end, DONE_MS);
    else dismiss(toast);
  };
  setTimeout(end, result === "done" ? DONE_MS : FAILED_MS);
}

export function dismiss(toast: Toast): void {
  toasts.value = toasts.value.filter((one) => one !== toast);
}
