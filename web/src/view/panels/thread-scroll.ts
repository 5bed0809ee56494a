// Scrolls a thread. It opens at its end or at the reply of a link, and follows new replies only while
// the reader is at the end.

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import type { Seq } from "../../sync/event.ts";
import { isTyping } from "../layout/typing-hand.ts";
import { useScroll } from "../messages/scroll.ts";

interface ThreadScrollOptions {
  scroller: RefObject<HTMLElement | null>;
  /** Each new object is a request to show its `reply`. */
  target: { reply?: Seq };
  /** All replies are in the list. */
  isLoaded: boolean;
}

interface ThreadScroll {
  /** The last reply is on the screen. */
  isAtEnd: boolean;
  toLatest(): void;
}

export function useThreadScroll({ scroller, target, isLoaded }: ThreadScrollOptions): ThreadScroll {
  const isFollowing = useRef(true);
  const isAtEnd = useSignal(true);
  /** The last request that was carried out. */
  const reached = useSignal<object | undefined>(undefined);
  const scrolled = () => {
    isAtEnd.value = isFollowing.current;
  };
  const { keepPosition } = useScroll({
    scroller,
    hasLast: () => true,
    is_following: isFollowing,
    scrolled,
  });
  const moved = () => {
    keepPosition();
    scrolled();
  };
  useLayoutEffect(() => {
    if (!isLoaded) return;
    const row = scroller.current?.querySelector<HTMLElement>(`article[data-seq="${target.reply}"]`);
    row?.scrollIntoView({ block: "center" });
    if (!isTyping()) row?.focus({ preventScroll: true });
    moved();
    reached.value = target;
  }, [target, isLoaded]);
  return {
    // The end that the list passes on its way to a reply does not count.
    isAtEnd: isAtEnd.value && (target.reply === undefined || reached.value === target),
    toLatest: () => {
      scroller.current?.scrollTo({ top: scroller.current.scrollHeight });
      moved();
    },
  };
}
