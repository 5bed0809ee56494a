// Moves a room to another section of the sidebar, for its menu and for dragging.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { attempt, reasonOf } from "../../ui/attempt.ts";
import { tell } from "../../ui/toast.tsx";
import { ownName, type SectionId } from "./placement.ts";
import { moveRoom, ROOMS_MAX, SECTIONS_MAX } from "./section-changes.ts";
import { changeSections } from "./section-sync.ts";

/** Rejects with `RequestFailed`. */
export async function moveToSection(workspace: Workspace, room: RoomSync, section: SectionId): Promise<void> {
  const favourite = section === "favourites";
  // A favourite remembers its section, and returns there when the user removes its star.
  if (!favourite) await changeSections(workspace, moveRoom(room.id, ownName(section)));
  if (room.favourite !== favourite)
    void attempt(workspace.engine.setNotifications(room.id, room.level, favourite, room.muted_until_ms));
}

export function reportFailedMove(error: unknown): void {
  const isFull = error instanceof RequestFailed && error.code === "bad_request";
  const limit = allWords.value.organise.limit({ sections: SECTIONS_MAX, rooms: ROOMS_MAX });
  tell(isFull ? limit : reasonOf(error), "failed");
}
