// The thread of a message in the side panel: the same messages as in the room, with the same actions.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";

import { mayPost } from "../../core/store/room-controls.ts";
import { words } from "../../core/i18n/language.ts";
import { panelWords } from "../../core/i18n/panels/words.ts";
import { reused, type Row, timeline } from "../messages/timeline.ts";
import { type Panel, panel } from "../../ui/navigation/view-state.ts";
import { changesOf, currentMessage, isBulk } from "../../core/sync/current-message.ts";
import type { RoomEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Composer } from "../composer/composer.tsx";
import { dayOf } from "../../ui/dates.ts";
import { DownIcon } from "../../ui/icons.tsx";
import { useViewport } from "../messages/history/use-viewport.ts";
import { MessageDialogs, openMenu } from "../messages/message-dialogs.tsx";
import { useRowFocus } from "../messages/row-focus.ts";
import { RowView } from "../messages/row-view.tsx";
import { hasEarlier, type Item, within } from "../messages/row-window.ts";
import { markUnread } from "../messages/mark-unread.ts";
import { SkippedUnread } from "../messages/skipped-unread.tsx";
import { JoinBar } from "../public-rooms/join-bar.tsx";
import "./thread.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { AlsoSend } from "./also-send.tsx";
import { useThreadReading } from "./thread-reading.ts";
import { useThreadScroll } from "./thread-scroll.ts";
import { useReplies } from "./use-replies.ts";

interface ThreadProps {
  room: RoomSync;
  shown: Extract<Panel, { kind: "thread" }>;
}

