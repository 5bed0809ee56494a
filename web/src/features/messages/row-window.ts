// The part of a room that is in the document: at most 125 rows. Scrolling adds rows at one end and
// removes them at the other. A virtual list would break find-in-page and screen readers.
//
// Tests: test/features/messages/row-window.test.ts

import { changesOf, currentMessage, deletedAt, isExpired, isHidden } from "../../core/sync/current-message.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../core/protocol/event.ts";
import { perLog } from "../../core/sync/per-log.ts";

/** The browser paints all of them again when one is added above. */
export const ROWS_MAX = 125;
/** Rows of a room that is opened, or scrolled to its end. */
export const ROWS_FIRST = 100;
/** Rows on each side of a message that the page jumps to: more than a high screen shows. */
const ROWS_AROUND = 60;
/** Rows that are added at once when the user scrolls near an end of the window: all in one frame. */
export const ROWS_STEP = 6;

/**
 * A reply within this many events of its message is shown only there, as part of the thread's strip.
 * A later one would stay unseen, so it also gets a row at its own place.
 */
const REPLY_DISTANCE_MAX = 50;

type JoinEvent = Extract<RoomEvent, { kind: "joined" | "added" }>;

/** One row. */
export type Item =
  | { kind: "event"; event: RoomEvent }
  /** People who joined one after another. */
  | { kind: "joined"; events: readonly JoinEvent[] }
  /** Replies to the message `of`, which is far above. */
  | { kind: "replies"; of: Seq; events: readonly MessageEvent[] }
  /** A whole gap. */
  | { kind: "gap"; from: Seq; to: Seq };

/** Without `to`, the window reaches to the end of the room and follows new events. */
export interface RowWindow {
  from: Seq;
  to?: Seq;
}

export type Direction = "up" | "down";

export const items = perLog((pieces): readonly Item[] => {
  const result: Item[] = [];
  const changes = changesOf(pieces);
  for (const piece of pieces) {
    if (piece.kind === "gap") {
      if (!piece.onlyReplies) result.push(piece);
      continue;
    }
    for (const event of piece.events) {
      if (isHidden(event)) continue;
      // An expired message stays only as the way into its thread.
      if (event.kind === "message" && isExpired(event, changes) && !currentMessage(event, changes).replies) continue;
      if (event.kind === "message" && event.reply_to !== undefined && !event.also_in_room) {
        const original = piece.events[event.reply_to - piece.from];
        if (!isNear(event, original) && deletedAt(event, changes) === undefined) addReply(result, event, event.reply_to);
      } else if (event.kind === "joined" || event.kind === "added") {
        addJoin(result, event);
      } else {
        result.push({ kind: "event", event });
      }
    }
  }
  return result;
});

/** Only messages of the room itself have a strip, not replies. */
function isNear(reply: MessageEvent, original: RoomEvent | undefined): boolean {
  return (
    original?.kind === "message" &&
    original.reply_to === undefined &&
    reply.seq - original.seq <= REPLY_DISTANCE_MAX
  );
}

/** Replies to several messages in turn have one row per message. */
function addReply(result: Item[], event: MessageEvent, of: Seq): void {
  for (let at = result.length - 1; ; at -= 1) {
    const item = result[at];
    if (item?.kind !== "replies") break;
    if (item.of !== of) continue;
    result[at] = { ...item, events: [...item.events, event] };
    return;
  }
  result.push({ kind: "replies", of, events: [event] });
}

function addJoin(result: Item[], event: JoinEvent): void {
  const before = result.at(-1);
  if (before?.kind === "joined") {
    result[result.length - 1] = { ...before, events: [...before.events, event] };
    return;
  }
  // The creator of a room also joins it.
  const is_creator =
    before?.kind === "event" &&
    before.event.kind === "created" &&
    before.event.author.id === event.author.id;
  if (!is_creator) result.push({ kind: "joined", events: [event] });
}

/** Splits a row of joins so that each guest has a line. Roles change and load later, so `items` cannot do this. */
export function joinLines<Join extends RoomEvent>(events: readonly Join[], isGuest: (id: number) => boolean): Join[][] {
  const lines: Join[][] = [];
  let open: Join[] | undefined;
  for (const event of events) {
    const isAlone = isGuest(event.author.id);
    if (isAlone || open === undefined) lines.push([event]);
    else open.push(event);
    open = isAlone ? undefined : lines.at(-1);
  }
  return lines;
}

