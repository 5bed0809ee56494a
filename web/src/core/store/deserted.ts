// Finds the direct conversations that no one reads.

import type { RoomSync } from "../sync/room-sync.ts";
import type { Workspace } from "./workspace.ts";

/** Whether all other members of a direct room are deactivated. */
export function isDeserted(workspace: Workspace, room: RoomSync): boolean {
  if (room.kind !== "direct") return false;
  const others = room.people.filter((id) => id !== workspace.user.id);
  const isDeactivated = (id: number) => workspace.userCache.get(id)?.active === false;
  return others.length > 0 && others.every(isDeactivated);
}
