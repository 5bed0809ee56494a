// Gives a component the active guests of a room.

import { useEffect } from "preact/hooks";

import { LIST_PAGE, members } from "../../core/http/api.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { UserId } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { isActiveGuest, RoomGuests } from "./room-guests.ts";

const byRoom = new WeakMap<RoomSync, RoomGuests>();

export function useGuests(room: RoomSync): readonly UserId[] {
  const workspace = useWorkspace();
  const guests = room.kind === "direct" || room.is_system ? undefined : guestsOf(workspace, room);
  useEffect(() => guests?.follow(), [guests]);
  return guests?.ids ?? room.people.filter((id) => isActiveGuest(workspace.userCache.get(id)));
}

function guestsOf({ retries, userCache, engine }: Workspace, room: RoomSync): RoomGuests {
  const fetch = async () => {
    const ids: UserId[] = [];
    for (;;) {
      const page = await members(room.id, engine.seen_slot, {
        guests: true,
        limit: LIST_PAGE,
        offset: ids.length,
      });
      ids.push(...page.items.map(({ id }) => id));
      if (!page.hasMore) return ids;
    }
  };
  const guests = byRoom.get(room) ?? new RoomGuests({ ...retries, room, userCache, fetch });
  byRoom.set(room, guests);
  return guests;
}
