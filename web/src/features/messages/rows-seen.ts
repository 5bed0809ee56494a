// Decides which rows of a room or thread the user has read. A read marker is one position, so it also passes
// unread messages that a link has jumped over. The list then offers to show them or to keep them unread.
// Tests: tests/browser/messages/read-on-screen.test.mjs

import { type Signal, useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";

import type { Seq } from "../../core/protocol/event.ts";
import { canSee, type Region, useSeen } from "../../ui/seen.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** Rows count once the list has been still for this long, so that scrolling causes no writes. */
const REST_MS = 300;
/** The padding of a row may be cut off. */
const CUT_PX = 8;

/** The first row that is at least partly on the screen, and the last one that can be read. */
export interface SeenRows {
  first: Seq;
  last: Seq;
}

interface RowsSeenOptions {
  region: Region;
  scroller: RefObject<HTMLElement | null>;
  /** Changes with each jump of the list. Undefined while it loads or has not arrived. */
  arrival(): unknown;
  isAtEnd(): boolean;
  firstUnread(): Seq | undefined;
  /** The list is in view again, after it was covered, the user was away or the connection was lost. */
  returned(): void;
  /** The user has read everything. */
  reachedEnd(): void;
  /** The list has stopped at these rows. */
  rested(rows: SeenRows): void;
}

interface RowsSeen {
  /** False while new messages would arrive unseen. */
  isWatched: boolean;
  /** The first new message that a jump has passed, until the user scrolls back to it. */
  skipped: Signal<Seq | undefined>;
}

export function useRowsSeen(options: RowsSeenOptions): RowsSeen {
  const latest = useRef(options);
  latest.current = options;
  /** The last arrival that was checked for skipped messages. */
  const checkedArrival = useRef<unknown>(undefined);
  const skipped = useSignal<Seq | undefined>(undefined);
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);

  const check = (hasRested: boolean) => {
    const { region, scroller, isAtEnd, firstUnread, reachedEnd, rested } = latest.current;
    const list = scroller.current;
    const arrival = latest.current.arrival();
    if (list === null || arrival === undefined || !canSee(region)) return;
    const isNewPlace = checkedArrival.current !== arrival;
    checkedArrival.current = arrival;
    if (isNewPlace || hasRested) {
      const rows = rowsOnScreen(list);
      const first = skipped.peek() ?? (isNewPlace ? firstUnread() : undefined);
      skipped.value = first !== undefined && first < rows.first ? first : undefined;
      if (hasRested) rested(rows);
    }
    if (isAtEnd()) reachedEnd();
  };
  const awaitRest = () => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = undefined;
      if (!hasReturned.current) check(true);
    }, REST_MS);
  };
  useEffect(() => {
    const list = options.scroller.current;
    list?.addEventListener("scroll", awaitRest, { passive: true });
    return () => {
      list?.removeEventListener("scroll", awaitRest);
      clearTimeout(timer.current);
    };
  }, []);

  // A new connection can bring more than a screen of messages at once, like a return to a hidden tab.
  const isOnline = useWorkspace().status.value.kind === "ready";
  const wasOnline = useRef(isOnline);
  const hasReturned = useRef(false);
  hasReturned.current ||= isOnline && !wasOnline.current;
  wasOnline.current = isOnline;

  const isVisible = useSeen(options.region, (wasOutOfSight) => {
    hasReturned.current ||= wasOutOfSight;
    if (options.arrival() === undefined) return;
    if (hasReturned.current) {
      hasReturned.current = false;
      checkedArrival.current = undefined;
      options.returned();
    }
    check(false);
    if (timer.current === undefined) awaitRest();
  });
  return { isWatched: isVisible && !hasReturned.current, skipped };
}

function rowsOnScreen(list: HTMLElement): SeenRows {
  const screen = list.getBoundingClientRect();
  const rows = { first: Infinity, last: 0 };
  for (const row of list.querySelectorAll<HTMLElement>("[data-anchor][data-seq]")) {
    const { top, bottom } = row.getBoundingClientRect();
    if (bottom <= screen.top) continue;
    const seq = Number(row.dataset["seq"]);
    rows.first = Math.min(rows.first, seq);
    // A row can be higher than the screen, so it also counts once it fills the lower half.
    if (bottom - CUT_PX > screen.bottom && top > screen.top + screen.height / 2) break;
    rows.last = seq;
  }
  return rows;
}
