// The cluster events that the page has loaded, oldest first.

import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useLatest } from "../../ui/use-latest.ts";

type NoticeEvent = Extract<RoomEvent, { kind: "notice" }>;

/** The room in which the cluster reports what happens to it. */
export function clusterRoom(workspace: Workspace): RoomSync | undefined {
  return workspace.rooms.value.findLast((room) => room.is_system);
}

export function useClusterEvents(workspace: Workspace): NoticeEvent[] {
  const room = clusterRoom(workspace);
  useLatest(room);
  if (room === undefined) return [];
  return room.log.pieces
    .flatMap((piece) => (piece.kind === "loaded" ? piece.events : []))
    .filter((event) => event.kind === "notice");
}
