// The events of one room that this client knows: a list of pieces, each either consecutive loaded
// events or a gap. Together they cover 1 to `last` without a hole or an overlap.
//
// Ensures claims C3 and C6 of docs/consensus.md: events are in order, and a loaded event neither
// changes nor moves. Tests: test/core/sync/room-log.test.ts

import type { RoomEvent, Seq } from "../protocol/event.ts";

export type Piece =
  | { kind: "loaded"; from: Seq; to: Seq; events: readonly RoomEvent[] }
  | { kind: "gap"; from: Seq; to: Seq };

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
    if (end?.kind === "gap") this.list[this.list.length - 1] = { ...end, to };
    else this.list.push({ kind: "gap", from, to });
  }

  /**
   * Fills gaps with consecutive events and returns the new ones. Ignores events that are loaded
   * already, and those after `last`, which must be appended.
   */
  fill(run: readonly RoomEvent[]): RoomEvent[] {
    const added: RoomEvent[] = [];
    this.list = merged(
      this.list.flatMap((piece) => {
        if (piece.kind === "loaded") return [piece];
        const inside = run.filter((event) => event.seq >= piece.from && event.seq <= piece.to);
        added.push(...inside);
        return split(piece, inside);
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

function split(gap: Piece, events: readonly RoomEvent[]): Piece[] {
  const first = events[0];
  const last = events.at(-1);
  if (first === undefined || last === undefined) return [gap];
  const pieces: Piece[] = [];
  if (first.seq > gap.from) pieces.push({ kind: "gap", from: gap.from, to: first.seq - 1 });
  pieces.push({ kind: "loaded", from: first.seq, to: last.seq, events });
  if (last.seq < gap.to) pieces.push({ kind: "gap", from: last.seq + 1, to: gap.to });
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
      result[result.length - 1] = { ...before, to: piece.to };
    } else {
      result.push(piece);
    }
  }
  return result;
}
