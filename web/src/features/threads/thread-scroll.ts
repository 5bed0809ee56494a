// Scrolls a thread. It opens at the reply of a link, at the first unread reply or at its end, and follows
// new replies only while the reader is at the end.

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useLayoutEffect } from "preact/hooks";

import type { Seq } from "../../core/protocol/event.ts";
import { isTyping } from "../../ui/typing-hand.ts";
import { useScroll } from "../messages/scroll.ts";

/** Above the first unread reply, enough of the one before it to recognise the place. */
const NEWS_TOP_PX = 64;

interface ThreadScrollOptions {
  scroller: RefObject<HTMLElement | null>;
  /** Each new object is a request to show its `reply`. */
  target: { reply?: Seq };
  /** All replies are in the list. */
  isLoaded: boolean;
}

interface ThreadScroll {
  /** The last reply was on the screen when the list was rendered. */
  isAtEnd: boolean;
  /** The same at this moment, for effects. */
  isAtEndNow(): boolean;
  /** The request that the list has carried out, or undefined while it is on its way. */
  arrival(): object | undefined;
  toLatest(): void;
  /** Scrolls up to the "new" line, unless it is on the screen. */
  toLine(): void;
  /** The same, but only from the end. */
  toNews(): void;
}

export function useThreadScroll({ scroller, target, isLoaded }: ThreadScrollOptions): ThreadScroll {
  const isFollowing = useSignal(true);
  /** The last request that was carried out. */
  const reached = useSignal<object | undefined>(undefined);
  const { keepPosition } = useScroll({ scroller, hasLast: () => true, isFollowing });
  const toLine = () => {
    const list = scroller.current;
    const line = list?.querySelector(".new-line");
    if (!list || !line) return;
    const distance = line.getBoundingClientRect().top - list.getBoundingClientRect().top;
    if (distance >= 0) return;
    list.scrollTop += distance - NEWS_TOP_PX;
    keepPosition();
  };
  const toNews = () => {
    if (isFollowing.peek()) toLine();
  };
  useLayoutEffect(() => {
    if (!isLoaded) return;
    const row = scroller.current?.querySelector<HTMLElement>(`article[data-seq="${target.reply}"]`);
    if (row) row.scrollIntoView({ block: "center" });
    else toNews();
    if (!isTyping()) row?.focus({ preventScroll: true });
    keepPosition();
    reached.value = target;
  }, [target, isLoaded]);
  return {
    // The end that the list passes on its way to a reply does not count.
    isAtEnd: isFollowing.value && (target.reply === undefined || reached.value === target),
    isAtEndNow: () => isFollowing.peek(),
    arrival: () => (isLoaded && reached.value === target ? target : undefined),
    toLatest: () => {
      scroller.current?.scrollTo({ top: scroller.current.scrollHeight });
      keepPosition();
    },
    toLine,
    toNews,
  };
}
