// The user's notification preferences, kept up to date with the changes made on other devices.

import { signal } from "@preact/signals";

import type { NotificationPreferences } from "../../generated/api.ts";
import { changeNotifications, notifications } from "../../core/http/notifications.ts";
import { Loader } from "../../core/store/loader.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { reportLanguage } from "./report-language.ts";

/** Undefined until they are loaded. */
export const preferences = signal<NotificationPreferences | undefined>(undefined);

let loading = Promise.resolve();

/** Waits for a change that is being loaded: the message right after a pause must already be silent. */
export async function currentPreferences(): Promise<NotificationPreferences> {
  await loading;
  const none = { paused_until_ms: 0, quiet_from: 0, quiet_until: 0, time_zone: "" };
  return preferences.peek() ?? { ...none, keywords: [], hide_text: false };
}

/** The request replaces all preferences, so `change` gets the server's: this device may have missed a change. */
export async function changePreferences(
  change: (stored: NotificationPreferences) => NotificationPreferences,
): Promise<void> {
  const changed = change((await notifications()).preferences);
  await changeNotifications({ cid: newCid(), preferences: changed });
  preferences.value = changed;
}

export function followPreferences({ engine, retries }: Workspace, until: AbortSignal): void {
  let stopReporting: (() => void) | undefined;
  const loader = new Loader(retries, () => {
    // One after the other, so that an older response cannot replace a newer one.
    const request = loading.then(async () => {
      const response = await notifications();
      if (until.aborted) return;
      preferences.value = response.preferences;
      stopReporting ??= reportLanguage(retries, response.language);
    });
    loading = request.catch(() => {});
    return request;
  });
  if (engine.status.kind === "ready") void loader.load();
  const stop = engine.watchUser((frame) => {
    // The gateway does not repeat a user event that was lost with a connection.
    const isOutdated =
      frame.t === "uev" ? frame.preferences : engine.hasMissedUserEvents || !preferences.peek();
    if (isOutdated) void loader.load();
  });
  until.addEventListener("abort", () => {
    stop();
    loader.stop();
    stopReporting?.();
    preferences.value = undefined;
  });
}
