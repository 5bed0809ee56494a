// Loads the groups of the team, and again whenever they change. Loaded on demand.

import type { GroupsAnswer } from "../../generated/api.ts";
import { get } from "../http/api.ts";
import { followList } from "./changes.ts";
import { groups } from "./names.ts";
import type { Workspace } from "./workspace.ts";

/** Requests are numbered, so that a slow answer replaces no later one, nor that of another account. */
let requested = 0;
let shown = 0;

/** Rejects if the request fails; the old list then stays. */
export async function loadGroups({ engine }: Workspace): Promise<void> {
  const request = ++requested;
  const answer = await get<GroupsAnswer>(`api/v1/groups?min_slot=${engine.seen_slot}`);
  if (request <= shown) return;
  shown = request;
  groups.value = answer.groups;
}

/** Keeps `groups` up to date until the returned function is called. */
export function followGroups(workspace: Workspace): () => void {
  const stop = followList(workspace, "groups", () => loadGroups(workspace));
  return () => {
    stop();
    shown = requested;
    groups.value = undefined;
  };
}
