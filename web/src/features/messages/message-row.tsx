// The messages in the history, stored ones and those of the outbox.

import type { ComponentChildren } from "preact";
import { Suspense } from "preact/compat";
import { useMemo } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { GuestLabel, labelledName } from "../../ui/guest-label.tsx";
import { summaryOf } from "../message-view/summary.ts";
import type { OutboxEntry } from "../../core/outbox/outbox.ts";
import { loadMentioned } from "../mentions/shown-mentions.ts";
import { editing, isThreadOpen, menu } from "../../ui/navigation/view-state.ts";
import type { ShownAuthor, Workspace } from "../../core/store/workspace.ts";
import type { CurrentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { fullDate, isoDate, timeOfDay } from "../../ui/dates.ts";
import { tombstoneOf } from "../message-view/tombstone.ts";
import { ActionBar, EditBox, FailedMessage, LaterNote, UserStatus } from "./deferred-parts.ts";
import { loadedLater } from "../later/loaded-store.ts";
import { mentionsMe } from "../mentions/mention.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Body } from "../message-body/message-body.tsx";
import { Attachments, Edited, HeldMessage, MessageText, WaitingFiles } from "../message-view/parts.tsx";
import { Extras, ReplyDraft } from "./message-extras.tsx";
import { type DeliveryState, StateMark } from "./state-mark.tsx";

interface RowProps {
  room: RoomSync;
  row: { key: string };
  grouped: boolean;
  isLastOwn: boolean;
  isTabStop: boolean;
  isActive: boolean;
  isTarget: boolean;
  /** In the panel of a thread, where its first message is edited too. */
  inPanel?: boolean;
  /** A line above the text. */
  above?: ComponentChildren;
}

interface StoredMessageProps extends RowProps {
  event: MessageEvent;
  current: CurrentMessage;
  /** Replies after this event are new. */
  read: Seq;
}

/**
 * A committed message. Like `pendingMessage`, this is a function and not a component: so a message
 * keeps its element, and with it the focus, when it is committed.
 */
export function storedMessage(workspace: Workspace, props: StoredMessageProps) {
  const { room, event, current, isLastOwn, isActive, read } = props;
  const { seq, ts, cid } = event;
  const author = workspace.authorOf(event);
  loadMentioned(workspace.userCache, event, current);
  const is_own = author.id === workspace.user.id;
  const of_message = { room: room.id, event, current };
  return (
    <Message
      {...props}
      author={author}
      body={event.later?.failed ? words.value.actions.notSent : current.body}
      blocks={current.blocks}
      event={event}
      editedMs={current.edited?.ts}
      ts={ts}
      state="applied"
      is_own={is_own}
      cid={cid}
      seq={seq}
      deleted={current}
      isMentioned={mentionsMe(author.id, current.mentions)}
      remarks={remarksOf(current, event)}
      mark={isLastOwn && <StateMark state="applied" is_waiting={false} />}
      author_status={
        event.shown_name === undefined ? (
          <Suspense fallback={null}>
            <UserStatus id={author.id} />
          </Suspense>
        ) : (
          <span class="name-label">{words.value.timeline.bot}</span>
        )
      }
      text={
        editing.value?.room === room.id &&
        editing.value.seq === seq &&
        (props.inPanel === true || !isThreadOpen(room.id, event.reply_to ?? seq)) && (
          <Suspense fallback={<Body text={current.body} />}>
            <EditBox {...of_message} />
          </Suspense>
        )
      }
      after={
        <>
          <Edited current={current} />
          <ReplyDraft {...of_message} />
        </>
      }
    >
      <Attachments {...of_message} />
      {(event.later || event.body[0] === "⏰" || loadedLater(workspace).value?.isSaved(room.id, seq)) && (
        <Suspense fallback={null}>
          <LaterNote {...of_message} />
        </Suspense>
      )}
      <Extras {...of_message} read={read} />
      <button
        type="button"
        class="hidden-visually"
        data-testid="open-menu"
        // For screen readers on a touch screen; with a keyboard, Enter opens the menu. It has a
        // label instead of a text, which would be copied together with selected messages.
        aria-label={words.value.actions.label}
        tabIndex={-1}
        onClick={() => {
          menu.value = { room: room.id, seq };
        }}
      />
      {isActive && (
        <Suspense fallback={null}>
          <ActionBar {...of_message} />
        </Suspense>
      )}
    </Message>
  );
}

/** What is beside and below the text, for screen readers that go from message to message. */
function remarksOf(current: CurrentMessage, { missing_files = [] }: MessageEvent): string {
  const { files, edited, deleted, pinned, replies, reactions } = current;
  const { actions } = words.value;
  const remarks = [
    ...[...files, ...missing_files].map(({ name }) => name),
    edited !== undefined && !deleted && actions.edited,
    pinned && actions.pinned,
    replies > 0 && actions.replies(replies),
    ...reactions.map(({ emoji, people }) => `${emoji} ${people.length}`),
  ];
  return remarks.map((remark) => (remark ? `, ${remark}` : "")).join("");
}

interface PendingMessageProps extends RowProps {
  entry: OutboxEntry;
}

/** A message of the outbox; see `storedMessage`. */
export function pendingMessage(workspace: Workspace, props: PendingMessageProps) {
  const { entry } = props;
  const { stored, progress } = entry;
  const banner = workspace.report.banner.value?.kind ?? "back";
  const is_waiting = entry.is_stored && progress === "queued" && banner !== "back";
  return (
    <Message
      {...props}
      author={workspace.me.value}
      body={stored.body}
      ts={stored.written_ms}
      state={progress}
      is_own
      cid={stored.cid}
      remarks={stored.files?.map(({ name }) => `, ${name}`).join("") ?? ""}
      mark={progress !== "failed" && <StateMark state={progress} is_waiting={is_waiting} />}
    >
      {stored.files !== undefined && (
        <Suspense fallback={null}>
          <WaitingFiles message={stored} />
        </Suspense>
      )}
      {entry.isHeld && !is_waiting && (
        <Suspense fallback={null}>
          <HeldMessage outbox={workspace.engine.outbox} cid={stored.cid} />
        </Suspense>
      )}
      {stored.failure !== undefined && (
        <Suspense fallback={null}>
          <FailedMessage outbox={workspace.engine.outbox} message={stored} />
        </Suspense>
      )}
    </Message>
  );
}

interface MessageProps extends RowProps {
  author: ShownAuthor;
  body: string;
  blocks?: CurrentMessage["blocks"];
  /** Undefined until the message is committed. */
  event?: MessageEvent;
  editedMs?: number | undefined;
  ts: number;
  state: DeliveryState;
  is_own: boolean;
  cid: string;
  seq?: Seq;
  deleted?: Pick<CurrentMessage, "deleted" | "removed_by_moderator" | "lost">;
  isMentioned?: boolean;
  /** Read after the text and the time. */
  remarks?: string;
  /** The delivery state, if it is shown. */
  mark: ComponentChildren;
  author_status?: ComponentChildren;
  /** Replaces the text. */
  text?: ComponentChildren;
  /** Beside the text. */
  after?: ComponentChildren;
  children?: ComponentChildren;
}

function Message({
  room,
  row,
  grouped,
  isTabStop,
  isTarget,
  inPanel,
  above,
  author,
  body,
  blocks,
  event,
  editedMs,
  ts,
  state,
  is_own,
  cid,
  seq,
  deleted,
  isMentioned = false,
  remarks = "",
  mark,
  author_status,
  text,
  after,
  children,
}: MessageProps) {
  const workspace = useWorkspace();
  const { actions, states, profile } = words.value;
  const is_deleted = deleted?.deleted === true;
  const read = useMemo(() => summaryOf(body), [body, actions]);
  const shown = deleted?.deleted ? tombstoneOf(deleted) : event?.huddle ? words.value.timeline.huddle : read;
  const state_text = mark ? `, ${states[state]}` : "";
  return (
    <article
      class={`message${grouped ? " message-grouped" : ""}${isTarget ? " message-target" : ""} message-${state}`}
      data-testid={inPanel === true ? "panel-message" : "message"}
      data-anchor
      data-key={row.key}
      data-seq={seq}
      data-cid={cid}
      data-state={state}
      data-own={is_own}
      data-calls-me={isMentioned}
      data-author={author.name}
      tabIndex={isTabStop ? 0 : -1}
      data-deleted={is_deleted}
      data-uneditable={(event?.poll ?? event?.huddle) && true}
      aria-label={`${workspace.isGuest(author.id) ? labelledName(workspace, author) : author.name}, ${shown && `${shown}, `}${timeOfDay(ts)}${state_text}${remarks}`}
    >
      <div class="message-side">
        {grouped ? (
          <Time ts={ts} />
        ) : (
          <span data-user={author.id}>
            <Avatar {...author} colour={workspace.colourOf(author.id)} />
          </span>
        )}
      </div>
      <div class="message-main">
        {!grouped && (
          <header>
            <span
              class="message-author"
              dir="auto"
              // Not a button, whose text would be missing in a copied selection.
              role="button"
              tabIndex={isTabStop ? 0 : -1}
              title={profile.open(author.name)}
              data-user={author.id}
            >
              {author.name}
            </span>
            <GuestLabel of={author.id} />
            {author_status}
            <Time ts={ts} />
          </header>
        )}
        {above}
        <div class="message-line">
          {text ||
            (is_deleted ? (
              <p class="message-body message-tombstone">{shown}</p>
            ) : (
              <MessageText
                body={body}
                blocks={blocks}
                event={event}
                editedMs={editedMs}
                origin={{ room: room.id, seq, bot: author.name }}
                isMentioned={isMentioned}
              />
            ))}
          {!text && after}
          {mark}
        </div>
        {children}
      </div>
    </article>
  );
}

function Time({ ts }: { ts: number }) {
  return (
    <time dateTime={isoDate(ts)} title={fullDate(ts)}>
      {timeOfDay(ts)}
    </time>
  );
}
