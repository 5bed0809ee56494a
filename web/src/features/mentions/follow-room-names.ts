// Looks up the names behind `#` for each user who signs in on this page.

import { effect, untracked } from "@preact/signals";

import { get } from "../../core/http/api.ts";
import { onListChanged } from "../../core/store/changes.ts";
import { roomNames } from "../../core/store/names.ts";
import { RoomNames } from "../../core/store/room-names.ts";
import { session } from "../../core/store/session.ts";
import { spreadMs, type Workspace } from "../../core/store/workspace.ts";
import type { RoomNamesAnswer } from "../../generated/api.ts";
import { openRoom } from "../../ui/navigation/route.ts";

export function followRoomNames(): void {
  effect(() => {
    const current = session.value;
    return current.kind === "signed-in" ? untracked(() => follow(current.workspace)) : undefined;
  });
}

function follow(workspace: Workspace): () => void {
  const store = new RoomNames({
    ...workspace.retries,
    fetch: async (names) => {
      const query = new URLSearchParams({ names: names.join(), min_slot: `${workspace.engine.seen_slot}` });
      return (await get<RoomNamesAnswer>(`api/v1/room-names?${query}`)).names ?? [];
    },
    joined: (id) => workspace.room(id),
    spreadMs: () => untracked(() => spreadMs(workspace.room(openRoom.value)?.members ?? 0)),
  });
  roomNames.value = store;
  // Also reported when a room becomes private or is deleted, and when the user's role changes.
  let isStart = !workspace.userCache.hasStarted;
  const stop = onListChanged(workspace, "settings", () => {
    if (!isStart) store.forget();
    isStart = false;
  });
  return () => {
    stop();
    store.stop();
    roomNames.value = undefined;
  };
}
