// The thread of a message in the side panel: the same messages as in the room, with the same actions.

import { Suspense } from "preact/compat";
import { useEffect, useRef } from "preact/hooks";

import * as api from "../../http/api.ts";
import { words } from "../../i18n/language.ts";
import { panelWords } from "../../i18n/panels/words.ts";
import { reused, type Row, timeline } from "../../store/timeline.ts";
import { deleting, menu, type Panel, panel } from "../../store/view-state.ts";
import { changesOf, currentMessage } from "../../sync/current-message.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../sync/event.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { Composer } from "../composer/composer.tsx";
import { dayOf } from "../elements/dates.ts";
import { DownIcon } from "../elements/icons.tsx";
import { useRowFocus } from "../messages/row-focus.ts";
import { RowView } from "../messages/row-view.tsx";
import { DeleteMessage, MessageMenu } from "../layout/deferred-parts.ts";
import { useEvents } from "../layout/use-events.ts";
import "../styles/on-demand/thread.css";
import { useWorkspace } from "../use-workspace.ts";
import { useThreadScroll } from "./thread-scroll.ts";

interface ThreadProps {
  room: RoomSync;
  shown: Extract<Panel, { kind: "thread" }>;
}

export function Thread({ room, shown }: ThreadProps) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const root = shown.seq;
  const { events, has_failed } = useEvents(
    async () => {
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
    },
    // An address opens the thread before the page is connected and has the end of the room.
    `${workspace.status.value.kind === "ready"}/${room.log.last >= root}`,
  );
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

  const isLoaded = events !== undefined;
  const isMissing = first === undefined ? root < 1 || root > room.head : first.kind !== "message";
  // An address that was written by hand may name a reply as the start of a thread.
  const parent = first?.kind === "message" ? first.reply_to : undefined;
  useEffect(() => {
    if (parent !== undefined) panel.value = { ...shown, seq: parent, reply: root };
  }, [parent]);

  const list = useRef<HTMLDivElement>(null);
  const { isAtEnd, toLatest } = useThreadScroll({ scroller: list, target: shown, isLoaded });
  /** The last reply when the thread was loaded, or when the reader was last at its end. */
  const caughtUp = useRef<Seq | undefined>(undefined);
  if (isLoaded && (isAtEnd || caughtUp.current === undefined)) caughtUp.current = replies.at(-1)?.seq ?? root;
  const newCount = replies.filter(
    ({ seq, author }) => seq > (caughtUp.current ?? seq) && author.id !== workspace.user.id,
  ).length;

  const open = (message: HTMLElement | null): boolean => {
    const seq = Number(message?.dataset["seq"]);
    // Unsent messages have no menu.
    if (seq > 0) menu.value = { room: room.id, seq };
    return seq > 0;
  };
  const { focused, active, listeners } = useRowFocus(open);
  const rows_before = useRef<readonly Row[]>([]);
  // The first message has a day line of its own, which also stands for the replies of that day.
  const reply_rows = reused(rowsOf(replies, unsent), rows_before.current).filter(
    (row, index) => index > 0 || row.kind !== "day" || first === undefined || dayOf(row.ts) !== dayOf(first.ts),
  );
  rows_before.current = reply_rows;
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
    const current = event && currentMessage(event, changes);
    return (
      <RowView
        key={row.key}
        row={row}
        room={room}
        scroller={list}
        // The panel is the thread: its first message needs no link to it.
        current={current?.replies ? { ...current, replies: 0 } : current}
        read={Infinity}
        today={today}
        is_last_own={row.key === last_own}
        is_tab_stop={row.key === tab_stop}
        is_active={row.key === active.value}
        is_target={event !== undefined && event.seq === shown.reply}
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
  const text = panelWords.value.thread;
  const note = () => {
    if (isMissing) return words.value.panel.notThere;
    if (isLoaded) return words.value.actions.replies(replies.length);
    return has_failed ? words.value.errors.internal : words.value.loading;
  };
  return (
    <>
      <div class="thread-frame">
        <div ref={list} class="panel-list thread" tabIndex={0} data-testid="thread" {...listeners}>
          {/* One element, whose growth scroll.ts observes. */}
          <div>
            {first?.kind === "message" && rowsOf([first], []).map(show)}
            <p class="panel-note">{note()}</p>
            {reply_rows.map(show)}
          </div>
        </div>
        {isLoaded && !isAtEnd && (
          <button
            type="button"
            class="jump-latest"
            data-testid="thread-latest"
            data-new={newCount > 0}
            onClick={toLatest}
          >
            <DownIcon />
            {newCount > 0 ? text.newReplies(newCount) : text.latest}
          </button>
        )}
      </div>
      <Suspense fallback={null}>
        {in_menu !== undefined && <MessageMenu key={in_menu.event.seq} {...in_menu} />}
        {to_delete !== undefined && <DeleteMessage key={to_delete.event.seq} {...to_delete} />}
      </Suspense>
      {!room.is_system && !isMissing && <Composer room={room} thread={root} toLatest={toLatest} />}
    </>
  );
}