export function Thread({ room, shown }: ThreadProps) {
  const workspace = useWorkspace();
  const root = shown.seq;
  const state = workspace.threads.value?.of(room.id, root);
  const needed = Math.min(shown.reply ?? Infinity, state?.unread ? state.read + 1 : Infinity);
  const scrolledTo = useSignal(Infinity);
  const { first, replies, isLoaded, unloadedTo, hasFailed } = useReplies(room, root, {
    from: Math.min(needed, scrolledTo.value),
  });
  const all = useMemo(() => {
    const rows = replies.map((event): Item => ({ kind: "event", event }));
    // A window that includes the gap grows into the replies that fill it.
    const to = isLoaded ? unloadedTo : (replies[0]?.seq ?? root + 2) - 1;
    return to === undefined ? rows : [{ kind: "gap", from: root, to } as const, ...rows];
  }, [replies, isLoaded, unloadedTo, root]);
  const viewport = useViewport(room, undefined, all);
  const { scroller: list, toLatest } = viewport;
  const rowWindow = viewport.window.fit(all);
  const isAtTop = rowWindow === undefined || !hasEarlier(all, rowWindow);
  useEffect(() => {
    if (isAtTop && unloadedTo !== undefined) scrolledTo.value = unloadedTo;
  }, [isAtTop, unloadedTo]);
  const changes = changesOf(room.log.pieces);
  const known = new Map(replies.map((reply) => [reply.seq, reply]));
  const unsent = workspace.outbox.value.filter(
    ({ stored, seq }) =>
      stored.room === room.id && stored.reply_to === root && !known.has(seq ?? 0),
  );
  const rowsOf = (items: readonly Item[], pending: typeof unsent, read?: Seq) =>
    timeline({
      items,
      pending,
      own_id: workspace.user.id,
      read,
      isNew,
      dayOf,
    });

  const isMissing = first === undefined ? root < 1 || (root > room.head && !room.isStale) : first.kind !== "message";
  // An address that was written by hand may name a reply as the start of a thread.
  const parent = first?.kind === "message" ? first.reply_to : undefined;
  useEffect(() => {
    if (parent !== undefined) panel.value = { ...shown, seq: parent, reply: root };
  }, [parent]);

  const hasNeeded = isLoaded && needed > (unloadedTo ?? 0);
  const scroll = useThreadScroll({
    viewport,
    target: shown,
    isLoaded: hasNeeded,
    firstNew: (): Seq | undefined =>
      replies.find((reply) => reply.seq > (reading.line ?? Infinity) && isNew(reply, workspace.user.id))?.seq,
  });
  const { isAtEnd } = scroll;
  const reading = useThreadReading({
    room,
    root,
    replies: isLoaded ? replies : undefined,
    scroller: list,
    arrival: scroll.arrival,
    isAtEnd: scroll.isAtEndNow,
    returned: scroll.toNews,
  });
  const alsoInRoom = useSignal(false);
  /** The last reply when the thread was loaded, or when the reader was last at its end. */
  const caughtUp = useRef<Seq | undefined>(undefined);
  if (isLoaded && (isAtEnd || caughtUp.current === undefined)) caughtUp.current = replies.at(-1)?.seq ?? root;
  const remaining = replies.filter((reply) => !currentMessage(reply, changes).deleted);
  const arrived = remaining.filter(
    ({ seq, author, imported }) =>
      seq > Math.max(caughtUp.current ?? seq, reading.seen) && author.id !== workspace.user.id && !imported,
  );
  const newCount = Math.max(arrived.length, state?.unread ?? 0);

  const { focused, active, listeners } = useRowFocus((row) => openMenu(room, row));
  const rows_before = useRef<readonly Row[]>([]);
  const showsFirst = isAtTop && unloadedTo === undefined;
  const inWindow = rowWindow === undefined ? [] : within(all, rowWindow).filter(({ kind }) => kind !== "gap");
  const { hasLastRow } = viewport.window;
  // The first message has a day line of its own, which also stands for the replies of that day.
  const firstDay = showsFirst && first !== undefined ? dayOf(first.ts) : undefined;
  const reply_rows = reused(rowsOf(inWindow, hasLastRow ? unsent : [], reading.line), rows_before.current).filter(
    (row, index) => index > 0 || row.kind !== "day" || dayOf(row.ts) !== firstDay,
  );
  rows_before.current = reply_rows;
  const last_key = reply_rows.at(-1)?.key;
  const tabStop = reply_rows.some((row) => row.key === focused.value) ? focused.value : last_key;
  const lastOwn = reply_rows.findLast(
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
        isLastOwn={hasLastRow && row.key === lastOwn}
        isTabStop={row.key === tabStop}
        isActive={row.key === active.value}
        isTarget={event !== undefined && event.seq === shown.reply}
        inPanel
      />
    );
  };
  const text = panelWords.value.thread;
  const note = () => {
    if (isMissing) return words.value.panel.notThere;
    if (isLoaded && showsFirst) return words.value.actions.replies(remaining.length);
    const { outdated, notStored } = words.value.connection;
    if (workspace.status.value.kind !== "ready" && workspace.is_loaded.value) return first ? outdated : notStored;
    return hasFailed ? words.value.errors.internal : words.value.loading;
  };
  return (
    <>
      <div class="thread-frame">
        <div ref={list} class="panel-list thread" tabIndex={0} data-testid="thread" {...listeners}>
          {/* One element, whose growth scroll.ts observes. */}
          <div>
            {showsFirst && first?.kind === "message" && rowsOf([{ kind: "event", event: first }], []).map(show)}
            {isAtTop && <p class="panel-note">{note()}</p>}
            {reply_rows.map(show)}
          </div>
        </div>
        {reading.skipped !== undefined && (
          <SkippedUnread
            first={reading.skipped}
            show={scroll.toLine}
            keepUnread={(reply) => {
              const event = known.get(reply);
              if (event !== undefined) void markUnread(workspace, room.id, event);
            }}
          />
        )}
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
      {/* The room, or the list in its place, shows the dialogs of the log's messages. */}
      <MessageDialogs room={room} find={(seq) => (room.log.find(seq) ? undefined : known.get(seq))} />
      {room.isPreview && <JoinBar room={room} testid="join-from-thread" />}
      {!room.is_system && !room.isPreview && !isMissing && (
        <div class="thread-composer">
          <Composer
            room={room}
            thread={root}
            toLatest={() => {
              reading.finish();
              toLatest();
            }}
            alsoInRoom={alsoInRoom}
          />
          {!room.archived && mayPost(workspace.me.value, room) && <AlsoSend room={room} root={root} isTicked={alsoInRoom} />}
        </div>
      )}
    </>
  );
}

function isNew(event: RoomEvent, ownId: number): boolean {
  return event.author.id !== ownId && !isBulk(event);
}
