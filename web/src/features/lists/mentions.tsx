// The messages that mention the user, newest first.

import type { MessageEvent } from "../../core/protocol/event.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { mentions } from "./http.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { ROOM_MENTION } from "../../core/sync/unread.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MessageView } from "../message-view/message-view.tsx";
import { Pages } from "../../ui/pages.tsx";
import { useListVersion } from "./use-version.ts";

export function Mentions() {
  const workspace = useWorkspace();
  const ownId = workspace.user.id;
  const version = useListVersion(
    ({ mentions = [], reply_to, author }) =>
      mentions.includes(ownId) ||
      mentions.includes(ROOM_MENTION) ||
      // An own reply may answer a mention.
      (reply_to !== undefined && author.id === ownId),
  );
  return (
    <Pages
      load={async (cursor) => {
        const { hits, next } = await mentions(cursor, workspace.engine.seen_slot);
        return { items: hits, next };
      }}
      version={version}
      empty={allWords.value.lists.noMentions}
      row={(hit) => (
        <li key={`${hit.room}/${hit.seq}`}>
          <MessageView
            room={hit.room}
            roomName={hit.room_name}
            event={hit.message as MessageEvent}
            unread={hit.unread === true && threadWords.value.unread}
            testid="mention-row"
          />
        </li>
      )}
    />
  );
}
