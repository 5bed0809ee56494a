// The rooms with unread messages, each with its latest message.

import { allWords } from "../../i18n/on-demand/words.ts";
import { plainText } from "../../markdown/plain-text.ts";
import { unreadRooms } from "../../store/overview.ts";
import { showRoom } from "../../store/route.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { CheckIcon } from "../elements/icons.tsx";
import { badge } from "../layout/badge.ts";
import { useWorkspace } from "../use-workspace.ts";
import { LINE_LENGTH_MAX, ListRow } from "./list-row.tsx";
import { List } from "./list.tsx";

export function UnreadRooms() {
  const workspace = useWorkspace();
  const text = allWords.value;
  const rooms = unreadRooms(workspace.overview.value);
  const markAllRead = () => rooms.forEach((room) => workspace.markRead(room));
  return (
    <List
      title={text.sidebar.unread}
      action={
        rooms.length > 0 && (
          <button
            type="button"
            class="button"
            data-testid="mark-all-read"
            aria-label={text.lists.markAllRead}
            title={text.lists.markAllRead}
            onClick={markAllRead}
          >
            <CheckIcon />
            <span class="only-wide">{text.lists.markAllRead}</span>
          </button>
        )
      }
    >
      {rooms.length === 0 && <p class="list-empty">{text.lists.noUnread}</p>}
      <ul>
        {rooms.map((room) => (
          <UnreadRoom key={room.id} room={room} />
        ))}
      </ul>
    </List>
  );
}

function UnreadRoom({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const { count, more, mentions } = workspace.unread(room);
  const message = latestMessage(room);
  const note = (
    <span class={mentions > 0 ? "call-count" : "list-count"}>
      {mentions > 0 ? badge(mentions) : badge(count, more)}
    </span>
  );
  if (message === undefined)
    return (
      <li>
        <button type="button" class="list-row" onClick={() => showRoom(room.id)}>
          <span class="list-about">
            <b>{workspace.titleOf(room)}</b>
          </span>
          {note}
        </button>
      </li>
    );
  return (
    <ListRow
      author={message.author}
      room={room.kind === "direct" ? "" : workspace.titleOf(room)}
      ts={message.ts}
      testid="unread-room"
      open={() => showRoom(room.id)}
    >
      {plainText(message.body, LINE_LENGTH_MAX)} {note}
    </ListRow>
  );
}

function latestMessage(room: RoomSync) {
  const end = room.log.pieces.at(-1);
  if (end?.kind !== "loaded") return undefined;
  return end.events.findLast((event) => event.kind === "message");
}
