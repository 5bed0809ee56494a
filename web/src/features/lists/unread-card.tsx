// A card of the list "Unread": a header that stays in view, and the same rows as in the room.

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { reused, type Row, timeline } from "../messages/timeline.ts";
import type { Excerpt } from "./unread-messages.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Unread } from "../../core/sync/unread.ts";
import { dayOf } from "../../ui/dates.ts";
import { CheckIcon } from "../../ui/icons.tsx";
import { badge } from "../../ui/badge.ts";
import { openMenu } from "../messages/message-dialogs.tsx";
import { useRowFocus } from "../messages/row-focus.ts";
import { RowView } from "../messages/row-view.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failed, Loading } from "../../ui/pages.tsx";

/** The messages that a card shows at first, and those that its button adds. */
export const MESSAGES_FIRST = 10;
export const MESSAGES_STEP = 50;

interface UnreadCardProps {
  testid: string;
  room: RoomSync;
  title: string;
  symbol: ComponentChildren;
  /** Beside the count. */
  note?: string | undefined;
  unread: Unread;
  excerpt: Excerpt;
  state: "idle" | "loading" | "failed";
  /** Above the rows. */
  children?: ComponentChildren;
  open(): void;
  markRead(): void;
  showMore(): void;
  retry(): void;
}

export function UnreadCard(props: UnreadCardProps) {
  const { room, title, unread, excerpt, state } = props;
  const workspace = useWorkspace();
  const text = threadWords.value;
  const card = useRef<HTMLElement>(null);
  const list = useRef<HTMLDivElement>(null);
  const { focused, active, listeners } = useRowFocus((row) => openMenu(room, row));
  const changes = changesOf(room.log.pieces);
  const today = dayOf(Date.now());
  const before = useRef<readonly Row[]>([]);
  const rowsOf = (messages: readonly MessageEvent[]) => {
    const items = messages.map((event) => ({ kind: "event" as const, event }));
    const hasThread = (event: MessageEvent) => currentMessage(event, changes).replies > 0;
    const rows = timeline({
      items,
      pending: [],
      own_id: workspace.user.id,
      read: undefined,
      dayOf,
      hasThread,
    });
    const isNeeded = (row: Row, index: number) => index > 0 || row.kind !== "day" || dayOf(row.ts) !== today;
    return reused(rows.filter(isNeeded), before.current);
  };
  const first = rowsOf(excerpt.first);
  const later = rowsOf(excerpt.mentions);
  before.current = [...first, ...later];
  const keys = before.current.filter(({ kind }) => kind === "message").map(({ key }) => key);
  const tabStop = keys.find((key) => key === focused.value) ?? keys[0];
  const show = (row: Row, key = row.key) => (
    <RowView
      key={key}
      row={row}
      room={room}
      scroller={list}
      current={row.kind === "message" ? currentMessage(row.event, changes) : undefined}
      read={Infinity}
      today={today}
      isLastOwn={false}
      isTabStop={row.key === tabStop}
      isActive={row.key === active.value}
      isTarget={false}
    />
  );
  const markRead = () => {
    // The card disappears: the next one takes its place on the screen, and the focus.
    const element = card.current;
    const next = element?.nextElementSibling?.querySelector<HTMLElement>('[data-testid="mark-read"]');
    (next ?? element?.parentElement)?.focus({ preventScroll: true });
    const above =
      (element?.getBoundingClientRect().top ?? 0) -
      (element?.parentElement?.getBoundingClientRect().top ?? 0);
    if (above < 0) element?.scrollIntoView({ block: "start" });
    props.markRead();
  };
  // In a direct room every message counts as a mention.
  const mentions = room.kind === "direct" ? 0 : unread.mentions;
  const hidden = unread.more ? MESSAGES_STEP : Math.min(MESSAGES_STEP, unread.count - excerpt.unreadCount);
  return (
    <section ref={card} class="unread-card" data-testid={props.testid}>
      <header>
        <h2>
          <button type="button" data-testid="unread-open" onClick={props.open}>
            {props.symbol}
            <bdi>{title}</bdi>
            <GuestLabel of={room} />
          </button>
        </h2>
        <span class="unread-count">
          {props.note !== undefined && <span class="only-wide"> · {props.note}</span>}
          {unread.count > 0 && ` · ${text.fresh(badge(unread.count, unread.more))} `}
        </span>
        {mentions > 0 && <span class="call-count">{text.you}</span>}
        <button
          type="button"
          class="button button-small"
          data-testid="mark-read"
          aria-label={text.markReadOf(title)}
          onClick={markRead}
        >
          <CheckIcon />
          <span class="only-wide">{text.markRead}</span>
        </button>
      </header>
      {props.children}
      <div ref={list} class="unread-rows" {...listeners}>
        {first.map((row) => show(row))}
        {state === "loading" && first.length === 0 && <Loading />}
        {state === "failed" && <Failed retry={props.retry} />}
        {state !== "failed" && hidden > 0 && first.length > 0 && (
          <p key="more" class="unread-more">
            <button
              type="button"
              class="button button-small"
              data-testid="unread-more"
              onClick={props.showMore}
            >
              {unread.more ? allWords.value.search.more : text.showMore(hidden)}
            </button>
            {state === "idle" &&
              mentions > excerpt.mentionCount &&
              text.moreMentions(mentions - excerpt.mentionCount)}
          </p>
        )}
        {later.map((row) => show(row, `later-${row.key}`))}
      </div>
    </section>
  );
}
