// The events of one room that this client knows: a list of pieces, each either consecutive loaded
// events or a gap. Together they cover 1 to `last` without a hole or an overlap.
//
// Ensures claims C3 and C6 of docs/consensus.md: events are in order, and a loaded event neither
// changes nor moves. Tests: test/core/sync/room-log.test.ts

import type { RoomEvent, Seq } from "../protocol/event.ts";

export type Piece =
  | { kind: "loaded"; from: Seq; to: Seq; events: readonly RoomEvent[] }
  /** `onlyReplies`: all its events are replies that appear only in their threads, so the room lacks nothing. */
  | { kind: "gap"; from: Seq; to: Seq; onlyReplies?: true };

/** `ahead`: earlier events are missing. */
export type AppendResult = "appended" | "known" | "ahead";

export class RoomLog {
  private list: Piece[] = [];
  private loaded = 0;

  /** The last event that is loaded or part of a gap. */
  get last(): Seq {
    return this.list.at(-1)?.to ?? 0;
  }

  get pieces(): readonly Piece[] {
    return this.list;
  }

  get loaded_count(): number {
    return this.loaded;
  }

  /** Adds the event only if it directly follows the last one. */
  append(event: RoomEvent): AppendResult {
    if (event.seq <= this.last) return "known";
    if (event.seq > this.last + 1) return "ahead";
    const end = this.list.at(-1);
    if (end?.kind === "loaded") {
      this.list[this.list.length - 1] = { ...end, to: event.seq, events: [...end.events, event] };
    } else {
      this.list.push({ kind: "loaded", from: event.seq, to: event.seq, events: [event] });
    }
    this.loaded += 1;
    return "appended";
  }

  /** Adds a gap that begins right after `last`, so that no hole is left in between. */
  appendGap(to: Seq): void {
    const from = this.last + 1;
    if (to < from) return;
    const end = this.list.at(-1);
    if (end?.kind === "gap") this.list[this.list.length - 1] = { kind: "gap", from: end.from, to };
    else this.list.push({ kind: "gap", from, to });
  }

  /**
   * Fills gaps with the events of a page and returns the new ones. Ignores events that are loaded
   * already, and those after `last`, which must be appended. Skipped replies stay a gap.
   */
  fill(run: readonly RoomEvent[]): RoomEvent[] {
    const added: RoomEvent[] = [];
    this.list = merged(
      this.list.flatMap((piece) => {
        if (piece.kind === "loaded") return [piece];
        const inside = run.filter((event) => event.seq >= piece.from && event.seq <= piece.to);
        added.push(...inside);
        return split(piece, inside, run);
      }),
    );
    this.loaded += added.length;
    return added;
  }

  /** Turns all events back into a gap. */
  unloadAll(): void {
    this.trimOldest(0);
  }

  /** Turns the oldest loaded events back into a gap, to bound the memory. */
  trimOldest(keep: number): void {
    let excess = this.loaded - keep;
    if (excess <= 0) return;
    this.loaded -= excess;
    this.list = merged(
      this.list.flatMap((piece): Piece[] => {
        if (piece.kind === "gap" || excess === 0) return [piece];
        const dropped = Math.min(excess, piece.events.length);
        excess -= dropped;
        const gap: Piece = { kind: "gap", from: piece.from, to: piece.from + dropped - 1 };
        return dropped === piece.events.length
          ? [gap]
          : [gap, { ...piece, from: gap.to + 1, events: piece.events.slice(dropped) }];
      }),
    );
  }

  find(seq: Seq): RoomEvent | undefined {
    for (const piece of this.list) {
      if (seq < piece.from || seq > piece.to) continue;
      return piece.kind === "loaded" ? piece.events[seq - piece.from] : undefined;
    }
    return undefined;
  }
}

/** Whether the events are consecutive and begin and end as expected. */
export function isRun(
  events: readonly RoomEvent[],
  expected: { first?: Seq; last?: Seq } = {},
): boolean {
  const first = events[0];
  if (first === undefined) return true;
  if (expected.first !== undefined && first.seq !== expected.first) return false;
  if (expected.last !== undefined && events.at(-1)?.seq !== expected.last) return false;
  return events.every((event, index) => event.seq === first.seq + index);
}

/** Whether the events ascend, as in a page without replies. */
export function isAscending(events: readonly RoomEvent[]): boolean {
  return events.every((event, index) => event.seq > (events[index - 1]?.seq ?? 0));
}

/** Whether the piece may hide something that the room shows or counts as unread. */
export function isMissing(piece: Piece): boolean {
  return piece.kind === "gap" && !piece.onlyReplies;
}

function split(gap: Piece, inside: readonly RoomEvent[], page: readonly RoomEvent[]): Piece[] {
  const pieces: Piece[] = [];
  let from = gap.from;
  const addGap = (to: Seq) => {
    const isSkipped = from > (page[0]?.seq ?? from) && to < (page.at(-1)?.seq ?? to);
    if (from <= to) pieces.push({ ...gap, from, to, ...(isSkipped && { onlyReplies: true }) });
  };
  let run: RoomEvent[] = [];
  for (const [index, event] of inside.entries()) {
    run.push(event);
    if (inside[index + 1]?.seq === event.seq + 1) continue;
    addGap(event.seq - run.length);
    pieces.push({ kind: "loaded", from: event.seq - run.length + 1, to: event.seq, events: run });
    from = event.seq + 1;
    run = [];
  }
  addGap(gap.to);
  return pieces;
}

/** Merges neighbours of the same kind. */
function merged(pieces: readonly Piece[]): Piece[] {
  const result: Piece[] = [];
  for (const piece of pieces) {
    const before = result.at(-1);
    if (before?.kind === "loaded" && piece.kind === "loaded") {
      result[result.length - 1] = {
        ...before,
        to: piece.to,
        events: [...before.events, ...piece.events],
      };
    } else if (before?.kind === "gap" && piece.kind === "gap") {
      result[result.length - 1] = { kind: "gap", from: before.from, to: piece.to };
    } else {
      result.push(piece);
    }
  }
  return result;
}
