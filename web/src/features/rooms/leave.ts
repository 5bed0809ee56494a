// Leaves a room.

import { effect } from "@preact/signals";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { openRoom, showRoom } from "../../ui/navigation/route.ts";
import { tell } from "../../ui/toast.tsx";
import { confirmHooks, handOver } from "./managers.tsx";

export function leaveWarning(room: RoomSync): string {
  const text = allWords.value.people.room;
  return room.kind === "private" ? text.leaveHintPrivate : text.leaveHint;
}

export async function leave(workspace: Workspace, room: RoomSync): Promise<void> {
  await confirmHooks(workspace, room, workspace.user.id, "member");
  await handOver(workspace, room);
  await workspace.engine.leaveRoom(room.id);
  tell(allWords.value.people.room.leftNow(workspace.titleOf(room)));
  moveOnWhenGone(workspace, room);
}

/**
 * Opens another room once this one has left the list, which may happen after the answer. A user with
 * a draft stays: the request may have taken long, and they may be typing.
 */
export function moveOnWhenGone(workspace: Workspace, { id }: RoomSync): void {
  const stop = effect(() => {
    if (workspace.room(id) !== undefined) return;
    queueMicrotask(() => {
      stop();
      const hasDraft = workspace.storage.drafts.rooms.value.has(id);
      if (openRoom.value === id && !hasDraft) showRoom(undefined, "replace");
    });
  });
}
