// The default rooms and the address for calls. Follows changes of these and of the public settings.

import { effect, signal, untracked } from "@preact/signals";

import type { ChangeTeam, TeamAnswer } from "../generated/api.ts";
import * as http from "../http/team.ts";
import { backoffMs } from "../socket/backoff.ts";
import { RequestFailed } from "../sync/history.ts";
import { onListChanged } from "./changes.ts";
import { loadSettings, newCid, session } from "./session.ts";
import type { Workspace } from "./workspace.ts";

/** Undefined until a gateway that has these settings has answered. */
export const teamSettings = signal<TeamAnswer | undefined>(undefined);

/** Counts loads, so that a slow response cannot replace a later one. */
let loads = 0;

/** Rejects with `RequestFailed`. */
export async function loadTeam(workspace: Workspace, slot = 0): Promise<void> {
  const load = ++loads;
  const answer = await http.team(Math.max(slot, workspace.engine.seen_slot));
  if (load === loads) teamSettings.value = answer;
}

/** Rejects with `RequestFailed`. */
export async function changeTeam(change: Omit<ChangeTeam, "cid">): Promise<void> {
  await http.changeTeam({ cid: newCid(), ...change });
  const known = teamSettings.peek();
  const url = change.call_url ?? known?.call_url;
  const rooms = change.default_rooms ?? known?.default_rooms ?? [];
  teamSettings.value = { default_rooms: rooms, ...(url && { call_url: url }) };
}

/** Keeps the settings current for each user who signs in on this page. */
export function followTeam(): void {
  effect(() => {
    const current = session.value;
    return current.kind === "signed-in" ? untracked(() => follow(current.workspace)) : undefined;
  });
}

function follow(workspace: Workspace): () => void {
  let retry: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  const reload = async (slot?: number, attempt = 0) => {
    clearTimeout(retry);
    try {
      await loadTeam(workspace, slot);
      await loadSettings();
    } catch (error) {
      // An older gateway refuses for good. The next connection tries again.
      if (isStopped || !(error instanceof RequestFailed && error.temporary)) return;
      retry = setTimeout(() => void reload(slot, attempt + 1), backoffMs(attempt, Math.random));
    }
  };
  // The listener is called a while after each connect, but the first screen needs the camera at once.
  let hasConnected = false;
  const stopWaiting = workspace.status.subscribe(({ kind }) => {
    if (kind !== "ready" || hasConnected) return;
    hasConnected = true;
    void reload();
  });
  const stopListening = onListChanged(workspace, "settings", (slot) => void reload(slot));
  return () => {
    isStopped = true;
    loads += 1;
    clearTimeout(retry);
    stopWaiting();
    stopListening();
    teamSettings.value = undefined;
  };
}
