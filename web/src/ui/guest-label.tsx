// Marks guests, so that nobody takes an outsider for a colleague.

import { words } from "../core/i18n/language.ts";
import type { Workspace } from "../core/store/workspace.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import type { Person, UserId } from "../generated/api.ts";
import { useWorkspace } from "./use-workspace.ts";

/** Follows the name of a person or a room. Only the name of a direct room consists of people. */
export function GuestLabel({ of }: { of: UserId | RoomSync | undefined }) {
  const { userCache, user } = useWorkspace();
  const people = typeof of === "number" ? [of] : (of?.people.filter((id) => id !== user.id) ?? []);
  const count = people.filter((id) => userCache.get(id)?.role === "guest").length;
  if (count === 0) return null;
  const text = words.value.timeline;
  return (
    <span class="name-label guest-label" data-testid="guest-label">
      {people.length > 1 ? text.guests(count) : text.guest}
    </span>
  );
}

/** Such as "Gus (guest)", where only text fits. */
export function labelledName(workspace: Workspace, person: Person): string {
  const { name } = workspace.named(person);
  return workspace.isGuest(person.id) ? words.value.timeline.guestName(name) : name;
}
