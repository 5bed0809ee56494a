// Permission check for the room management controls.

import type { Workspace } from "./workspace.ts";
import type { RoomSync } from "../sync/room-sync.ts";

/** Returns true if the user is a moderator or created the room. The gateway checks the permission again. */
export function mayManage(workspace: Workspace, room: RoomSync): boolean {
  if (workspace.may_moderate || room.isCreator || room.controls?.creator === workspace.user.id) return true;
  // A room that the user has just created has no `isCreator` yet.
  return room.log.pieces.some(
    (piece) =>
      piece.kind === "loaded" &&
      piece.events.some((event) => event.kind === "created" && event.author.id === workspace.user.id),
  );
}

/** Whether the user may remove other people's messages. `room` is undefined if the user is not a member. */
export function mayModerate(workspace: Workspace, room: RoomSync | undefined): boolean {
  return (
    workspace.may_moderate || (room !== undefined && room.kind !== "direct" && mayManage(workspace, room))
  );
}
