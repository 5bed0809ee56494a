// The unread replies of a thread in a few words: "· 2 new", and "@ you" for a mention.

import { threadWords } from "../../i18n/threads/words.ts";
import type { ThreadUnread } from "../../sync/thread-unread.ts";
import { badge } from "../layout/badge.ts";
import "../styles/on-demand/thread-news.css";

export type News = Pick<ThreadUnread, "unread" | "mentions">;

export function ThreadNews({ unread, mentions }: News) {
  if (unread === 0) return null;
  const text = threadWords.value;
  return (
    <span class="thread-fresh" data-testid="thread-news">
      <span> · {text.fresh(badge(unread))} </span>
      {mentions > 0 && <span class="call-count">{text.you}</span>}
    </span>
  );
}
