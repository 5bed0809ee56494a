// "3 more unread below": a button over the end of the sidebar's list, which scrolls to the next one.

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { DownIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function MoreUnread({ list }: { list: RefObject<HTMLElement | null> }) {
  const workspace = useWorkspace();
  const count = useSignal(0);
  const update = () => {
    count.value = below(list.current).reduce((sum, place) => sum + roomsIn(place), 0);
  };
  useEffect(() => {
    const scrolled = list.current;
    if (scrolled === null) return;
    scrolled.addEventListener("scroll", update, { passive: true });
    const observer = new ResizeObserver(update);
    observer.observe(scrolled);
    return () => {
      scrolled.removeEventListener("scroll", update);
      observer.disconnect();
    };
  }, []);
  useEffect(update, [workspace.overview.value]);
  if (count.value === 0) return null;
  return (
    <button
      type="button"
      class="more-unread"
      data-testid="more-unread"
      onClick={() => below(list.current)[0]?.scrollIntoView({ block: "center" })}
    >
      <DownIcon />
      {words.value.sidebar.moreUnread(count.value)}
    </button>
  );
}

/** The height of the button, which covers what is behind it. */
const COVERED_PX = 32;

/** The unread rooms below the visible part, and blocks of them that are not in the document. */
function below(list: HTMLElement | null): HTMLElement[] {
  if (list === null) return [];
  const { bottom } = list.getBoundingClientRect();
  const places = list.querySelectorAll<HTMLElement>(
    'li > [data-unread="true"], .room-block:empty:not([data-unread-rooms="0"])',
  );
  return [...places].filter((place) => place.getBoundingClientRect().top > bottom - COVERED_PX);
}

function roomsIn(place: HTMLElement): number {
  return Number(place.dataset["unreadRooms"] ?? 1);
}
