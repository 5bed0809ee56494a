// Loads the custom emoji of the signed-in user's team, and again whenever they change.

import { effect, untracked } from "@preact/signals";

import { customEmoji } from "../../core/store/custom-emoji.ts";
import { emoji } from "../../core/http/images.ts";
import { followList } from "../../core/store/changes.ts";
import { session } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";

/** Requests are numbered, so that a slow answer replaces no later one, nor that of another account. */
let requested = 0;
let shown = 0;

export function followEmoji(): void {
  effect(() => {
    const current = session.value;
    if (current.kind !== "signed-in") return;
    const { workspace } = current;
    const stop = untracked(() => followList(workspace, "emoji", () => loadEmoji(workspace)));
    return () => {
      stop();
      shown = requested;
      customEmoji.value = new Map();
    };
  });
}

/** Rejects with `RequestFailed`; the old list then stays. */
export async function loadEmoji(workspace: Workspace): Promise<void> {
  const request = ++requested;
  const entries = await emoji(workspace.engine.seen_slot);
  if (request <= shown) return;
  shown = request;
  // A new map would render every message with a colon again.
  const isSame = JSON.stringify(entries) === JSON.stringify([...customEmoji.peek().values()]);
  if (!isSame) customEmoji.value = new Map(entries.map((one) => [one.name, one]));
}
