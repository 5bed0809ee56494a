// Decides who gets a welcome, and which rooms it suggests. Tests: test/features/onboarding/newcomer.test.ts

import type { RoomEvent } from "../../core/protocol/event.ts";
import type { RoomSummary, UserId } from "../../generated/api.ts";

export const NEW_FOR_MS = 86_400_000;
export const SUGGESTED_ROOMS_MAX = 3;

/**
 * Whether the user has joined a room within the last day, and done nothing else in it. An SSO or LDAP sign-in
 * does not say whether it has created the account, but every new member joins the team's first room.
 */
export function hasJustJoined(events: readonly RoomEvent[], user: UserId, nowMs: number): boolean {
  const [first, ...others] = events.filter(({ author }) => author.id === user);
  const isJoin = first?.kind === "joined" || first?.kind === "added";
  return isJoin && others.length === 0 && nowMs - first.ts < NEW_FOR_MS;
}

/** The largest public rooms that the user can join. */
export function suggestedRooms(rooms: readonly RoomSummary[]): RoomSummary[] {
  return rooms
    .filter(({ kind, joined, archived, members }) => kind === "public" && !joined && !archived && members > 0)
    .sort((a, b) => b.members - a.members || b.head - a.head)
    .slice(0, SUGGESTED_ROOMS_MAX);
}
