// The threads that the user takes part in, those with the latest reply first.

import { batch } from "@preact/signals";

import { allWords } from "../../i18n/on-demand/words.ts";
import { threads } from "../../http/lists.ts";
import { plainText } from "../../markdown/plain-text.ts";
import { showRoom } from "../../store/route.ts";
import { panel } from "../../store/view-state.ts";
import { useWorkspace } from "../use-workspace.ts";
import { LINE_LENGTH_MAX, ListRow, roomTitle } from "./list-row.tsx";
import { Pages } from "./pages.tsx";

export function Threads() {
  const workspace = useWorkspace();
  const text = allWords.value.lists;
  return (
    <Pages
      load={async (cursor) => {
        const answer = await threads(cursor, workspace.engine.seen_slot);
        return { items: answer.threads, next: answer.next };
      }}
      empty={text.noThreads}
      row={({ room, room_name, message, replies, last }) => (
        <ListRow
          key={`${room}/${message.seq}`}
          author={message.author}
          room={roomTitle(workspace, room, room_name)}
          ts={last.ts}
          testid="thread-row"
          open={() =>
            batch(() => {
              showRoom(room);
              panel.value = { kind: "thread", room, seq: message.seq };
            })
          }
        >
          {message.kind === "message" && plainText(message.body, LINE_LENGTH_MAX)}
          <b class="list-replies">{text.thread(replies, last.author.name)}</b>
        </ListRow>
      )}
    />
  );
}
