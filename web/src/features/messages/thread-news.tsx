// The unread replies of a thread in a few words: "· 2 new", and "@ you" for a mention.

import { threadWords } from "../../core/i18n/threads/words.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import type { ThreadUnread } from "../../core/sync/thread-unread.ts";
import { badge } from "../../ui/badge.ts";
import "./thread-news.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export type News = Pick<ThreadUnread, "unread" | "mentions">;

export function ThreadNews({ room, unread, mentions }: News & { room: RoomId }) {
  const workspace = useWorkspace();
  if (unread === 0) return null;
  const text = threadWords.value;
  // In a direct room every reply counts as a mention.
  const isMentioned = mentions > 0 && workspace.room(room)?.kind !== "direct";
  return (
    <span class="thread-fresh" data-testid="thread-news">
      <span> · {text.fresh(badge(unread))} </span>
      {isMentioned && <span class="call-count">{text.you}</span>}
    </span>
  );
}
