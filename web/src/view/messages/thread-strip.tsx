// The replies to a message as one line: faces, number and time of the last one. Opens the thread.

import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

import { words } from "../../i18n/language.ts";
import { isThreadOpen, panel } from "../../store/view-state.ts";
import type { MessageEvent, RoomId, Seq } from "../../sync/event.ts";
import { Avatar } from "../elements/avatar.tsx";
import { dayName, dayOf, timeOfDay } from "../elements/dates.ts";
import { useWorkspace } from "../use-workspace.ts";

const FACES_MAX = 3;

/** The last reply that was shown in the panel, by room and thread. */
const seen = new Map<string, Seq>();

interface ThreadStripProps {
  room: RoomId;
  /** The message that started the thread. */
  seq: Seq;
  count: number;
  /** Those that the page has. */
  replies: readonly MessageEvent[];
  /** Later replies are new. */
  read: Seq;
  children?: ComponentChildren;
}

export function ThreadStrip({
  room,
  seq,
  count,
  replies,
  read,
  children,
}: ThreadStripProps) {
  const workspace = useWorkspace();
  const text = words.value.actions;
  const key = `${room}/${seq}`;
  const last = replies.at(-1);
  const is_open = isThreadOpen(room, seq);
  useEffect(() => {
    if (is_open && last !== undefined) seen.set(key, last.seq);
  }, [is_open, last]);
  const news_after = Math.max(read, seen.get(key) ?? 0);
  const has_news =
    !is_open &&
    replies.some((reply) => reply.seq > news_after && reply.author.id !== workspace.user.id);
  const authors = new Map(replies.map(({ author }) => [author.id, author]));
  return (
    <button
      type="button"
      class={has_news ? "thread-link thread-news" : "thread-link"}
      data-testid="thread-link"
      data-new={has_news}
      onClick={() => {
        panel.value = { kind: "thread", room, seq };
      }}
    >
      <span class="avatars">
        {[...authors.values()].slice(-FACES_MAX).map(({ id, name }) => (
          <Avatar key={id} id={id} name={name} colour={workspace.colourOf(id)} small />
        ))}
      </span>
      <b>{text.replies(count)}</b>
      {children}
      {last !== undefined && <span class="thread-time">{timeText(last.ts)}</span>}
    </button>
  );
}

function timeText(ts: number): string {
  const text = words.value.actions;
  return dayOf(ts) === dayOf(Date.now()) ? text.lastReply(timeOfDay(ts)) : text.lastReplyOn(dayName(ts));
}
