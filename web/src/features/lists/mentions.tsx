// The messages that mention the user, newest first.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { mentions } from "./http.ts";
import { plainSnippet } from "../../core/markdown/snippet.ts";
import { showMessage } from "../../ui/navigation/route.ts";
import { ROOM_MENTION } from "../../core/sync/unread.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ListRow, roomTitle } from "./list-row.tsx";
import { Pages } from "../../ui/pages.tsx";
import { useListVersion } from "./use-version.ts";

export function Mentions() {
  const workspace = useWorkspace();
  const version = useListVersion(
    ({ mentions = [] }) => mentions.includes(workspace.user.id) || mentions.includes(ROOM_MENTION),
  );
  return (
    <Pages
      load={async (cursor) => {
        const { hits, next } = await mentions(cursor, workspace.engine.seen_slot);
        return { items: hits, next };
      }}
      version={version}
      empty={allWords.value.lists.noMentions}
      row={({ room, room_name, seq, ts, author, snippet, unread }) => (
        <ListRow
          key={`${room}/${seq}`}
          author={author}
          room={roomTitle(workspace, room, room_name)}
          ts={ts}
          isUnread={unread === true}
          testid="mention"
          open={() => showMessage(room, seq)}
        >
          {withEmojiPictures(plainSnippet(snippet).map((piece) => piece.text).join(""))}
        </ListRow>
      )}
    />
  );
}
