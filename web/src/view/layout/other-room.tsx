// Shown for a link to a room that the user is not in: offers to join it.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { RoomSummary } from "../../generated/api.ts";
import * as api from "../../http/api.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { showFromSidebar } from "../../store/open-list.ts";
import type { RoomId } from "../../sync/event.ts";
import { Logo } from "../elements/icons.tsx";
import { attempt } from "../messages/message-requests.ts";
import { useWorkspace } from "../use-workspace.ts";

export function OtherRoom({ id }: { id: RoomId }) {
  const workspace = useWorkspace();
  const text = allWords.value.otherRoom;
  const rooms = useSignal<readonly RoomSummary[] | undefined>(undefined);
  const has_failed = useSignal(false);
  const load = async () => {
    has_failed.value = false;
    try {
      rooms.value = await api.rooms();
    } catch {
      has_failed.value = true;
    }
  };
  useEffect(() => void load(), []);

  if (has_failed.value)
    return (
      <div class="no-room" data-testid="other-room">
        <p>{allWords.value.lists.failed}</p>
        <button type="button" class="button" onClick={() => void load()}>
          {allWords.value.lists.retry}
        </button>
      </div>
    );
  if (rooms.value === undefined) return null;
  const room = rooms.value.find((one) => one.id === id);
  return (
    <div class="no-room" data-testid="other-room">
      <Logo />
      <h1>{room === undefined ? text.gone : text.title(room.name)}</h1>
      <p>{room === undefined ? text.goneText : text.text}</p>
      {room === undefined ? (
        <button type="button" class="button" onClick={() => showFromSidebar(undefined)}>
          {allWords.value.back}
        </button>
      ) : (
        <button
          type="button"
          class="button button-primary"
          data-testid="join-other-room"
          onClick={() => void attempt(workspace.untilJoined(workspace.engine.joinRoom(id)))}
        >
          {text.join}
        </button>
      )}
    </div>
  );
}
