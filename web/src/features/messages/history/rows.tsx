// The rows inside the window: events, day lines, the "new" line and the user's unsent messages.

import type { VNode } from "preact";
import { useMemo, useRef } from "preact/hooks";

import type { OutboxEntry } from "../../../core/outbox/outbox.ts";
import type { Seq } from "../../../core/protocol/event.ts";
import { changesOf, currentMessage } from "../../../core/sync/current-message.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import { dayOf, zoneOffset } from "../../../ui/dates.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { RowView } from "../row-view.tsx";
import { type Item, type RowWindow, within } from "../row-window.ts";
import { type Row, reused, timeline } from "../timeline.ts";
import type { Viewport } from "./use-viewport.ts";

/** `line`: the event that the "new" line follows. Unchanged rows keep their identity, and skip their render. */
export function useRows(
  room: RoomSync,
  all: readonly Item[],
  shown: RowWindow | undefined,
  line: Seq | undefined,
): readonly Row[] {
  const workspace = useWorkspace();
  const outbox = workspace.outbox.value;
  const changes = changesOf(room.log.pieces);
  const previous = useRef<readonly Row[]>([]);
  previous.current = useMemo(() => {
    const rows = timeline({
      items: shown === undefined ? [] : within(all, shown),
      pending: shown?.to === undefined ? outbox.filter((entry) => hasRow(entry, room)) : [],
      own_id: workspace.user.id,
      read: line,
      dayOf,
      hasThread: (event) => currentMessage(event, changes).replies > 0,
    });
    return reused(rows, previous.current);
  }, [all, shown?.from, shown?.to, outbox, line, zoneOffset.value]);
  return previous.current;
}

/** Unsent replies appear in their thread, but the user must not miss one that has failed. */
function hasRow({ stored, progress }: OutboxEntry, room: RoomSync): boolean {
  return (
    stored.room === room.id && (stored.reply_to === undefined || stored.alsoInRoom || progress === "failed")
  );
}

export function isMessage(row: Row): row is Extract<Row, { kind: "message" | "pending" }> {
  return row.kind === "message" || row.kind === "pending";
}

interface RowsProps {
  viewport: Viewport;
  rows: readonly Row[];
  /** Replies after this event are new. */
  read: Seq;
  /** The keys of the row that last had the focus, and of the row with the toolbar. */
  focused: string | undefined;
  active: string | undefined;
  target: Seq | undefined;
}

export function Rows({ viewport, rows, read, focused, active, target }: RowsProps): VNode {
  const { room, scroller, window } = viewport;
  const { user } = useWorkspace();
  const changes = changesOf(room.log.pieces);
  const messages = rows.filter(isMessage);
  const tabStop = messages.some((row) => row.key === focused) ? focused : messages.at(-1)?.key;
  const lastOwn = window.hasLastRow
    ? messages.findLast((row) => row.kind === "pending" || row.event.author.id === user.id)?.key
    : undefined;
  const today = dayOf(Date.now());
  return (
    <>
      {rows.map((row) => (
        <RowView
          key={row.key}
          row={row}
          room={room}
          scroller={scroller}
          current={row.kind === "message" ? currentMessage(row.event, changes) : undefined}
          read={read}
          today={today}
          isLastOwn={row.key === lastOwn}
          isTabStop={row.key === tabStop}
          isActive={row.key === active}
          isTarget={"event" in row && row.event.seq === target}
        />
      ))}
    </>
  );
}
