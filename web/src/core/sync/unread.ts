// Unread counts, recomputed from the loaded events and the read marker instead of being kept as
// counters that could become wrong (claim C5 of docs/consensus.md). For events that are not loaded,
// the gateway's count is used. Tests: test/core/sync/unread.test.ts

import type { Random } from "../clock/clock.ts";
import type { NotificationLevel } from "../../generated/api.ts";
import { type Changes, changesOf, currentMessage, EXPIRIES } from "./current-message.ts";
import { type MessageEvent, type RoomEvent, type Seq, threadOf } from "../protocol/event.ts";
import { READ_INTERVAL_MS } from "../protocol/limits.ts";
import { isMissing, type Piece, type RoomLog } from "./room-log.ts";

/** Counts stop here, as in the gateway; the page shows "99+". */
export const UNREAD_MAX = 100;

/** Stands for `@room` in the `mentions` of a message. */
export const ROOM_MENTION = 0;

export interface Unread {
  count: number;
  /** Whether there may be more than `count`. */
  more: boolean;
  /** Unread messages that mention the user or `@room`, and that the user has not answered. */
  mentions: number;
}

/** The gateway's count of the events after `read`, up to `head`. */
export interface GatewayCount extends Unread {
  read: Seq;
  head: Seq;
}

export interface UnreadQuery {
  pieces: readonly Piece[];
  head: Seq;
  read: Seq;
  own_id: number;
  gateway_count?: GatewayCount | undefined;
  /** Only for a direct room, where every message counts as a mention unless its author is blocked. */
  blocked?: ReadonlySet<number> | undefined;
}

const NOTHING: Unread = { count: 0, more: false, mentions: 0 };

/** Only messages of others count, neither imported ones nor other events. Threads count their replies. */
export function countsAsUnread(event: RoomEvent, own_id: number): boolean {
  return event.kind === "message" && event.author.id !== own_id && !event.thread_only && !event.imported;
}

/**
 * The first event after `read` that is unread or not loaded, or else the next event of the room. The read
 * marker can move up to there without passing a message that the user has not seen.
 */
export function firstUnreadAfter(
  log: Pick<RoomLog, "find" | "pieces">,
  read: Seq,
  ownId: number,
  wasSeen?: (message: MessageEvent) => boolean,
): Seq {
  const changes = changesOf(log.pieces);
  for (let seq = read + 1; ; seq += 1) {
    const event = log.find(seq);
    if (event === undefined) {
      const gap = log.pieces.find(({ to }) => to >= seq);
      if (gap === undefined || isMissing(gap)) return seq;
      seq = gap.to;
      continue;
    }
    if (event.kind !== "message" || !countsAsUnread(event, ownId) || wasSeen?.(event)) continue;
    if (!currentMessage(event, changes).deleted) return seq;
  }
}

/** Whether the user has replied in the thread of the message since. A deleted reply counts, as on the server. */
export function isAnswered(message: MessageEvent, changes: Changes, ownId: number): boolean {
  return (changes.get(threadOf(message)) ?? []).some((event) => isReplyAfter(event, message.seq, ownId));
}

function isReplyAfter({ kind, seq, author }: RoomEvent, after: Seq, ownId: number): boolean {
  return kind === "message" && seq > after && author.id === ownId;
}

/** Returns `undefined` if the count must be loaded from the gateway. */
export function computeUnread({
  pieces,
  head,
  read,
  own_id,
  gateway_count,
  blocked,
}: UnreadQuery): Unread | undefined {
  if (read >= head) return NOTHING;
  const last = pieces.at(-1)?.to ?? 0;
  const from = loadedFrom(pieces);
  if (from !== undefined && from <= read + 1 && last >= head) {
    return countAfter(pieces, read, own_id, blocked);
  }
  if (gateway_count === undefined || gateway_count.read !== read || gateway_count.head > head)
    return undefined;
  if (gateway_count.head === head) return gateway_count;
  // Add the later events: all of them must be loaded, and none may change a counted message.
  if (from === undefined || from > gateway_count.head + 1 || last < head) return undefined;
  if (isUnread(gateway_count) && hasChangedSince(pieces, gateway_count, own_id)) return undefined;
  const later = countAfter(pieces, gateway_count.head, own_id, blocked);
  const count = Math.min(UNREAD_MAX, gateway_count.count + later.count);
  return {
    count,
    more: gateway_count.more || later.more || count === UNREAD_MAX,
    mentions: Math.min(UNREAD_MAX, gateway_count.mentions + later.mentions),
  };
}

/**
 * The delay before an unknown count is loaded. A deletion makes it unknown for all members of the room at
 * once, so they spread their requests to about 250 per second.
 */
export function recountDelayMs(members: number, random: Random): number {
  return READ_INTERVAL_MS + (members > 100 ? random() * Math.min(4 * members, 30_000) : 0);
}

/** What is shown of an unread count with these notification settings. */
export function forNotificationLevel(unread: Unread, level: NotificationLevel): Unread {
  if (level === "nothing") return NOTHING;
  return level === "all" ? { ...unread, mentions: unread.count } : unread;
}

export function isUnread({ count, more }: Unread): boolean {
  return count > 0 || more;
}

/** The first of the consecutive loaded events at the end of the room. */
function loadedFrom(pieces: readonly Piece[]): Seq | undefined {
  const end = pieces.at(-1);
  return end?.kind === "loaded" ? end.from : undefined;
}

/** Whether a message in the gateway's count may have been edited, deleted or answered after counting. */
function hasChangedSince(pieces: readonly Piece[], gateway_count: GatewayCount, ownId: number): boolean {
  // An edit can only add or remove a mention.
  const changesMentions = (mentions: readonly number[] = []) =>
    gateway_count.mentions > 0 || mentions.some((user) => user === ownId || user === ROOM_MENTION);
  for (const [of, events] of changesOf(pieces)) {
    const mayBeMention = gateway_count.mentions > 0 && of <= gateway_count.head;
    if (mayBeMention && events.some((event) => isReplyAfter(event, gateway_count.head, ownId))) return true;
    if (of !== EXPIRIES && (of <= gateway_count.read || of > gateway_count.head)) continue;
    const matters = (event: RoomEvent) =>
      event.seq > gateway_count.head &&
      (event.kind === "deleted" || (event.kind === "edited" && changesMentions(event.mentions)));
    if (events.some(matters)) return true;
  }
  return false;
}

/** Counts the loaded messages after `read` in their current state. */
function countAfter(pieces: readonly Piece[], read: Seq, own_id: number, blocked?: ReadonlySet<number>): Unread {
  const changes = changesOf(pieces);
  let count = 0;
  let mentions = 0;
  for (const piece of pieces) {
    if (piece.kind === "gap" || piece.to <= read) continue;
    for (const event of piece.events) {
      if (event.seq <= read || event.kind !== "message" || !countsAsUnread(event, own_id)) continue;
      const current = currentMessage(event, changes);
      if (current.deleted) continue;
      count += 1;
      const isMention = blocked
        ? !blocked.has(event.author.id)
        : current.mentions.some((user) => user === own_id || user === ROOM_MENTION) &&
          !isAnswered(event, changes, own_id);
      if (isMention) mentions += 1;
    }
  }
  return {
    count: Math.min(count, UNREAD_MAX),
    more: count >= UNREAD_MAX,
    mentions: Math.min(mentions, UNREAD_MAX),
  };
}
