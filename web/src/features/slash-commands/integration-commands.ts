// The slash commands of other programs. Loaded when a text begins with a slash.

import { signal } from "@preact/signals";

import type { CommandEntry } from "../../generated/api.ts";
import { programCommands } from "../../core/http/integrations.ts";

/** An admin may have added one since. */
const VALID_MS = 30_000;

export const known_commands = signal<readonly CommandEntry[] | undefined>(undefined);

let loaded_at = 0;
let loading: Promise<void> | undefined;

/** Without a connection, the last list counts. Fails if there is none. */
export async function loadCommands(): Promise<readonly CommandEntry[]> {
  if (known_commands.value === undefined || Date.now() - loaded_at > VALID_MS) {
    loading ??= programCommands()
      .then((commands) => {
        known_commands.value = commands;
        loaded_at = Date.now();
      })
      .finally(() => {
        loading = undefined;
      });
    await loading.catch((error: unknown) => {
      if (known_commands.value === undefined) throw error;
    });
  }
  return known_commands.value ?? [];
}
