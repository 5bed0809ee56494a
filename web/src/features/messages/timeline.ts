// Turns the events of a window into the rows of the history: days, groups of messages, gaps, the
// "new" line and unsent messages. Tests: test/features/messages/timeline.test.ts

import type { OutboxEntry } from "../../core/outbox/outbox.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../core/protocol/event.ts";
import { countsAsUnread } from "../../core/sync/unread.ts";
import { eventsOf, firstSeq, type Item } from "./row-window.ts";

/** Consecutive messages of an author within this time share a heading. */
const GROUP_MS_MAX = 5 * 60_000;

export type Row =
  | { kind: "day"; key: string; ts: number }
  | { kind: "new"; key: string }
  | { kind: "gap"; key: string; from: Seq; to: Seq }
  | { kind: "system-message"; key: string; event: Exclude<RoomEvent, MessageEvent> }
  | (Extract<Item, { kind: "joined" | "replies" }> & { key: string })
  | { kind: "message"; key: string; event: MessageEvent; grouped: boolean }
  | { kind: "pending"; key: string; entry: OutboxEntry; grouped: boolean };

export interface TimelineQuery {
  items: readonly Item[];
  /** Unsent messages; empty unless the end of the room is shown. */
  pending: readonly OutboxEntry[];
  own_id: number;
  /** The "new" line is shown before the first unread message after this event. */
  read: Seq | undefined;
  /** The day in the time zone of the user. */
  dayOf(ts: number): string;
  /** Which events after `read` are unread; by default those of a room. */
  isNew?: typeof countsAsUnread;
  /** Below the faces of a thread, a message without a heading would look like a reply. */
  hasThread?: (event: MessageEvent) => boolean;
}

interface Heading {
  author: number;
  /** Of a program. */
  name: string | undefined;
  ts: number;
}

export function timeline(query: TimelineQuery): Row[] {
  const { items, pending, own_id, read, dayOf, hasThread, isNew = countsAsUnread } = query;
  const rows: Row[] = [];
  let day: string | undefined;
  let heading: Heading | undefined;
  let new_line_drawn = read === undefined;

  const startDay = (ts: number) => {
    const next = dayOf(ts);
    if (next === day) return;
    day = next;
    heading = undefined;
    rows.push({ kind: "day", key: `day-${next}-${rows.length}`, ts });
  };

  const isGrouped = (author: number, ts: number, name: string | undefined): boolean => {
    const grouped =
      heading !== undefined &&
      heading.author === author &&
      heading.name === name &&
      // Imported history may be older than the message before it.
      Math.abs(ts - heading.ts) < GROUP_MS_MAX;
    heading = { author, name, ts };
    return grouped;
  };

  for (const item of items) {
    if (item.kind === "gap") {
      // Keyed by its end, where a gap shrinks: its new row then loads the next page.
      rows.push({ ...item, key: `gap-${item.to}` });
      heading = undefined;
      day = undefined;
      continue;
    }
    const events = eventsOf(item);
    startDay(events[0]?.ts ?? 0);
    if (
      !new_line_drawn &&
      events.some((event) => event.seq > (read ?? 0) && isNew(event, own_id))
    ) {
      new_line_drawn = true;
      heading = undefined;
      rows.push({ kind: "new", key: "new" });
    }
    if (item.kind !== "event") {
      heading = undefined;
      rows.push({ ...item, key: `${item.kind}-${firstSeq(item)}` });
      continue;
    }
    const { event } = item;
    if (event.kind === "message") {
      if (event.also_in_room) heading = undefined;
      const grouped = isGrouped(event.author.id, event.ts, event.shown_name);
      rows.push({ kind: "message", key: messageKey(event.author.id, event.cid), event, grouped });
      if (event.also_in_room || hasThread?.(event) === true) heading = undefined;
    } else {
      heading = undefined;
      rows.push({ kind: "system-message", key: `system-${event.seq}`, event });
    }
  }

  for (const entry of pending) {
    startDay(entry.stored.written_ms);
    if (entry.stored.alsoInRoom) heading = undefined;
    const grouped = isGrouped(own_id, entry.stored.written_ms, undefined);
    rows.push({ kind: "pending", key: messageKey(own_id, entry.stored.cid), entry, grouped });
  }
  return rows;
}

/** Replaces rows that did not change by those from before, so that they are not rendered again. */
export function reused(rows: readonly Row[], before: readonly Row[]): readonly Row[] {
  const known = new Map(before.map((row) => [row.key, row]));
  return rows.map((row) => {
    const same = known.get(row.key);
    return same !== undefined && hasSameFields(row, same) ? same : row;
  });
}

function hasSameFields(row: Row, other: Row): boolean {
  return Object.entries(row).every(([name, value]) => other[name as keyof Row] === value);
}

/** Does not change when a message is committed, so that its row stays the same element. */
function messageKey(author: number, cid: string): string {
  return `message-${author}-${cid}`;
}
