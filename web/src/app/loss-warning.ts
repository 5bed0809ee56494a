// Lets the browser ask before the page is closed while something exists only in its memory: messages
// and other requests that the device could not store. All others survive.

import { computed, effect } from "@preact/signals";

import { words } from "../core/i18n/language.ts";
import { session } from "../core/store/session.ts";
import { tell } from "../ui/toast.tsx";

const workspace = computed(() =>
  session.value.kind === "signed-in" ? session.value.workspace : undefined,
);

const has_unstored = computed(
  () =>
    workspace.value?.outbox.value.some((entry) => !entry.is_stored && entry.seq === undefined) ??
    false,
);

const would_lose = computed(
  () => has_unstored.value || workspace.value?.has_unstored_requests.value === true,
);

export function warnBeforeLoss(): void {
  effect(() => {
    // Outside of the effect, which must not depend on the other toasts.
    if (has_unstored.value) queueMicrotask(() => tell(words.peek().recovery.notStored, "failed"));
  });
  effect(() => {
    // Only while it is needed: with such a listener, browsers do not keep the page for "back".
    if (would_lose.value) addEventListener("beforeunload", warn);
    else removeEventListener("beforeunload", warn);
  });
}

function warn(event: BeforeUnloadEvent): void {
  event.preventDefault();
}
