// The history of a room: a window of rows that moves as the user scrolls.

import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { Suspense } from "preact/compat";
import { useEffect } from "preact/hooks";

import { words } from "../../../core/i18n/language.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import { UNREAD_MAX } from "../../../core/sync/unread.ts";
import { DownIcon } from "../../../ui/icons.tsx";
import { onDemand } from "../../../ui/on-demand.ts";
import { useLatest } from "../../../ui/use-latest.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { useRowFocus } from "../row-focus.ts";
import { hasEarlier, items } from "../row-window.ts";
import { Beginning, EmptyRoom } from "./beginning.tsx";
import { Overlays, openMenu } from "./overlays.tsx";
import { isMessage, Rows, useRows } from "./rows.tsx";
import { savedPosition } from "./saved-position.ts";
import { usePosition } from "./use-position.ts";
import { useViewport } from "./use-viewport.ts";

const SkippedUnread = onDemand(() => import("../skipped-unread.tsx"), "SkippedUnread");

interface HistoryProps {
  room: RoomSync;
  /** Each increase scrolls the history to its end. */
  scrollRequests?: Signal<number>;
  /** Without it, the history offers no button to add people. */
  addPeople?(): void;
}

export function History({ room, scrollRequests, addPeople }: HistoryProps): VNode {
  const workspace = useWorkspace();
  const isWaiting = useLatest(room);
  const all = isWaiting ? [] : items(room.log.pieces);
  const viewport = useViewport(room, savedPosition(room)?.window);
  const shown = viewport.window.fit(all);
  const isLoaded = all.length > 0 && hasLatest(workspace, room);
  const isOffline = room.isStale && workspace.is_loaded.value;
  const { reading, target, showSkipped } = usePosition(viewport, { isLoaded, isOffline });
  const rows = useRows(room, all, shown, reading.line);
  const { focused, active, listeners } = useRowFocus((row) => openMenu(room, row));

  useEffect(() => {
    if (!scrollRequests?.value) return;
    // A user who writes has read the messages, and one who presses Esc does not want to.
    reading.finish();
    viewport.toLatest();
  }, [scrollRequests?.value]);

  const showsBeginning = shown !== undefined && !hasEarlier(all, shown) && all[0]?.kind !== "gap";
  return (
    <div class="history-frame">
      <div
        ref={viewport.scroller}
        class="history"
        role="log"
        aria-live="off"
        aria-busy={isWaiting}
        aria-label={words.value.timeline.log(workspace.nameOf(room))}
        data-region="history"
        tabIndex={rows.some(isMessage) ? -1 : 0}
        data-testid="history"
        {...listeners}
      >
        <div class="history-rows">
          {room.head === 0 && <EmptyRoom room={room} isOffline={isOffline} />}
          {showsBeginning && <Beginning room={room} addPeople={addPeople} />}
          <Rows
            viewport={viewport}
            rows={rows}
            read={reading.since}
            focused={focused.value}
            active={active.value}
            target={target}
          />
        </div>
      </div>
      <Overlays room={room} />
      {reading.skipped !== undefined && (
        <Suspense fallback={null}>
          <SkippedUnread
            first={reading.skipped}
            show={showSkipped}
            keepUnread={(first) => workspace.engine.reads.markUnread(room.id, first - 1)}
          />
        </Suspense>
      )}
      {!viewport.window.isAtEnd && (
        <button type="button" class="jump-latest" data-testid="jump-latest" onClick={viewport.toLatest}>
          <DownIcon />
          {jumpLabel(workspace, room)}
        </button>
      )}
    </div>
  );
}

/** The newest messages may arrive after the room has opened, and must not count as read before that. */
function hasLatest(workspace: Workspace, room: RoomSync): boolean {
  return !room.isStale && room.log.last >= room.head && (room.missingLatest ?? 0) <= workspace.readSeq(room);
}

function jumpLabel(workspace: Workspace, room: RoomSync): string {
  const { count } = workspace.engine.reads.unread(room);
  // Counting stops at `UNREAD_MAX`, so that number may mean thousands.
  return count === 0 || count >= UNREAD_MAX
    ? words.value.timeline.latest
    : words.value.timeline.latestUnread(count);
}
