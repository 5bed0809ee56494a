// Which unread messages a card of the list "Unread" shows. Tests: test/features/lists/unread-messages.test.ts

import type { UserId } from "../../generated/api.ts";
import { type Changes, changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent, Seq } from "../../core/protocol/event.ts";
import { isMissing, type Piece } from "../../core/sync/room-log.ts";
import { isAnswered, ROOM_MENTION } from "../../core/sync/unread.ts";

export interface Excerpt {
  /** From the first unread message on, with the user's own ones between them. */
  first: MessageEvent[];
  /** The later messages that mention the user. */
  mentions: MessageEvent[];
  /** How many of both are unread, and how many mention the user. */
  unreadCount: number;
  mentionCount: number;
}

export interface ExcerptQuery {
  /** Ascending, all after the read marker. */
  messages: readonly MessageEvent[];
  changes: Changes;
  ownId: UserId;
  /** The most messages in `first`. */
  limit: number;
  /** Messages from this one on are not loaded without a hole. */
  missing?: Seq | undefined;
}

export function excerptOf({ messages, changes, ownId, limit, missing = Infinity }: ExcerptQuery): Excerpt {
  const excerpt: Excerpt = { first: [], mentions: [], unreadCount: 0, mentionCount: 0 };
  for (const message of messages) {
    const { deleted, mentions } = currentMessage(message, changes);
    const isOwn = message.author.id === ownId;
    if (deleted || message.imported || (isOwn && excerpt.first.length === 0)) continue;
    const isMention =
      !isOwn &&
      mentions.some((user) => user === ownId || user === ROOM_MENTION) &&
      (message.thread_only || !isAnswered(message, changes, ownId));
    if (excerpt.first.length < limit && message.seq < missing) excerpt.first.push(message);
    else if (isMention) excerpt.mentions.push(message);
    else continue;
    if (!isOwn) excerpt.unreadCount += 1;
    if (isMention) excerpt.mentionCount += 1;
  }
  return excerpt;
}

/** The loaded messages that the room's marker has not reached, and the first event that is not loaded. */
export function afterMarker(
  pieces: readonly Piece[],
  read: Seq,
): Pick<ExcerptQuery, "messages" | "changes" | "missing"> {
  const later = pieces.filter(({ to }) => to > read);
  const gap = later.find(isMissing);
  const messages = later
    .flatMap((piece) => (piece.kind === "loaded" ? piece.events : []))
    .filter(
      (event): event is MessageEvent => event.kind === "message" && event.seq > read && !event.thread_only,
    );
  return { messages, changes: changesOf(pieces), missing: gap && Math.max(gap.from, read + 1) };
}
