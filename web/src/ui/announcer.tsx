// The live region, so that screen readers never get two announcements at once. toast.tsx renders it.

import { signal } from "@preact/signals";

const announcement = signal("");

export function announce(text: string): void {
  // Without a difference, screen readers stay silent when the same thing happens again.
  announcement.value = text === announcement.value ? `${text}\u00a0` : text;
}

export function Announcer() {
  return (
    <div class="hidden-visually" aria-live="polite" aria-atomic="true">
      {announcement.value}
    </div>
  );
}
