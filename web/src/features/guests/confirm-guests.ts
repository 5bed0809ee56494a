// Every way of adding people to a room asks first if guests are among them.

import { membersWith } from "../../core/store/room-members.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { UserId } from "../../generated/api.ts";
import { isActiveGuest } from "./room-guests.ts";

/**
 * Returns the people to add. A user who may not add the guests can go on without them. Rejects with
 * `RequestCancelled` if the user adds no one.
 */
export async function confirmGuests(
  workspace: Workspace,
  room: RoomSync,
  people: readonly UserId[],
): Promise<readonly UserId[]> {
  const { userCache } = workspace;
  await userCache.require(people);
  const named = people.filter((id) => isActiveGuest(userCache.get(id)));
  if (named.length === 0) return people;
  const members = await membersWith(workspace, room, named);
  const guests = named.filter((id) => !members.has(id));
  if (guests.length === 0) return people;
  return (await import("./question.tsx")).askAboutGuests(workspace, room, people, guests);
}
