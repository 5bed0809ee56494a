// The thread of a message in the side panel: the same messages as in the room, with the same actions.

import { Suspense } from "preact/compat";
import { useEffect, useRef } from "preact/hooks";

import * as api from "../../http/api.ts";
import { words } from "../../i18n/language.ts";
import { type Row, timeline } from "../../store/timeline.ts";
import { deleting, menu } from "../../store/view-state.ts";
import { changesOf, currentMessage } from "../../sync/current-message.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../sync/event.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { Composer } from "../composer/composer.tsx";
import { dayOf } from "../elements/dates.ts";
import { useRowFocus } from "../messages/row-focus.ts";
import { RowView } from "../messages/row-view.tsx";
import { DeleteMessage, MessageMenu } from "../layout/deferred-parts.ts";
import { useEvents } from "../layout/use-events.ts";
import "../styles/on-demand/thread.css";
import { useWorkspace } from "../use-workspace.ts";

interface ThreadProps {
  room: RoomSync;
  /** The message that started the thread. */
  root: Seq;
}

export function Thread({ room, root }: ThreadProps) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const { events, has_failed } = useEvents(async () => {
    // The log is needed for the message that started the thread.
    await room.loadAround(root);
    const found: RoomEvent[] = [];
    for (let more = true; more; ) {
      const after = found.at(-1)?.seq ?? 0;
      const page = await api.replies(room.id, root, after, engine.seen_slot);
      found.push(...page.events);
      more = page.more && page.events.length > 0;
    }
    return found;
  }, root);
  const changes = changesOf(room.log.pieces);
  const known = new Map<Seq, MessageEvent>();
  for (const event of [...(events ?? []), ...(changes.get(root) ?? [])]) {
    const newest = room.log.find(event.seq) ?? event;
    if (newest.kind === "message") known.set(event.seq, newest);
  }
  const replies = [...known.values()].sort((a, b) => a.seq - b.seq);
  const first = room.log.find(root);
  const unsent = workspace.outbox.value.filter(
    ({ stored, seq }) =>
      stored.room === room.id && stored.reply_to === root && !known.has(seq ?? 0),
  );
  const rowsOf = (messages: readonly MessageEvent[], pending: typeof unsent) =>
    timeline({
      items: messages.map((event) => ({ kind: "event", event })),
      pending,
      own_id: workspace.user.id,
      read: undefined,
      dayOf,
    });

  const list = useRef<HTMLDivElement>(null);
  const toLatest = () => {
    const element = list.current;
    if (element !== null) element.scrollTop = element.scrollHeight;
  };
  useEffect(toLatest, [replies.length, unsent.length]);

  const open = (message: HTMLElement | null): boolean => {
    const seq = Number(message?.dataset["seq"]);
    // Unsent messages have no menu.
    if (seq > 0) menu.value = { room: room.id, seq };
    return seq > 0;
  };
  const { focused, active, listeners } = useRowFocus(open);
  const reply_rows = rowsOf(replies, unsent);
  const last_key = reply_rows.at(-1)?.key;
  const tab_stop = reply_rows.some((row) => row.key === focused.value) ? focused.value : last_key;
  const last_own = reply_rows.findLast(
    (row) =>
      row.kind === "pending" ||
      (row.kind === "message" && row.event.author.id === workspace.user.id),
  )?.key;
  const today = dayOf(Date.now());
  const show = (row: Row) => {
    const event = row.kind === "message" ? row.event : undefined;
    return (
      <RowView
        key={row.key}
        row={row}
        room={room}
        scroller={list}
        // The panel is the thread: its first message needs no link to it.
        current={event && { ...currentMessage(event, changes), replies: 0 }}
        read={Infinity}
        today={today}
        is_last_own={row.key === last_own}
        is_tab_stop={row.key === tab_stop}
        is_active={row.key === active.value}
        is_target={false}
        in_panel
      />
    );
  };
  /** The room shows the menu of a message that it has loaded. */
  const onlyHere = (message: { room: number; seq: Seq } | undefined) => {
    const event = message?.room === room.id ? known.get(message.seq) : undefined;
    if (event === undefined || room.log.find(event.seq) !== undefined) return undefined;
    return { room: room.id, event, current: currentMessage(event, changes) };
  };
  const in_menu = onlyHere(menu.value);
  const to_delete = onlyHere(deleting.value);
  return (
    <>
      <div
        ref={list}
        class="panel-list thread"
        tabIndex={0}
        data-testid="thread"
        {...listeners}
      >
        {first?.kind === "message" && rowsOf([first], []).filter(isNoDay).map(show)}
        <p class="panel-note">
          {has_failed
            ? words.value.errors.internal
            : events === undefined
              ? words.value.loading
              : words.value.actions.replies(replies.length)}
        </p>
        {reply_rows.filter(isNoDay).map(show)}
      </div>
      <Suspense fallback={null}>
        {in_menu !== undefined && <MessageMenu key={in_menu.event.seq} {...in_menu} />}
        {to_delete !== undefined && <DeleteMessage key={to_delete.event.seq} {...to_delete} />}
      </Suspense>
      {!room.is_system && <Composer room={room} thread={root} toLatest={toLatest} />}
    </>
  );
}

function isNoDay(row: Row): boolean {
  return row.kind !== "day";
}
