// The members of a room, requested again only after someone may have joined or left.

import type { Person } from "../generated/api.ts";
import * as api from "../http/api.ts";
import type { RoomEvent } from "../sync/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import type { Workspace } from "./workspace.ts";

const loaded = new WeakMap<RoomSync, { version: string; members: Promise<Person[]> }>();

/** Returns the same promise until the members change or its request has failed. */
export function membersOf({ engine }: Workspace, room: RoomSync): Promise<Person[]> {
  const version = `${room.members}/${lastChange(room)}`;
  const known = loaded.get(room);
  if (known?.version === version) return known.members;
  const members = api.members(room.id, engine.seen_slot);
  loaded.set(room, { version, members });
  members.catch(() => loaded.delete(room));
  return members;
}

/** Whether the author of the event has come into the room or gone from it; undefined for other events. */
export function movement({ kind }: RoomEvent): "came" | "went" | undefined {
  if (kind === "joined" || kind === "added") return "came";
  return kind === "left" || kind === "removed" ? "went" : undefined;
}

/** The number of members does not show that one has left and another has joined. A gap may hide both. */
function lastChange({ log }: RoomSync): number {
  let last = 0;
  for (const piece of log.pieces) {
    if (piece.kind === "gap") last = piece.to;
    else for (const event of piece.events) if (movement(event) !== undefined) last = event.seq;
  }
  return last;
}
