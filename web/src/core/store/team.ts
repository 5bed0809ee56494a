// The team settings that members can read, such as the default rooms. Follows changes of these and of the public
// settings.

import { effect, signal, untracked } from "@preact/signals";

import type { ChangeTeam, TeamAnswer } from "../../generated/api.ts";
import * as api from "../http/api.ts";
import * as http from "../http/team.ts";
import { followList } from "./changes.ts";
import { newCid, session, settings } from "./session.ts";
import type { Workspace } from "./workspace.ts";

/** Undefined until they are loaded. */
export const teamSettings = signal<TeamAnswer | undefined>(undefined);

/** Counts loads, so that a slow response cannot replace a later one. */
let loads = 0;

/** Rejects with `RequestFailed`. */
export async function loadTeam(workspace: Workspace): Promise<void> {
  const load = ++loads;
  const answer = await http.team(workspace.engine.seen_slot);
  if (load === loads) teamSettings.value = answer;
}

/** Rejects with `RequestFailed`. */
export async function changeTeam(change: Omit<ChangeTeam, "cid">): Promise<void> {
  await http.changeTeam({ cid: newCid(), ...change });
  const known = teamSettings.peek();
  const url = change.call_url ?? known?.call_url;
  const rooms = change.default_rooms ?? known?.default_rooms ?? [];
  const { call_url: _, ...others } = known ?? {};
  const history = change.device_history ?? undefined;
  teamSettings.value = {
    ...others,
    default_rooms: rooms,
    ...(url && { call_url: url }),
    ...(history !== undefined && { device_history: history }),
    ...(typeof change.manager_webhooks === "boolean" && { manager_webhooks: change.manager_webhooks }),
    ...(change.huddles && { huddles: change.huddles }),
  };
}

/** Keeps the settings current for each user who signs in on this page. */
export function followTeam(): void {
  effect(() => {
    const current = session.value;
    return current.kind === "signed-in" ? untracked(() => follow(current.workspace)) : undefined;
  });
}

function follow(workspace: Workspace): () => void {
  const stop = followList(workspace, "settings", async () => {
    await loadTeam(workspace);
    settings.value = await api.settings();
  });
  return () => {
    loads += 1;
    stop();
    teamSettings.value = undefined;
  };
}
