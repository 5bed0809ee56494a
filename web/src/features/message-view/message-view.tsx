// A message outside of its room's history: forwarded, saved, pinned, in a list or in search results.

import type { ComponentChildren } from "preact";

import { words } from "../../core/i18n/language.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import type { MessageEvent, RoomId } from "../../core/protocol/event.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { Reaction } from "../../generated/api.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { dayAndTime, fullDate, isoDate } from "../../ui/dates.ts";
import { GuestLabel, labelledName } from "../../ui/guest-label.tsx";
import { withEmojiPictures } from "../../ui/images.tsx";
import type { MessageProps } from "../../ui/message-props.ts";
import { permalink, showMessage } from "../../ui/navigation/route.ts";
import { panel } from "../../ui/navigation/view-state.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { panelCoversRoom } from "../../ui/widths.ts";
import { linkWords } from "../link-previews/texts/words.ts";
import { mentionsMe } from "../mentions/mention.tsx";
import { loadMentioned } from "../mentions/shown-mentions.ts";
import { Attachments, Edited, MessageText } from "./parts.tsx";
import { contentOf } from "./summary.ts";
import "./message-view.css";
import { tombstoneOf } from "./tombstone.ts";

const LABEL_CHARS_MAX = 200;
const INTERACTIVE =
  "a, button, input, textarea, label, select, summary, audio, video, dialog, [popover], [data-user]";

interface MessageViewProps {
  room: RoomId;
  event: MessageEvent;
  testid: string;
  /** Shown if the user has not joined the room. */
  roomName?: string | undefined;
  /** A label that marks the message as unread. */
  unread?: string | false;
  /** Its thread is open beside it. */
  isOpen?: boolean;
  /** Shows the beginning of the text and the names of the files, without images or cards. */
  isBrief?: boolean;
  /** The message above it names the room. */
  hidesPlace?: boolean;
  /** Replaces the read-only reactions. */
  reactions?: ComponentChildren;
  children?: ComponentChildren;
  /** Replaces going to the message. */
  open?(): void;
}

export function MessageView(props: MessageViewProps) {
  const { room, event, unread, reactions } = props;
  const workspace = useWorkspace();
  const { actions, timeline, panel: panelText } = words.value;
  const message = withChanges(workspace, room, event);
  const { current } = message;
  const author = workspace.authorOf(event);
  const place = props.hidesPlace ? undefined : placeOf(workspace, props);
  const when = dayAndTime(event.ts);
  // The link is the tab stop of the message, so its name says which message that is.
  const label = [
    author.name,
    contentOf(current, LABEL_CHARS_MAX),
    place ? `${place} · ${when}` : when,
    unread,
  ];
  loadMentioned(workspace.userCache, event, current);
  const open = (click: MouseEvent): void => {
    // The message around a forward must not handle the same click.
    click.stopPropagation();
    if (click.ctrlKey || click.metaKey || click.shiftKey) return;
    click.preventDefault();
    if (props.open !== undefined) props.open();
    else {
      if (panelCoversRoom.value) panel.value = undefined;
      showMessage(room, event.seq);
    }
  };
  return (
    // biome-ignore lint/a11y: Keyboards and screen readers use the link in the heading.
    <div
      class="message-view"
      data-testid={props.testid}
      data-seq={event.seq}
      data-unread={Boolean(unread)}
      aria-current={props.isOpen || undefined}
      onClick={(click) => {
        const isSelecting =
          click.currentTarget.contains(getSelection()?.anchorNode ?? null) && !getSelection()?.isCollapsed;
        if (!isSelecting && (click.target as Element).closest(INTERACTIVE) === null) open(click);
      }}
    >
      <Avatar {...author} colour={workspace.colourOf(author.id)} />
      <div class="message-view-heading">
        <b dir="auto">{author.name}</b>
        <GuestLabel of={author.id} />
        {event.shown_name !== undefined && <span class="name-label">{timeline.bot}</span>}
        <a
          href={permalink(room, event.seq)}
          aria-label={label.filter(Boolean).join(", ")}
          title={props.open ? undefined : panelText.jump}
          onClick={open}
        >
          {place && (
            <>
              <bdi>{place}</bdi>
              {" · "}
            </>
          )}
          <time dateTime={isoDate(event.ts)} title={fullDate(event.ts)}>
            {when}
          </time>
        </a>
        {unread && <span class="message-view-unread">{unread}</span>}
      </div>
      <div class="message-view-content">
        <div class="message-line">
          {current.deleted ? (
            <p class="message-tombstone">{tombstoneOf(current)}</p>
          ) : props.isBrief ? (
            <p class="message-body" dir={directionOf(contentOf(current, LABEL_CHARS_MAX))}>
              {withEmojiPictures(contentOf(current, LABEL_CHARS_MAX))}
            </p>
          ) : (
            <MessageText
              body={event.later?.failed ? actions.notSent : current.body}
              blocks={current.blocks}
              event={event}
              editedMs={current.edited?.ts}
              isPreview
              origin={{ room, seq: event.seq, bot: author.name }}
              isMentioned={mentionsMe(author.id, current.mentions)}
            />
          )}
          <Edited current={current} />
        </div>
        {!props.isBrief && <Attachments {...message} />}
        {reactions ?? <Reactions reactions={current.reactions} />}
        {props.children}
      </div>
    </div>
  );
}

/** Applies the edits, reactions and deletion that have arrived since the event was loaded. */
export function withChanges(workspace: Workspace, room: RoomId, event: MessageEvent): MessageProps {
  return {
    room,
    event,
    current: currentMessage(event, changesOf(workspace.readableRoom(room)?.log.pieces ?? [])),
  };
}

function placeOf(workspace: Workspace, { room: id, roomName, event }: MessageViewProps): string | undefined {
  const text = linkWords.value;
  const room = workspace.readableRoom(id);
  let place = room === undefined ? roomName && `#${roomName}` : workspace.titleOf(room);
  if (room?.kind === "direct")
    place =
      place === workspace.named(event.author).name ? text.direct : text.directWith(workspace.titleOf(room));
  return place && event.reply_to !== undefined ? text.reply(place) : place;
}

function Reactions({ reactions }: { reactions: readonly Reaction[] }) {
  const workspace = useWorkspace();
  if (reactions.length === 0) return null;
  return (
    <div class="message-extras">
      {reactions.map(({ emoji, people }) => (
        <span
          key={emoji}
          class="reaction"
          title={people.map((one) => labelledName(workspace, one)).join(", ")}
        >
          {withEmojiPictures(emoji)} <span>{people.length}</span>
        </span>
      ))}
    </div>
  );
}
