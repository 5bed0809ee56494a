// The user's notification preferences, kept up to date with the changes made on other devices.

import { signal } from "@preact/signals";

import type { NotificationPreferences } from "../generated/api.ts";
import { notifications } from "../http/notifications.ts";
import type { Workspace } from "../store/workspace.ts";

const RETRY_MS = 5_000;

/** Undefined until they are loaded. */
export const preferences = signal<NotificationPreferences | undefined>(undefined);

let loading = Promise.resolve();

/** Waits for a change that is being loaded: the message right after a pause must already be silent. */
export async function currentPreferences(): Promise<NotificationPreferences> {
  await loading;
  const none = { paused_until_ms: 0, quiet_from: 0, quiet_until: 0, time_zone: "" };
  return preferences.peek() ?? { ...none, keywords: [], hide_text: false };
}

export function followPreferences({ engine }: Workspace, until: AbortSignal): void {
  let retry: number | undefined;
  const load = () => {
    clearTimeout(retry);
    // One after the other, so that an older response cannot replace a newer one.
    loading = loading.then(async () => {
      const response = await notifications().catch(() => undefined);
      if (until.aborted) return;
      if (response !== undefined) preferences.value = response.preferences;
      else if (engine.status.kind === "ready") retry = window.setTimeout(load, RETRY_MS);
    });
  };
  load();
  // The gateway does not repeat a user event that was lost with a connection.
  const stop = engine.watchUser((frame) => {
    if (frame.t !== "uev" || frame.preferences) load();
  });
  until.addEventListener("abort", () => {
    stop();
    clearTimeout(retry);
    preferences.value = undefined;
  });
}
