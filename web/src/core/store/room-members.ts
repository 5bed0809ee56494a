// The members of a room, requested again only after someone may have joined or left.

import type { Person, UserId } from "../../generated/api.ts";
import * as api from "../http/api.ts";
import { isCardUpdate, type RoomEvent, type Seq } from "../protocol/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import type { Workspace } from "./workspace.ts";

const loaded = new WeakMap<RoomSync, { version: string; members: Promise<api.ListPage<Person>> }>();

/** The first page. Returns the same promise until the members change or its request has failed. */
export function membersOf({ engine }: Workspace, room: RoomSync): Promise<api.ListPage<Person>> {
  const version = membersVersion(room);
  const known = loaded.get(room);
  if (known?.version === version) return known.members;
  const members = api.members(room.id, engine.seen_slot, { limit: api.LIST_PAGE });
  loaded.set(room, { version, members });
  members.catch(() => loaded.delete(room));
  return members;
}

/** The first page of members, and every other member among `users`. Rejects with `RequestFailed`. */
export async function membersWith(
  workspace: Workspace,
  room: RoomSync,
  users: readonly UserId[],
): Promise<Set<UserId>> {
  const { items, hasMore } = await membersOf(workspace, room);
  const members = new Set(items.map(({ id }) => id));
  const unknown = hasMore ? [...new Set(users)].filter((id) => id > 0 && !members.has(id)) : [];
  while (unknown.length > 0) {
    const page = await api.members(room.id, workspace.engine.seen_slot, {
      ids: unknown.splice(0, api.IDS_MAX),
    });
    for (const { id } of page.items) members.add(id);
  }
  return members;
}

/** Changes when someone may have joined or left. */
export function membersVersion(room: RoomSync): string {
  return `${room.members}/${lastChange(room)}`;
}

/** Whether nothing has happened after the event `seq` except that people joined, left or voted. */
export function hasOnlyMovements({ log }: Pick<RoomSync, "log">, seq: Seq): boolean {
  for (let later = log.last; later > seq; later -= 1) {
    const event = log.find(later);
    if (event === undefined || (movement(event) === undefined && !isCardUpdate(event))) return false;
  }
  return true;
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