export function within(all: readonly Item[], window: RowWindow): Item[] {
  return all.filter(
    (item) => lastSeq(item) >= window.from && firstSeq(item) <= (window.to ?? Infinity),
  );
}

/** The window of a room that is opened. */
export function atEnd(all: readonly Item[]): RowWindow {
  return { from: fromIndex(all, all.length - ROWS_FIRST) };
}

/** A window around a loaded event. */
export function around(all: readonly Item[], seq: Seq): RowWindow {
  const at = all.findIndex((item) => lastSeq(item) >= seq);
  return slice(all, Math.max(0, at - ROWS_AROUND), Math.min(all.length - 1, at + ROWS_AROUND));
}

/** Adds rows at one end, and removes rows above the maximum at the other. */
export function extended(all: readonly Item[], window: RowWindow, direction: Direction): RowWindow {
  const [first, last] = bounds(all, window);
  if (direction === "up") {
    const top = Math.max(0, first - ROWS_STEP);
    return slice(all, top, Math.min(last, top + ROWS_MAX - 1));
  }
  const bottom = Math.min(all.length - 1, last + ROWS_STEP);
  return slice(all, Math.max(first, bottom - ROWS_MAX + 1), bottom);
}

/**
 * Shrinks a window that new events or a filled gap made too large. `following`: the user sees the
 * end of the room. Otherwise the rows at the end that the user last scrolled to are kept.
 */
export function bounded(
  all: readonly Item[],
  window: RowWindow,
  following: boolean,
  scrolled: Direction,
): RowWindow {
  const count = within(all, window).length;
  if (following && window.to === undefined) return count > ROWS_MAX ? atEnd(all) : window;
  if (count <= ROWS_MAX) return window;
  const [first, last] = bounds(all, window);
  return scrolled === "up"
    ? slice(all, first, first + ROWS_MAX - 1)
    : slice(all, last - ROWS_MAX + 1, last);
}

/**
 * A page that was loaded into a gap at an end of the window has too many rows for one frame. Takes the
 * nearest ones; scrolling adds the others. `before`: the rows that the window had with the gap.
 */
export function afterLoading(all: readonly Item[], window: RowWindow, before: readonly Item[]): RowWindow {
  const [top, bottom] = [before[0], before.at(-1)];
  const from = top?.kind === "gap" ? top.to + 1 : undefined;
  // A window that follows the end of the room has to go on following it.
  const to = bottom?.kind === "gap" && window.to !== undefined ? bottom.from - 1 : undefined;
  // Few rows may not fill the screen, and then the user cannot scroll.
  if ((from ?? to) === undefined || before.length < ROWS_AROUND) return window;
  const [first, last] = bounds(all, window);
  const [known_first, known_last] = bounds(all, { from: from ?? 0, to: to ?? Infinity });
  return slice(all, Math.max(first, known_first - ROWS_STEP), Math.min(last, known_last + ROWS_STEP));
}

export function hasEarlier(all: readonly Item[], window: RowWindow): boolean {
  const first = all[0];
  return first !== undefined && lastSeq(first) < window.from;
}

export function firstSeq(item: Item): Seq {
  return item.kind === "gap" ? item.from : (eventsOf(item)[0]?.seq ?? 0);
}

export function lastSeq(item: Item): Seq {
  return item.kind === "gap" ? item.to : (eventsOf(item).at(-1)?.seq ?? 0);
}

export function eventsOf(item: Exclude<Item, { kind: "gap" }>): readonly RoomEvent[] {
  return item.kind === "event" ? [item.event] : item.events;
}

function bounds(all: readonly Item[], window: RowWindow): [number, number] {
  const first = all.findIndex((item) => lastSeq(item) >= window.from);
  const last = all.findLastIndex((item) => firstSeq(item) <= (window.to ?? Infinity));
  return [Math.max(0, first), last];
}

function slice(all: readonly Item[], first: number, last: number): RowWindow {
  const from = fromIndex(all, first);
  const end = all[last];
  return last >= all.length - 1 || end === undefined ? { from } : { from, to: lastSeq(end) };
}

function fromIndex(all: readonly Item[], index: number): Seq {
  const item = all[Math.max(0, index)];
  return item === undefined ? 1 : firstSeq(item);
}
