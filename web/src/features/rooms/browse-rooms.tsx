// The rooms that the user is in or can join.

import { useSignal } from "@preact/signals";

import type { RoomSummary } from "../../generated/api.ts";
import * as api from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import { teamSettings } from "../../core/store/team.ts";
import { plainTopic } from "../message-body/topic.tsx";
import { publicRoomWords } from "../public-rooms/texts/words.ts";
import { roomSymbol } from "./room-item.tsx";
import { useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";
import "./browse-rooms.css";

interface RoomsProps {
  /** Called when a room opens. */
  close(): void;
}

export function BrowseRooms({ close }: RoomsProps) {
  return (
    <Dialog title={allWords.value.browse.title} close={close}>
      <RoomList close={close} />
    </Dialog>
  );
}

function RoomList({ close }: RoomsProps) {
  const workspace = useWorkspace();
  const text = allWords.value.browse;
  const typed = useSignal("");
  const list = useSearch(typed.value, api.findRooms);
  const rooms = list.items.value.filter((room) => room.kind !== "direct");
  const { shown, hidden_count, showMore, ...loading } = useMatches(typed.value, rooms, (room) => room.name, list);
  const { failure, send } = useRequest();

  const open = (room: RoomSummary) => {
    showRoom(room.id);
    close();
  };
  const join = (room: RoomSummary) =>
    send(
      () => workspace.untilJoined(workspace.engine.joinRoom(room.id)),
      () => open(room),
    );
  const isMember = ({ id }: RoomSummary) => workspace.room(id) !== undefined;

  return (
    <>
      <FindField typed={typed} label={text.find} testid="find-room" keeps_focus />
      <Failure of={failure} />
      <Failure of={{ value: loading.failure }} />
      {loading.failure !== undefined && (
        <button type="button" class="button button-small" onClick={() => list.reload()}>
          {allWords.value.failed.retry}
        </button>
      )}
      <ul class="browse-list browse-rooms">
        {shown.map((room) => (
          <li key={room.id}>
            <span class="browse-name">
              <span class="room-symbol" aria-hidden="true">
                {roomSymbol(room)}
              </span>
              {room.name}
              <span class="browse-members">
                {allWords.value.rooms.members(room.members)}
                {room.kind === "private" && ` · ${allWords.value.people.room.private}`}
                {room.archived === true && ` · ${allWords.value.people.room.isArchived}`}
                {room.topic !== undefined && room.topic !== "" && ` · ${plainTopic(room.topic)}`}
              </span>
            </span>
            {!isMember(room) && teamSettings.value?.public_rooms_readable && (
              <button
                type="button"
                class="button button-small"
                aria-label={publicRoomWords.value.previewRoom(room.name)}
                onClick={() => open(room)}
              >
                {publicRoomWords.value.preview}
              </button>
            )}
            {isMember(room) ? (
              <button
                type="button"
                class="button button-small"
                aria-label={text.openRoom(room.name)}
                onClick={() => open(room)}
              >
                {text.open}
              </button>
            ) : (
              <button
                type="button"
                class="button button-small button-primary"
                data-testid="join-room"
                data-room-name={room.name}
                aria-label={text.joinRoom(room.name)}
                onClick={() => void join(room)}
              >
                {text.join}
              </button>
            )}
          </li>
        ))}
      </ul>
      <HiddenCount count={hidden_count} showMore={showMore} />
      {shown.length === 0 && loading.failure === undefined && (
        <p class="browse-empty">{loading.pending ?? text.none}</p>
      )}
    </>
  );
}
