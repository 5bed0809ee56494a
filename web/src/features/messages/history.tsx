// The history of a room. Shows a window of rows that moves as the user scrolls.

import { type Signal, useSignal } from "@preact/signals";
import { Suspense } from "preact/compat";
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import type { OutboxEntry } from "../../core/outbox/outbox.ts";
import { openMessage, showRoom } from "../../ui/navigation/route.ts";
import {
  afterLoading,
  around,
  atEnd,
  bounded,
  type Direction,
  extended,
  firstSeq,
  hasEarlier,
  items,
  type RowWindow,
  within,
} from "./row-window.ts";
import { reused, type Row, timeline } from "./timeline.ts";
import { deleting, menu, panel, profile } from "../../ui/navigation/view-state.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { changesOf, currentMessage, isExpired } from "../../core/sync/current-message.ts";
import type { MessageEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { firstUnreadAfter, UNREAD_MAX } from "../../core/sync/unread.ts";
import { dayOf, zoneOffset } from "../../ui/dates.ts";
import { DownIcon } from "../../ui/icons.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { tell } from "../../ui/toast.tsx";
import { DeleteMessage, MessageMenu, ProfileCard, Welcome } from "./deferred-parts.ts";
import { isTyping } from "../../ui/typing-hand.ts";
import { panelCoversRoom } from "../../ui/widths.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useReading } from "./reading.ts";
import { useRowFocus } from "./row-focus.ts";
import { RowView } from "./row-view.tsx";
import { isNearEnd, isNearStart, useScroll } from "./scroll.ts";
import { useLatest } from "../../ui/use-latest.ts";

const SkippedUnread = onDemand(() => import("./skipped-unread.tsx"), "SkippedUnread");

/** What is new: the line, or above it a strip with replies that are read by the room's marker. */
const NEWS = ".new-line, .thread-news";
/** Above the first new message, enough of the older ones to recognise the place. */
const NEWS_TOP_PX = 96;

/** Where the user was reading when they opened another room. */
interface ScrollPosition {
  view: RowWindow;
  /** The row that was being read, and its distance from the top of the screen. */
  seq: string;
  top: number;
}
const places = new WeakMap<RoomSync, ScrollPosition>();

interface HistoryProps {
  room: RoomSync;
  /** Each increase scrolls the history to its end. */
  scrollRequests?: Signal<number>;
  /** Without it, the history offers no button to add people. */
  addPeople?(): void;
}

export function History({ room, scrollRequests, addPeople }: HistoryProps) {
  const workspace = useWorkspace();
  const scroller = useRef<HTMLDivElement>(null);
  const place = useRef(places.get(room));
  const isFollowing = useRef(place.current === undefined);
  const renderedFollowing = useRef(true);
  renderedFollowing.current = isFollowing.current;
  const direction = useRef<Direction>("up");
  const view = useRef(place.current?.view);
  /** Increased to render the component again. */
  const render = useSignal(0);
  render.value;
  /** Until the room is shown where the user wants to read on. */
  const isOpening = useRef(true);
  /** The message that the page jumps to. */
  const target = useSignal<Seq | undefined>(undefined);
  /** Scrolls to a row that the next render adds. */
  const reach = useRef<((list: HTMLElement) => void) | undefined>(undefined);
  const { focused, active, listeners } = useRowFocus((row) => showMenu(row, room));

  const isWaiting = useLatest(room);
  const all = isWaiting ? [] : items(room.log.pieces);
  const changes = changesOf(room.log.pieces);
  const rendered = useRef({ all, view: view.current });
  if (view.current !== undefined && view.current === rendered.current.view && all !== rendered.current.all)
    view.current = afterLoading(all, view.current, within(rendered.current.all, view.current));
  // Without rows there is no window yet.
  if (all.length === 0) view.current = undefined;
  else view.current = bounded(all, view.current ?? atEnd(all), isFollowing.current, direction.current);
  const shown = view.current;
  rendered.current = { all, view: shown };
  const showsLastRow = shown?.to === undefined;
  const jumps = useRef(0);
  const reading = useReading({
    room,
    scroller,
    arrival: () => (isOpening.current || !isLoaded || reach.current ? undefined : jumps.current),
    isAtEnd: () => isFollowing.current && view.current?.to === undefined,
    returned: () => showNews(),
  });
  const rowsBefore = useRef<readonly Row[]>([]);
  const outbox = workspace.outbox.value;
  const rows = useMemo(
    () =>
      reused(
        timeline({
          items: shown === undefined ? [] : within(all, shown),
          pending: showsLastRow ? outbox.filter((entry) => entry.stored.room === room.id && isRow(entry)) : [],
          own_id: workspace.user.id,
          read: reading.line,
          dayOf,
          hasThread: (event) => currentMessage(event, changes).replies > 0,
        }),
        rowsBefore.current,
      ),
    [all, shown?.from, shown?.to, outbox, reading.line, zoneOffset.value],
  );
  rowsBefore.current = rows;

  const scrolled = () => {
    const element = scroller.current;
    const before = view.current;
    if (element === null || before === undefined) return;
    const current = items(room.log.pieces);
    let next = before;
    if (isNearStart(element) && hasEarlier(current, before)) {
      direction.current = "up";
      next = extended(current, before, "up");
    } else if (isNearEnd(element) && before.to !== undefined) {
      direction.current = "down";
      next = extended(current, before, "down");
    }
    room.is_scrolled_up = !isFollowing.current || next.to !== undefined;
    view.current = next;
    // Scrolling alone does not need a render.
    if (next !== before || isFollowing.current !== renderedFollowing.current) render.value += 1;
  };
  const hasLast = () => view.current?.to === undefined;
  const { keepPosition, anchor } = useScroll({ scroller, hasLast, isFollowing, scrolled });

  /** Shows the rows around an event, and then scrolls to one of them. */
  const show = (seq: Seq, scrollTo: (list: HTMLElement) => void) => {
    room.is_scrolled_up = true;
    isFollowing.current = false;
    view.current = around(items(room.log.pieces), seq);
    reach.current = scrollTo;
    render.value += 1;
  };
  const toLatest = () => {
    isFollowing.current = true;
    view.current = undefined;
    room.is_scrolled_up = false;
    render.value += 1;
  };
  /** Scrolls up to the first new message, unless it is on the screen. */
  const showNews = () => {
    const list = scroller.current;
    if (list === null || reading.line === undefined || !isFollowing.current) return;
    if (!workspace.isUnread(room)) return;
    const news = list.querySelector(NEWS);
    // With more new messages than the window has rows, its line is not at the first one.
    const first = firstUnreadAfter(room.log, reading.line, workspace.user.id);
    if (news !== null && room.log.find(first) !== undefined && first >= (view.current?.from ?? 0)) {
      if (distanceToTop(list, news) >= 0) return;
      isFollowing.current = false;
      scrollToNews(list);
      keepPosition();
      render.value += 1;
      return;
    }
    loadNews(first, () => isFollowing.current);
  };
  const loadNews = (first: Seq, isWanted = () => true) => {
    isOpening.current = true;
    void room
      .loadAround(first)
      .then((exists) => {
        if (!exists || !isWanted()) return;
        show(first, (rowsAround) => {
          // The new messages may have been deleted.
          if (!scrollToNews(rowsAround)) toLatest();
        });
      })
      // Without a connection the end is all there is to read.
      .catch(() => undefined)
      .finally(() => {
        isOpening.current = false;
        render.value += 1;
      });
  };
  useLayoutEffect(() => {
    const list = scroller.current;
    const scrollTo = reach.current;
    if (list === null || scrollTo === undefined) return;
    reach.current = undefined;
    jumps.current += 1;
    scrollTo(list);
    keepPosition();
    if (isFollowing.current) render.value += 1;
  });
  /** The latest messages may arrive after the room is opened, and must not count as read before. */
  const isLoaded =
    !isWaiting &&
    !room.isStale &&
    rows.length > 0 &&
    room.log.last >= room.head &&
    (room.missingLatest ?? 0) <= workspace.readSeq(room);
  const hasOpened = useRef(false);
  useLayoutEffect(() => {
    if (hasOpened.current || !isLoaded) return;
    hasOpened.current = true;
    isOpening.current = false;
    const list = scroller.current;
    const before = place.current;
    const row = list?.querySelector(`[data-anchor][data-seq="${before?.seq}"]`);
    if (list === null || openMessage.value?.room === room.id) {
      // `jumpTo` comes next: the end must not count as read before.
      isOpening.current = true;
      return;
    }
    if (before !== undefined && row !== null && row !== undefined) {
      list.scrollTop += row.getBoundingClientRect().top - before.top;
      keepPosition();
      return;
    }
    if (before !== undefined) toLatest();
    showNews();
  });
  const isOffline = room.isStale && workspace.is_loaded.value;
  useEffect(() => {
    const message = openMessage.value;
    if (message?.room !== room.id) return;
    // A link to a message that the device lacks waits for the connection.
    if (!isLoaded && !(isOffline && room.log.find(message.seq))) return;
    openMessage.value = undefined;
    void jumpTo(message.seq);
  }, [openMessage.value, isLoaded, isOffline]);
  const jumpTo = async (seq: Seq) => {
    try {
      if (!(await room.loadAround(seq))) {
        tell(words.value.panel.notThere, "failed");
        return;
      }
    } catch {
      tell(words.value.errors.internal, "failed");
      return;
    } finally {
      isOpening.current = false;
    }
    // The user has opened another room meanwhile.
    if (!scroller.current?.isConnected) return;
    const event = room.log.find(seq);
    const thread = event?.kind === "message" ? event.reply_to : undefined;
    if (event?.kind === "message" && isExpired(event, changesOf(room.log.pieces))) tell(words.value.actions.deleted);
    if (thread !== undefined) {
      // Back from the thread must lead to the room: the address of the reply would open it again.
      showRoom(room.id, "replace");
      panel.value = { kind: "thread", room: room.id, seq: thread, reply: seq };
    } else if (panelCoversRoom.value) panel.value = undefined;
    // A reply has a row of its own only if its message is far away.
    const row = items(room.log.pieces).find(
      (item) => item.kind === "replies" && item.events.some((one) => one.seq === seq),
    );
    const isInRoom = event?.kind === "message" && event.also_in_room;
    const shownSeq = isInRoom ? seq : row === undefined ? (thread ?? seq) : firstSeq(row);
    target.value = shownSeq;
    show(shownSeq, (list) => {
      // The card of a forward has the `seq` of its original, which may be in another room.
      const found = list.querySelector<HTMLElement>(`[data-seq="${shownSeq}"]:not(.message-view)`);
      found?.scrollIntoView({ block: "center" });
      if (thread === undefined && !isTyping()) found?.focus({ preventScroll: true });
    });
  };
  useEffect(() => {
    if (scrollRequests === undefined || scrollRequests.value === 0) return;
    // A user who writes has read the messages, and one who presses Esc does not want to.
    reading.finish();
    toLatest();
  }, [scrollRequests?.value]);
  // Not `useEffect`, which ends when the list has left the document and has lost its position.
  useLayoutEffect(
    () => () => {
      const { element, top } = anchor.current ?? {};
      const seq = element?.dataset["seq"];
      const isAtEnd = isFollowing.current && view.current?.to === undefined;
      if (isAtEnd || view.current === undefined || seq === undefined || top === undefined)
        places.delete(room);
      else places.set(room, { view: view.current, seq, top });
      room.is_scrolled_up = false;
    },
    [],
  );

  const messages = rows.filter((row) => row.kind === "message" || row.kind === "pending");
  const tabStop = messages.some((row) => row.key === focused.value)
    ? focused.value
    : messages.at(-1)?.key;
  const lastOwn = showsLastRow
    ? messages.findLast((row) => row.kind === "pending" || row.event.author.id === workspace.user.id)?.key
    : undefined;
  const today = dayOf(Date.now());
  const { role } = workspace.me.value;

  const inMenu = messageIn(room, menu.value);
  const toDelete = messageIn(room, deleting.value);
  const propsOf = (event: MessageEvent) => ({
    room: room.id,
    event,
    current: currentMessage(event, changes),
  });

  return (
    <div class="history-frame">
      <div
        ref={scroller}
        class="history"
        role="log"
        aria-live="off"
        aria-busy={isWaiting}
        aria-label={words.value.timeline.log(workspace.nameOf(room))}
        data-region="history"
        tabIndex={messages.length === 0 ? 0 : -1}
        data-testid="history"
        {...listeners}
      >
        <div class="history-rows">
          {isOffline && room.head === 0 && (
            <p class="beginning" data-testid="not-stored">
              {words.value.connection.notStored}
            </p>
          )}
          {room.is_system && room.head === 0 && !room.isStale && (
            <p class="beginning">{words.value.timeline.nothing}</p>
          )}
          {all[0] !== undefined &&
            shown !== undefined &&
            !hasEarlier(all, shown) &&
            all[0].kind !== "gap" && (
              <>
                <p class="beginning">
                  {workspace.isNotes(room)
                    ? words.value.timeline.beginningNotes
                    : words.value.timeline[room.kind === "direct" ? "beginningDirect" : "beginning"](
                        workspace.titleOf(room),
                      )}
                  {addPeople && room.members === 1 && room.kind !== "direct" && !room.is_system && role !== "guest" && (
                    <button
                      type="button"
                      class="button button-small"
                      data-testid="beginning-add"
                      onClick={addPeople}
                    >
                      {words.value.people.room.add}
                    </button>
                  )}
                </p>
                <Suspense fallback={null}>
                  {role === "owner" && !room.isPreview && <Welcome room={room} />}
                </Suspense>
              </>
            )}
          {rows.map((row) => (
            <RowView
              key={row.key}
              row={row}
              room={room}
              scroller={scroller}
              current={row.kind === "message" ? currentMessage(row.event, changes) : undefined}
              read={reading.since}
              today={today}
              isLastOwn={row.key === lastOwn}
              isTabStop={row.key === tabStop}
              isActive={row.key === active.value}
              isTarget={"event" in row && row.event.seq === target.value}
            />
          ))}
        </div>
      </div>
      <Suspense fallback={null}>
        {inMenu !== undefined && <MessageMenu key={inMenu.seq} {...propsOf(inMenu)} />}
        {toDelete !== undefined && <DeleteMessage key={toDelete.seq} {...propsOf(toDelete)} />}
        {profile.value !== undefined && <ProfileCard {...profile.value} />}
      </Suspense>
      {reading.skipped !== undefined && (
        <Suspense fallback={null}>
          <SkippedUnread
            first={reading.skipped}
            show={(first) => {
              reading.line = first - 1;
              loadNews(first);
            }}
            keepUnread={(first) => workspace.engine.reads.markUnread(room.id, first - 1)}
          />
        </Suspense>
      )}
      {(!showsLastRow || !isFollowing.current) && (
        <button type="button" class="jump-latest" data-testid="jump-latest" onClick={toLatest}>
          <DownIcon />
          {jumpLabel(workspace, room)}
        </button>
      )}
    </div>
  );
}

/** Unsent replies are shown in their thread, but a refused one must not stay unseen. */
function isRow({ stored, progress }: OutboxEntry): boolean {
  return stored.reply_to === undefined || stored.alsoInRoom || progress === "failed";
}

function jumpLabel(workspace: Workspace, room: RoomSync): string {
  const { count } = workspace.engine.reads.unread(room);
  // Counting stops at `UNREAD_MAX`, so that number may stand for thousands.
  return count === 0 || count >= UNREAD_MAX ? words.value.timeline.latest : words.value.timeline.latestUnread(count);
}

function distanceToTop(list: HTMLElement, row: Element): number {
  return row.getBoundingClientRect().top - list.getBoundingClientRect().top;
}

function scrollToNews(list: HTMLElement): boolean {
  const news = list.querySelector(NEWS);
  if (news === null) return false;
  list.scrollTop += distanceToTop(list, news) - NEWS_TOP_PX;
  return true;
}

function showMenu(row: HTMLElement | null, room: RoomSync): boolean {
  // Unsent messages have no menu: their buttons are in the row.
  const seq = Number(row?.dataset["seq"]);
  if (room.log.find(seq)?.kind !== "message") return false;
  menu.value = { room: room.id, seq };
  return true;
}

function messageIn(room: RoomSync, message: { room: number; seq: number } | undefined) {
  const event = message?.room === room.id ? room.log.find(message.seq) : undefined;
  return event?.kind === "message" ? event : undefined;
}
