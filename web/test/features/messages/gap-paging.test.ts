// A room of expired messages does not load page after page.

import assert from "node:assert/strict";
import test from "node:test";

import { EMPTY_PAGES_MAX, GapPaging, holdsNoMessage } from "../../../src/features/messages/gap-paging.ts";
import type { Piece } from "../../../src/core/sync/room-log.ts";
import { expiredMessage, message, piecesOf } from "../../fakes/room-events.ts";

/** How many of 100 pages are loaded without a click. `logAfter` gives the log after so many pages. */
function loadedPages(paging: GapPaging, logAfter: (pages: number) => Piece[]): number {
  let pages = 0;
  while (pages < 100 && paging.mayLoad(logAfter(pages))) pages += 1;
  return pages;
}

const endOfRoom = (count: number, make: typeof message): Piece[] =>
  piecesOf(...Array.from({ length: count + 1 }, (_, index) => make(1_000 - count + index)));

test("knows that a gap is empty only before a message that says so", () => {
  const pieces: Piece[] = [
    ...piecesOf(expiredMessage(50, { none_before: true })),
    { kind: "gap", from: 51, to: 90 },
  ];
  assert.equal(holdsNoMessage(pieces, 49), true);
  assert.equal(holdsNoMessage(pieces, 90), false);
  assert.equal(holdsNoMessage(piecesOf(expiredMessage(50)), 49), false);
});

test("stops after pages without a row, and goes on after a click", () => {
  const paging = new GapPaging();
  const expired = (pages: number): Piece[] => endOfRoom(pages, expiredMessage);
  assert.equal(loadedPages(paging, expired), EMPTY_PAGES_MAX);
  assert.equal(loadedPages(paging, expired), 0);
  paging.reset();
  assert.equal(loadedPages(paging, expired), EMPTY_PAGES_MAX);
});

test("never stops while pages bring rows", () => {
  assert.equal(
    loadedPages(new GapPaging(), (pages) => endOfRoom(pages, message)),
    100,
  );
});
