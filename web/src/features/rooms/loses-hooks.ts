// Whether a change in a room suspends the webhooks that someone has added to it (docs/admin/bots.md).
// Tests: test/features/rooms/loses-hooks.test.ts

import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { PersonEntry } from "../../generated/api.ts";

/** What the person stops being. */
export type Loss = "manager" | "member";

export function losesHooks(
  { id, role }: Pick<PersonEntry, "id" | "role">,
  room: Pick<RoomSync, "kind" | "managers">,
  loss: Loss,
): boolean {
  if (role === "member") return room.managers.includes(id);
  if (loss === "manager") return false;
  return role === "moderator" || ((role === "admin" || role === "owner") && room.kind === "private");
}
