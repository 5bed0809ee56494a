// The last user of this device and their rooms, in localStorage: what the page shows until a gateway
// has answered.

import type { Joined, Me } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { deleteHistory } from "./history-database.ts";
import { accountName, storedName } from "./stored-name.ts";

const USER = storedName("last-user");

/** Browsers allow about 5 MB of localStorage, and drafts need it more. */
export const CACHED_ROOMS_MAX = 1_000;

export type CachedRoom = Pick<
  RoomSync,
  "id" | "name" | "members" | "is_system" | "kind" | "topic" | "archived" | "people" | "favourite" | "hidden"
> &
  Partial<Pick<RoomSync, "level" | "controls" | "managers">>;

export function cachedUser(): Me | undefined {
  return read<Me>(USER);
}

export function cacheUser(user: Me): void {
  write(USER, user);
}

/**
 * What outlasts a session that expires or is revoked: unsent texts, which must not be lost without a warning,
 * and the settings of this device. Signing out deletes these too.
 */
const OUTLASTS_SESSION = /^(draft\.|scheduling\.|collapsed\.(?!own\.)|(notifications|sound|away|welcome)$)/;

/** Deletes what the server has sent to a user whose session has ended. `user`: by default the cached one. */
export async function clearCachedUser(user = cachedUser()?.id): Promise<void> {
  if (user === cachedUser()?.id) localStorage.removeItem(USER);
  if (user !== undefined) {
    const prefix = `chatterbox.account.${accountName(user)}.`;
    const keysOf = (storage: Storage) => Object.keys(storage).filter((key) => key.startsWith(prefix));
    for (const key of keysOf(localStorage))
      if (!OUTLASTS_SESSION.test(key.slice(prefix.length))) localStorage.removeItem(key);
    for (const key of keysOf(sessionStorage)) sessionStorage.removeItem(key);
  }
  await deleteHistory();
}

/** The heads are left out, because they are outdated: a restored cluster may have lower ones. */
export function cachedRooms(user: Me): Joined[] {
  return readList<Joined>(roomsKey(user))
    .filter((room) => typeof room?.name === "string")
    .map((room) => ({ ...room, head: 0 }));
}

/** Keeps the favourites and the rooms with the `latest` activity. */
export function cacheRooms<Room extends CachedRoom>(
  user: Me,
  rooms: readonly Room[],
  latest: ReadonlyMap<RoomId, number>,
  nameOf = (room: Room) => room.name,
): void {
  const ranked = rooms
    .map((room) => ({ room, rank: room.favourite ? Number.MAX_SAFE_INTEGER : (latest.get(room.id) ?? 0) }))
    .sort((a, b) => b.rank - a.rank);
  const kept = ranked.slice(0, CACHED_ROOMS_MAX).map(({ room }) => ({ ...room, name: nameOf(room) }));
  write(
    roomsKey(user),
    kept.map(({ id, name, members, is_system: system, kind, topic, archived, people, hidden, favourite, level, controls, managers }) => ({
      id,
      name,
      members,
      kind,
      ...(system && { system }),
      ...(topic !== "" && { topic }),
      ...(archived && { archived }),
      ...(hidden && { hidden }),
      ...(favourite && { favourite }),
      ...(level !== "mentions" && { level }),
      controls,
      ...(managers?.length && { managers }),
      ...(people.length > 0 && { people }),
    })),
  );
}

/** When something last happened in each room, in milliseconds since 1970. */
export function cachedActivity(user: Me): Map<RoomId, number> {
  return new Map(readList<[RoomId, number]>(activityKey(user)).filter(Array.isArray));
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

function readList<Item>(key: string): Item[] {
  const list = read<Item[]>(key);
  return Array.isArray(list) ? list : [];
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
