// Scrolls a list whose rows are added and removed at both ends. At the end of the list it follows
// new rows; elsewhere the row that is being read keeps its position on the screen.

import type { Signal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

/** Within this distance the list counts as scrolled to its end. */
const END_PX = 48;
/** Within this distance from either end more rows are added. */
const EDGE_PX = 1_000;
/** A row that ends within this distance from the top has been read. */
const READ_PX = 96;

export interface Anchor {
  element: HTMLElement;
  /** In pixels on the screen. */
  top: number;
}

export interface Scroll {
  /** Must be called after the page itself has scrolled the list: keeps the new position. */
  keepPosition(): void;
  /** The row that keeps its position. */
  anchor: { readonly current: Anchor | undefined };
}

export interface ScrollOptions {
  scroller: RefObject<HTMLElement | null>;
  /** Whether the last row is the last one of the room. Otherwise its end is not one to follow. */
  hasLast(): boolean;
  /** Whether the list is scrolled to the end of the room. */
  isFollowing: Signal<boolean>;
  scrolled?(list: HTMLElement): void;
}

export function useScroll({ scroller, hasLast, isFollowing, scrolled }: ScrollOptions): Scroll {
  const anchor = useRef<Anchor | undefined>(undefined);
  /** The last known `scrollTop`. */
  const top = useRef(0);
  /** The end that the list showed at that time, as its `scrollTop`. */
  const end = useRef<number | undefined>(undefined);
  const latest = useRef({ hasLast, scrolled });
  latest.current = { hasLast, scrolled };

  const savePosition = (element: HTMLElement) => {
    anchor.current = anchorOf(element);
    top.current = element.scrollTop;
    end.current = isFollowing.value ? endOf(element) : undefined;
  };
  const acceptPosition = (element: HTMLElement) => {
    isFollowing.value = latest.current.hasLast() && distanceToEnd(element) < END_PX;
    savePosition(element);
  };
  const restorePosition = (element: HTMLElement) => {
    // The user has scrolled, and the browser has not reported it yet. Browsers report first that
    // the pointer is over another row; the render after that must not undo the scrolling.
    if (Math.abs(element.scrollTop - top.current) > 1) {
      acceptPosition(element);
      return;
    }
    // Without a new row, even a few pixels would move a button away under a click.
    if (isFollowing.value && endOf(element) === end.current) return;
    scrollToAnchor(element, isFollowing.value, anchor.current);
    savePosition(element);
  };

  // After every render, before the browser paints.
  useLayoutEffect(() => {
    if (scroller.current !== null) restorePosition(scroller.current);
  });

  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const onScroll = () => {
      // The browser reports the page's own scrolling a frame later, when the rows may have grown again.
      if (isFollowing.value && element.scrollTop === top.current) restorePosition(element);
      else acceptPosition(element);
      latest.current.scrolled?.(element);
    };
    // The list shrinks when the composer grows, or when a phone shows its keyboard. Its rows grow
    // when parts of them are loaded later.
    const resized = new ResizeObserver(() => restorePosition(element));
    element.addEventListener("scroll", onScroll, { passive: true });
    resized.observe(element);
    if (element.firstElementChild !== null) resized.observe(element.firstElementChild);
    return () => {
      element.removeEventListener("scroll", onScroll);
      resized.disconnect();
    };
  }, []);

  const keepPosition = () => {
    if (scroller.current !== null) acceptPosition(scroller.current);
  };
  return { keepPosition, anchor };
}

export function isNearStart(element: HTMLElement): boolean {
  return element.scrollTop < edgeOf(element);
}

export function isNearEnd(element: HTMLElement): boolean {
  return distanceToEnd(element) < edgeOf(element);
}

/** On a high screen with short rows, both ends could be near, and each would remove the other's rows. */
function edgeOf(element: HTMLElement): number {
  return Math.min(EDGE_PX, endOf(element) / 4);
}

/** The `scrollTop` at the end of the list. */
function endOf(element: HTMLElement): number {
  return element.scrollHeight - element.clientHeight;
}

function distanceToEnd(element: HTMLElement): number {
  return endOf(element) - element.scrollTop;
}

function scrollToAnchor(element: HTMLElement, following: boolean, anchor: Anchor | undefined): void {
  if (following) {
    element.scrollTop = element.scrollHeight;
  } else if (anchor?.element.isConnected === true) {
    element.scrollTop += anchor.element.getBoundingClientRect().top - anchor.top;
  }
}

/**
 * The message with the focus, such as the target of a link, while it is visible; otherwise the first one
 * that is being read. A late card in a row above it then grows upwards. Gaps and day lines are no anchors,
 * because they can disappear.
 */
function anchorOf(element: HTMLElement): Anchor | undefined {
  const list = element.getBoundingClientRect();
  let anchor: Anchor | undefined;
  for (const row of element.querySelectorAll<HTMLElement>("[data-anchor]")) {
    const { top, bottom } = row.getBoundingClientRect();
    if (anchor && top > list.bottom) break;
    if (bottom > list.top && row.contains(document.activeElement)) return { element: row, top };
    if (bottom > list.top + READ_PX) anchor ??= { element: row, top };
  }
  return anchor;
}
