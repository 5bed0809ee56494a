// Takes what the page has told one user off the screen when their session ends, because the next user of
// the browser may sign in without a reload. Tests: tests/browser/messages/lists.test.mjs

import { batch, effect } from "@preact/signals";

import { private_notes } from "../core/store/private-notes.ts";
import { discardShare } from "../features/installed-app/shared.ts";
import { known_commands } from "../features/slash-commands/integration-commands.ts";
import { session, team } from "../core/store/session.ts";
import { deleting, menu, profile } from "../ui/navigation/view-state.ts";
import { announce } from "../ui/announcer.tsx";
import { toasts } from "../ui/toast.tsx";

export function forgetUsers(): void {
  effect(() => (session.value.kind === "signed-in" ? forget : undefined));
}

function forget(): void {
  // The title names the open room, or the partner of a direct message.
  document.title = team.peek();
  batch(() => {
    private_notes.value = [];
    toasts.value = [];
    known_commands.value = menu.value = deleting.value = profile.value = undefined;
    // The live region keeps its last text, which may be a direct message.
    announce("");
  });
  void closeNotifications().catch(() => {});
  // Shared content is unsent work, which outlasts a session that expires: that one is loaded again first.
  if (session.peek().kind === "signed-out") void discardShare().catch(() => {});
}

/** The system keeps notifications, with the text of their messages, until they are closed. */
async function closeNotifications(): Promise<void> {
  const registration = await navigator.serviceWorker?.getRegistration();
  for (const notification of (await registration?.getNotifications()) ?? []) notification.close();
}
