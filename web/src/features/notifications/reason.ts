// Whether a message notifies the user while the page is open. The state machine has the same rules for a
// closed page (features/notifications/queries.rs). Tests: test/features/notifications/reason.test.ts

import type { NotificationPreferences } from "../../generated/api.ts";
import type { MessageEvent, RoomEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { ROOM_MENTION } from "../../core/sync/unread.ts";
import { hasKeyword } from "./keywords.ts";
import { callIn } from "../video-calls/link.ts";

/** A device that wakes up may still receive older messages as live ones. Allows for an inexact clock. */
const CALL_AGE_MS_MAX = 120_000;

/** The part of `RoomSync` that is used. */
export type Room = Pick<RoomSync, "kind" | "level" | "muted_until_ms" | "is_system">;

export function notifies(
  room: Room,
  event: RoomEvent,
  own_id: number,
  preferences: NotificationPreferences,
  now: Date,
): event is MessageEvent {
  if (event.kind !== "message" || event.author.id === own_id || event.imported || room.is_system)
    return false;
  if (room.level === "nothing" || room.muted_until_ms > now.getTime()) return false;
  if (isQuiet(preferences, now)) return false;
  if (event.following) return true;
  if (event.thread_only)
    return event.mentions?.includes(own_id) === true || hasKeyword(event.body, preferences.keywords);
  return (
    room.kind === "direct" ||
    room.level === "all" ||
    event.mentions?.some((user) => user === own_id || user === ROOM_MENTION) === true ||
    hasKeyword(event.body, preferences.keywords)
  );
}

/** The call, if a message that notifies the user also rings. A huddle has no link. `address`: the team's URL for calls. */
export function ringingCall(
  room: Room,
  event: MessageEvent,
  address: string | undefined,
  now: Date,
): { link?: string } | undefined {
  if (room.kind !== "direct" || event.reply_to !== undefined || now.getTime() - event.ts >= CALL_AGE_MS_MAX)
    return undefined;
  if (event.huddle !== undefined) return event.huddle.ended_ms === undefined ? {} : undefined;
  const link = address && callIn(event.body, address);
  return link ? { link } : undefined;
}

/** By the clock of this device, which is where the person is. */
export function isQuiet(preferences: NotificationPreferences, now: Date): boolean {
  const { paused_until_ms, quiet_from, quiet_until } = preferences;
  if (paused_until_ms > now.getTime()) return true;
  const minute = now.getHours() * 60 + now.getMinutes();
  return quiet_from <= quiet_until
    ? quiet_from <= minute && minute < quiet_until
    : minute >= quiet_from || minute < quiet_until;
}
