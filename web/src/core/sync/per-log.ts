// Keeps what was computed from the events of a room until they change, because a page with
// thousands of them would otherwise compute it again whenever the pointer moves.

import type { Piece } from "./room-log.ts";

/** A log replaces a piece that changes, so the same pieces have the same result. */
export function perLog<Result>(
  compute: (pieces: readonly Piece[]) => Result,
): (pieces: readonly Piece[]) => Result {
  const results = new WeakMap<Piece, { pieces: readonly Piece[]; result: Result }>();
  return (pieces) => {
    const last = pieces.at(-1);
    if (last === undefined) return compute(pieces);
    const known = results.get(last);
    if (
      known?.pieces.length === pieces.length &&
      known.pieces.every((piece, index) => piece === pieces[index])
    )
      return known.result;
    const result = compute(pieces);
    results.set(last, { pieces: [...pieces], result });
    return result;
  };
}
