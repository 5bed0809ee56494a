// "12 messages not loaded": a row for a gap in the history. Loads a page when it is scrolled into
// view, and on a click after an error. A gap of deleted messages only says so.

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { GapPaging, holdsNoMessage } from "./gap-paging.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** Loading starts this far before the row is visible. */
const ROOT_MARGIN = "200px 0px";

/** By room, because each page replaces the row of its gap. */
const pagings = new WeakMap<RoomSync, GapPaging>();

interface GapRowProps {
  room: RoomSync;
  from: Seq;
  to: Seq;
  scroller: RefObject<HTMLDivElement | null>;
}

export function GapRow(props: GapRowProps) {
  if (!holdsNoMessage(props.room.log.pieces, props.to)) return <LoadingGap {...props} />;
  return (
    <p class="beginning" data-testid="older-deleted">
      {allWords.value.olderDeleted}
    </p>
  );
}

function LoadingGap({ room, from, to, scroller }: GapRowProps) {
  const paging = pagings.get(room) ?? new GapPaging();
  pagings.set(room, paging);
  const row = useRef<HTMLDivElement>(null);
  const is_loading = useSignal(false);
  const has_failed = useSignal(false);
  const workspace = useWorkspace();
  const isOnline = workspace.status.value.kind === "ready";

  const load = async (side: "before" | "after") => {
    if (is_loading.value) return;
    is_loading.value = true;
    has_failed.value = false;
    try {
      await room.fillGap(side === "before" ? to : from, side);
    } catch {
      has_failed.value = true;
    } finally {
      is_loading.value = false;
    }
  };

  useEffect(() => {
    if (isOnline) has_failed.value = false;
  }, [isOnline]);
  useEffect(() => {
    const element = row.current;
    if (element === null || room.isStale) return;
    const observer = new IntersectionObserver(
      ([entry]) => {
        if (entry?.isIntersecting !== true || has_failed.value) return;
        // `useLatest` is loading this gap, with back-off.
        if (room.missingLatest === to) return;
        if (paging.mayLoad(room.log.pieces)) void load(sideOf(entry, scroller.current));
      },
      { root: scroller.current, rootMargin: ROOT_MARGIN },
    );
    observer.observe(element);
    return () => observer.disconnect();
  }, [from, to, room.missingLatest, room.isStale, isOnline]);

  const isLoading = is_loading.value || room.missingLatest === to;
  if (!isOnline && workspace.is_loaded.value && (room.isStale || has_failed.value || room.missingLatest === to))
    return (
      <p class="beginning" data-testid="not-stored">
        {to === room.log.last ? words.value.connection.notStored : words.value.connection.restNotStored}
      </p>
    );
  const text = words.value.timeline;
  return (
    <div ref={row} class="gap" data-testid="gap" data-from={from} data-to={to}>
      <button
        type="button"
        onClick={() => {
          paging.reset();
          void load("before");
        }}
      >
        {isLoading
          ? words.value.loading
          : has_failed.value
            ? text.gapFailed
            : text.gap(to - from + 1)}
      </button>
    </div>
  );
}

/** A gap that appears at the top is loaded from its end, one at the bottom from its start. */
function sideOf(entry: IntersectionObserverEntry, list: HTMLElement | null): "before" | "after" {
  // A room that ends with few rows, such as one line for many joins, has its gap low on the screen.
  const { previousElementSibling: above, nextElementSibling: below } = entry.target;
  const isAtEnd = list !== null && list.scrollHeight - list.clientHeight - list.scrollTop < 1;
  if (above === null || (below !== null && isAtEnd)) return "before";
  const middle =
    entry.rootBounds === null ? 0 : (entry.rootBounds.top + entry.rootBounds.bottom) / 2;
  return entry.boundingClientRect.top < middle ? "before" : "after";
}
