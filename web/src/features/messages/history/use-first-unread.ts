// Scrolls the history to the first unread message, and loads that message if necessary.

import { useSignal } from "@preact/signals";

import type { Seq } from "../../../core/protocol/event.ts";
import { firstUnreadAfter } from "../../../core/sync/unread.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import type { Viewport } from "./use-viewport.ts";

/** The "new" line, or a thread's strip above it whose new replies count for the room. */
const UNREAD_MARK = ".new-line, .thread-news";
/** Leaves enough of the older messages in view to recognise the place. */
const CONTEXT_PX = 96;

export interface FirstUnread {
  isLoading(): boolean;
  /** Scrolls up from the end of the room, unless the "new" line, which follows `line`, is on the screen. */
  reveal(line: Seq | undefined): void;
  jumpTo(first: Seq): void;
}

export function useFirstUnread(viewport: Viewport): FirstUnread {
  const { room, scroller, window } = viewport;
  const workspace = useWorkspace();
  const isLoading = useSignal(false);
  // Read markers wait during a load, and move again with the render that follows it.
  void isLoading.value;

  const load = async (first: Seq, isWanted: () => boolean) => {
    isLoading.value = true;
    // Without a connection, the user reads the end of the room.
    const exists = await room.loadAround(first).catch(() => false);
    if (exists && isWanted())
      viewport.jump(first, (list) => {
        // The unread messages may have been deleted.
        if (!scrollToMark(list)) viewport.toLatest();
      });
    isLoading.value = false;
  };

  const reveal = (line: Seq | undefined) => {
    const list = scroller.current;
    if (list === null || line === undefined || !window.isFollowing.peek() || !workspace.isUnread(room))
      return;
    const mark = list.querySelector(UNREAD_MARK);
    const first = firstUnreadAfter(room.log, line, workspace.user.id);
    // If there are more unread messages than rows, the rendered mark is not at the first one.
    if (mark === null || room.log.find(first) === undefined || first < (window.current?.from ?? 0)) {
      void load(first, () => window.isFollowing.peek());
    } else if (distanceToTop(list, mark) < 0) {
      window.isFollowing.value = false;
      scrollToMark(list);
      viewport.keepPosition();
    }
  };

  return { isLoading: () => isLoading.peek(), reveal, jumpTo: (first) => void load(first, () => true) };
}

function distanceToTop(list: HTMLElement, row: Element): number {
  return row.getBoundingClientRect().top - list.getBoundingClientRect().top;
}

function scrollToMark(list: HTMLElement): boolean {
  const mark = list.querySelector(UNREAD_MARK);
  if (mark === null) return false;
  list.scrollTop += distanceToTop(list, mark) - CONTEXT_PX;
  return true;
}
