// The sidebar section that shows a room, by the id that `RoomSection` has.
// Tests: test/features/sidebar/placement.test.ts

import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { SidebarSection } from "../../generated/api.ts";

export type SectionId = "favourites" | "rooms" | "direct" | `own.${string}`;

type Room = Pick<RoomSync, "id" | "kind" | "favourite">;

/** Undefined for a built-in section. */
export function ownName(section: SectionId): string | undefined {
  return section.startsWith("own.") ? section.slice("own.".length) : undefined;
}

/** The section that a room moves to if it is dropped on `target`. Undefined if the room is there already. */
export function destinationOf(
  room: Room,
  target: SectionId,
  sections: readonly SidebarSection[],
): SectionId | undefined {
  const byKind = room.kind === "direct" ? "direct" : "rooms";
  const own = sections.find(({ rooms }) => rooms.includes(room.id));
  const current = room.favourite ? "favourites" : own === undefined ? byKind : `own.${own.name}`;
  const destination = target === "rooms" || target === "direct" ? byKind : target;
  return destination === current ? undefined : destination;
}
