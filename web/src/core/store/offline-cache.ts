// The last user of this device and their rooms, in localStorage: what the page shows when it is
// opened without a network.

import type { Joined, Me } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { accountName, storedName } from "./stored-name.ts";

const USER = storedName("last-user");

/** Browsers allow about 5 MB of localStorage, and drafts need it more. */
export const CACHED_ROOMS_MAX = 1_000;

export type CachedRoom = Pick<
  RoomSync,
  "id" | "name" | "members" | "is_system" | "kind" | "topic" | "archived" | "people" | "favourite" | "hidden"
>;

export function cachedUser(): Me | undefined {
  return read<Me>(USER);
}

export function cacheUser(user: Me): void {
  write(USER, { id: user.id, name: user.name });
}

export function clearCachedUser(): void {
  localStorage.removeItem(USER);
}

/** The heads are left out, because they are outdated: a restored cluster may have lower ones. */
export function cachedRooms(user: Me): Joined[] {
  return (read<Joined[]>(roomsKey(user)) ?? []).map((room) => ({
    ...room,
    head: 0,
  }));
}

/** Keeps the favourites and the rooms with the `latest` activity. */
export function cacheRooms(user: Me, rooms: readonly CachedRoom[], latest: ReadonlyMap<RoomId, number>): void {
  const ranked = rooms
    .map((room) => ({ room, rank: room.favourite ? Number.MAX_SAFE_INTEGER : (latest.get(room.id) ?? 0) }))
    .sort((a, b) => b.rank - a.rank);
  const kept = ranked.slice(0, CACHED_ROOMS_MAX).map(({ room }) => room);
  write(
    roomsKey(user),
    kept.map(({ id, name, members, is_system: system, kind, topic, archived, people, hidden }) => ({
      id,
      name,
      members,
      kind,
      ...(system && { system }),
      ...(topic !== "" && { topic }),
      ...(archived && { archived }),
      ...(hidden && { hidden }),
      ...(people.length > 0 && { people }),
    })),
  );
}

/** When something last happened in each room, in milliseconds since 1970. */
export function cachedActivity(user: Me): Map<RoomId, number> {
  return new Map(read<[RoomId, number][]>(activityKey(user)) ?? []);
}

export function cacheActivity(user: Me, latest: ReadonlyMap<RoomId, number>): void {
  write(activityKey(user), [...latest].sort(([, a], [, b]) => b - a).slice(0, CACHED_ROOMS_MAX));
}

function activityKey(user: Me): string {
  return `chatterbox.account.${accountName(user.id)}.activity`;
}

/** Has the prefix of `DeviceStorage`, so that signing out removes it together with the drafts. */
function roomsKey(user: Me): string {
  return `chatterbox.account.${accountName(user.id)}.rooms`;
}

function read<Value>(key: string): Value | undefined {
  try {
    const stored = localStorage.getItem(key);
    return stored === null ? undefined : (JSON.parse(stored) as Value);
  } catch {
    return undefined;
  }
}

function write(key: string, value: unknown): void {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // The quota is exceeded: the next start without a network shows older rooms, or none.
  }
}
