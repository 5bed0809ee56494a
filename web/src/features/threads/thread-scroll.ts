// Scrolls a thread. It opens at the reply of a link, at the first unread reply or at its end, and follows
// new replies only while the reader is at the end.

import { useSignal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";

import type { Seq } from "../../core/protocol/event.ts";
import { isTyping } from "../../ui/typing-hand.ts";
import type { Viewport } from "../messages/history/use-viewport.ts";

/** Above the first unread reply, enough of the one before it to recognise the place. */
const NEWS_TOP_PX = 64;

interface ThreadScrollOptions {
  viewport: Viewport;
  /** Each new object is a request to show its `reply`. */
  target: { reply?: Seq };
  /** The target and all unread replies are loaded. */
  isLoaded: boolean;
  /** The reply below the "new" line. */
  firstNew(): Seq | undefined;
}

interface ThreadScroll {
  /** The last reply was on the screen when the list was rendered. */
  isAtEnd: boolean;
  /** The same at this moment, for effects. */
  isAtEndNow(): boolean;
  /** The request that the list has carried out, or undefined while it is on its way. */
  arrival(): object | undefined;
  /** Scrolls up to the "new" line, unless it is on the screen. */
  toLine(): void;
  /** The same, but only from the end. */
  toNews(): void;
}

export function useThreadScroll({ viewport, target, isLoaded, firstNew }: ThreadScrollOptions): ThreadScroll {
  const { scroller, window } = viewport;
  /** The last request that was carried out. */
  const reached = useSignal<object | undefined>(undefined);
  /** Moves the window first if it lacks the reply. */
  const show = (reply: Seq, scrollTo: (list: HTMLElement) => void) => {
    const { from = 0, to = Infinity } = window.current ?? {};
    if (reply < from || reply > to) return viewport.jump(reply, scrollTo);
    if (scroller.current !== null) scrollTo(scroller.current);
    viewport.keepPosition();
  };
  const toLine = () => {
    const reply = firstNew();
    if (reply === undefined) return;
    const hasJumped = reply < (window.current?.from ?? 0);
    show(reply, (list) => {
      const line = list.querySelector(".new-line");
      if (line === null) return;
      const distance = line.getBoundingClientRect().top - list.getBoundingClientRect().top;
      if (distance < 0 || hasJumped) list.scrollTop += distance - NEWS_TOP_PX;
    });
  };
  const toNews = () => {
    if (window.isAtEnd) toLine();
  };
  useLayoutEffect(() => {
    if (!isLoaded || reached.peek() === target) return;
    reached.value = target;
    if (target.reply === undefined) return toNews();
    show(target.reply, (list) => {
      const row = list.querySelector<HTMLElement>(`article[data-seq="${target.reply}"]`);
      if (row) row.scrollIntoView({ block: "center" });
      else toNews();
      if (!isTyping()) row?.focus({ preventScroll: true });
    });
  }, [target, isLoaded]);
  const hasReached = reached.value === target;
  return {
    // The end that the list passes on its way to a reply does not count.
    isAtEnd: window.isAtEnd && (target.reply === undefined || hasReached),
    isAtEndNow: () => window.isAtEnd,
    arrival: () =>
      isLoaded && reached.peek() === target && viewport.arrival() !== undefined ? target : undefined,
    toLine,
    toNews,
  };
}
