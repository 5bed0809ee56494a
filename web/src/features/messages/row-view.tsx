// One row of the history. It is only rendered again when its own properties or signals change.

import type { ComponentChildren, RefObject } from "preact";
import { Suspense } from "preact/compat";

import { words } from "../../core/i18n/language.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { joinLines } from "./row-window.ts";
import type { Row } from "./timeline.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { CurrentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { dayName, isoDate, timeOfDay } from "../../ui/dates.ts";
import { openRoom } from "../../ui/navigation/route.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { EventLine, GapRow, LateReplies, Topic } from "./deferred-parts.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { pendingMessage, storedMessage } from "./message-row.tsx";

const ReplyOrigin = onDemand(() => import("./reply-origin.tsx"), "ReplyOrigin");

/** These mark the places of elements in a translated sentence. No name has a control character. */
const [TOPIC, GUEST] = ["\x01", "\x02"];
const MARKS = new RegExp(`(${TOPIC}|${GUEST})`);

interface RowViewProps {
  row: Row;
  room: RoomSync;
  scroller: RefObject<HTMLDivElement | null>;
  /** Of a committed message. */
  current: CurrentMessage | undefined;
  /** Replies after this event are new. */
  read: Seq;
  /** Changes at midnight, when "Today" becomes "Yesterday". */
  today: string;
  isLastOwn: boolean;
  isTabStop: boolean;
  /** Under the pointer or with the focus, so it shows its actions. */
  isActive: boolean;
  /** The target of a link to this message. */
  isTarget: boolean;
  inPanel?: boolean;
}

export function RowView(props: RowViewProps) {
  const workspace = useWorkspace();
  const { row, room, scroller, current, read } = props;
  const text = words.value.timeline;
  const origin = (root: Seq | undefined, isInRoom: boolean | undefined, reply?: Seq) =>
    root !== undefined &&
    (isInRoom || !props.inPanel) && (
      <Suspense fallback={null}>
        <ReplyOrigin room={room} root={root} reply={reply} isInThread={props.inPanel === true} />
      </Suspense>
    );
  switch (row.kind) {
    case "day": {
      const day = <span>{dayName(row.ts)}</span>;
      const canJump = !props.inPanel && !room.is_system && openRoom.value === room.id;
      const jump = () => openDialog("jump-to-date");
      return (
        <div class="day">
          {canJump ? (
            // The history is a single tab stop. Keyboard users jump from the room's menu or with Ctrl+K.
            <button type="button" tabIndex={-1} aria-haspopup="dialog" data-testid="day" onClick={jump}>
              {day}
            </button>
          ) : (
            day
          )}
        </div>
      );
    }
    case "new":
      return (
        <div class="new-line">
          <span>{text.new}</span>
        </div>
      );
    case "gap":
      return (
        <Suspense fallback={null}>
          <GapRow room={room} from={row.from} to={row.to} scroller={scroller} />
        </Suspense>
      );
    case "system-message":
      return (
        <SystemMessage event={row.event}>
          {row.event.kind === "notice" ? (
            <Suspense fallback={null}>
              <EventLine event={row.event.notice} />
            </Suspense>
          ) : (
            sentenceOf(row.event, workspace, room)
          )}
        </SystemMessage>
      );
    case "joined":
      return (
        <>
          {joinLines(row.events, (id) => workspace.isGuest(id)).map((events) => {
            const names = events.map((event) => workspace.named(event.author).name);
            const [first = ""] = names;
            const last = events.at(-1);
            return (
              last && (
                <SystemMessage key={events[0]?.seq} event={last} title={names.join(", ")}>
                  {names.length > 1
                    ? text.joinedMany({ name: first, others: names.length - 1 })
                    : sentenceOf(last, workspace, room)}
                </SystemMessage>
              )
            );
          })}
        </>
      );
    case "replies":
      return (
        <Suspense fallback={null}>
          <LateReplies room={room} row={row} read={read} />
        </Suspense>
      );
    case "message": {
      const { event, grouped } = row;
      const above = origin(event.reply_to, event.also_in_room, event.seq);
      return current && storedMessage(workspace, { ...props, event, grouped, current, above });
    }
    case "pending": {
      const { entry, grouped } = row;
      const above = origin(entry.stored.reply_to, entry.stored.alsoInRoom);
      return pendingMessage(workspace, { ...props, entry, grouped, above });
    }
  }
}

interface SystemMessageProps {
  event: Exclude<RoomEvent, MessageEvent>;
  title?: string;
  children: ComponentChildren;
}

function SystemMessage({ event, title, children }: SystemMessageProps) {
  return (
    <p
      class="system-message"
      title={title}
      data-anchor
      data-testid="notice"
      data-seq={event.seq}
      data-what={event.kind === "notice" ? event.notice.what : event.kind}
    >
      {children}
      <time dateTime={isoDate(event.ts)}>{timeOfDay(event.ts)}</time>
    </p>
  );
}

type Change = Exclude<RoomEvent, MessageEvent | { kind: "notice" }>;

function sentenceOf(event: Change, workspace: Workspace, room: RoomSync): ComponentChildren {
  return textOf(event, workspace, room)
    .split(MARKS)
    .map((part) => {
      if (part === GUEST) return <GuestLabel of={event.author.id} />;
      if (part !== TOPIC || event.kind !== "topic") return part;
      return (
        <Suspense fallback={event.topic}>
          <Topic text={event.topic} setMs={event.ts} />
        </Suspense>
      );
    });
}

function textOf(event: Change, workspace: Workspace, room: RoomSync): string {
  const text = words.value.timeline;
  const name = workspace.named(event.author).name + (workspace.isGuest(event.author.id) ? GUEST : "");
  switch (event.kind) {
    case "created":
      return room.kind === "direct" ? text.createdDirect(name) : text.created(name);
    case "joined":
      return text.joined(name);
    case "left":
      return text.left(name);
    case "pinned":
      return text.pinned(name);
    case "edited":
    case "deleted":
    case "reaction_added":
    case "reaction_removed":
    case "unpinned":
      // These have no row of their own: `isHidden`.
      return "";
    case "added":
      return words.value.people.room.added(name);
    case "removed":
      return words.value.people.room.removed(name);
    case "renamed":
      return words.value.people.room.renamed({ who: name, name: event.name });
    case "topic":
      return words.value.people.room.topicSet({ who: name, topic: event.topic && TOPIC });
    case "controls":
      return words.value.people.room.controlsChanged(name);
    case "managers":
      return words.value.people.room.managersChanged({
        name: workspace.userCache.get(event.user)?.name ?? "…",
        // The author of an import or a restore is nobody.
        who: [0, event.user].includes(event.author.id) ? "" : name,
        isManager: event.managers?.includes(event.user) === true,
      });
    case "made_private":
      return words.value.people.room.madePrivate(name);
    case "archived":
      return words.value.people.room.archived(name);
    case "restored":
      return words.value.people.room.restored(name);
  }
}
