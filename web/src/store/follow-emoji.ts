// Loads the custom emoji of the signed-in user's team, and again whenever they change.

import { effect, untracked } from "@preact/signals";

import { customEmoji } from "../emoji/custom.ts";
import { emoji } from "../http/pictures.ts";
import { backoffMs } from "../socket/backoff.ts";
import { RequestFailed } from "../sync/history.ts";
import { onListChanged } from "./changes.ts";
import { session } from "./session.ts";
import type { Workspace } from "./workspace.ts";

/** Only the answer to the latest request counts. */
let latest = 0;

export function followEmoji(): void {
  effect(() => {
    const current = session.value;
    if (current.kind !== "signed-in") return;
    const { workspace } = current;
    const stop = onListChanged(workspace, "emoji", (slot) => void loadEmoji(workspace, slot));
    untracked(() => void loadEmoji(workspace));
    return () => {
      stop();
      latest += 1;
      customEmoji.value = new Map();
    };
  });
}

/** Never rejects: the old list stays until a request succeeds. */
export async function loadEmoji(workspace: Workspace, slot = workspace.engine.seen_slot): Promise<void> {
  const own = ++latest;
  for (let attempt = 0; own === latest; attempt += 1) {
    try {
      const entries = await emoji(slot);
      // A new map would render every message with a colon again, after each connect.
      const isSame = JSON.stringify(entries) === JSON.stringify([...customEmoji.peek().values()]);
      if (own === latest && !isSame) customEmoji.value = new Map(entries.map((one) => [one.name, one]));
      return;
    } catch (error) {
      // Without a connection, the next connect loads the list.
      const isConnected = workspace.status.peek().kind === "ready";
      if (!(error instanceof RequestFailed && error.temporary && isConnected)) return;
      await new Promise((resolve) => setTimeout(resolve, backoffMs(attempt, Math.random)));
    }
  }
}
