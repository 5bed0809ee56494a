// The managers of a room who have a manager's rights.

import type { PersonEntry } from "../../generated/api.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import type { Workspace } from "./workspace.ts";

export function canBeManager(person: PersonEntry | undefined): person is PersonEntry {
  return person?.active === true && person.role !== "guest" && person.role !== "bot";
}

/** In a large team, it lacks the managers who are still being loaded. */
export function managersOf({ userCache }: Workspace, room: RoomSync): PersonEntry[] {
  return room.managers.map((id) => userCache.get(id)).filter(canBeManager);
}
