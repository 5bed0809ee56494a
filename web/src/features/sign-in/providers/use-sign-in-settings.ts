// Loads the team's rules and providers, and keeps them up to date while they are shown.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { ProviderEntry, SignInSettings } from "../../../generated/api.ts";
import { signInSettings } from "./http.ts";
import { onListChanged } from "../../../core/store/changes.ts";
import { reasonOf } from "../../../ui/attempt.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";

/** No frame reports the result of a sync. */
const SYNC_POLL_MS = 3_000;

export interface SettingsProps {
  settings: SignInSettings;
  isOwner: boolean;
  /** Never rejects. */
  reload(): Promise<void>;
}

export function syncMinutes({ provider }: ProviderEntry): number {
  return provider.directory?.compare_minutes ?? provider.openid?.recheck_minutes ?? 0;
}

export function useSignInSettings() {
  const workspace = useWorkspace();
  const found = useSignal<SignInSettings | undefined>(undefined);
  const failure = useSignal<string | undefined>(undefined);
  /** Requests are numbered, so that a slow answer replaces no later one. */
  const numbers = useRef({ requested: 0, shown: 0 }).current;
  const reload = async () => {
    const request = ++numbers.requested;
    try {
      const answer = await signInSettings();
      if (request < numbers.shown) return;
      numbers.shown = request;
      found.value = answer;
    } catch (error) {
      failure.value = reasonOf(error);
    }
  };
  useEffect(() => {
    void reload();
    return onListChanged(workspace, "settings", () => void reload());
  }, []);
  const maySync = found.value?.providers.some(({ provider }) => provider.enabled) ?? false;
  useEffect(() => {
    if (!maySync) return;
    const timer = setInterval(() => void reload(), SYNC_POLL_MS);
    return () => clearInterval(timer);
  }, [maySync]);
  return { settings: found.value, failure, reload };
}
