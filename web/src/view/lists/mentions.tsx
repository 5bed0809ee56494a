// The messages that mention the user, newest first.

import { allWords } from "../../i18n/on-demand/words.ts";
import { mentions } from "../../http/lists.ts";
import { showMessage } from "../../store/route.ts";
import { useWorkspace } from "../use-workspace.ts";
import { ListRow, roomTitle } from "./list-row.tsx";
import { Pages } from "./pages.tsx";

export function Mentions() {
  const workspace = useWorkspace();
  return (
    <Pages
      load={async (cursor) => {
        const { hits, next } = await mentions(cursor, workspace.engine.seen_slot);
        return { items: hits, next };
      }}
      refresh={{ version: workspace.overview.value.calls, keyOf: ({ room, seq }) => `${room}/${seq}` }}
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
          {snippet.map((piece) => piece.text)}
        </ListRow>
      )}
    />
  );
}
