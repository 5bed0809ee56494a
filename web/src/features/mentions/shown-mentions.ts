// Loads the people of a large team whom a shown message mentions, so that their names are highlighted.

import { mentions } from "../../core/markdown/mentions.ts";
import type { CurrentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent } from "../../core/protocol/event.ts";
import { type UserCache, namedMentions } from "../../core/store/user-cache.ts";
import { findNames, mentionTexts } from "../../core/store/find-names.ts";
import { names } from "../../core/store/names.ts";

const searched = new WeakSet<MessageEvent>();
/** One search at a time, so that a name in many messages is searched once. */
let searches = Promise.resolve();

export function loadMentioned(userCache: UserCache, event: MessageEvent, current: CurrentMessage): void {
  if (!userCache.isPartial.value) return;
  for (const id of namedMentions(current.mentions)) userCache.get(id);
  // An imported message has notified no one, so only its text names them.
  if (!event.imported || searched.has(event)) return;
  searched.add(event);
  const isUnknown = (text: string) => mentions(`@${text}`, names.peek())[0]?.kind !== "person";
  searches = searches
    .then(() => findNames(userCache, mentionTexts(current.body).filter(isUnknown)))
    .catch(() => {
      // The names stay plain text.
    });
}
