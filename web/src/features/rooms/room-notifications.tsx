// What the user is notified about in a room. Saved at once.

import type { NotificationLevel } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useCloseWithRoom } from "../../ui/use-close-with-room.ts";
import { PauseButtons } from "../notifications/pause-buttons.tsx";
import { useRequest } from "../../ui/use-request.ts";

const LEVELS: readonly NotificationLevel[] = ["all", "mentions", "nothing"];

export interface RoomDialogProps {
  room: RoomSync;
  close(): void;
}

export function RoomNotifications({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  useCloseWithRoom(close);
  const text = allWords.value.people.notifications;
  const { failure, send } = useRequest();
  const { level, favourite, muted_until_ms } = room;
  const save = (new_level: NotificationLevel, until_ms = muted_until_ms) =>
    void send(
      () => workspace.engine.setNotifications(room.id, new_level, favourite, until_ms),
      () => tell(allWords.value.people.account.saved),
    );
  // In a direct room all messages count as mentions.
  const is_direct = room.kind === "direct";
  const levels = LEVELS.filter((one) => !is_direct || one !== "all");
  const hints = { all: "", mentions: is_direct ? "" : text.mentionsHint(workspace.me.value.name), nothing: text.nothingHint };
  return (
    <Dialog title={text.title} close={close}>
      <fieldset class="choices" data-testid="room-level">
        <legend class="hidden-visually">{text.title}</legend>
        {levels.map((one) => (
          <label key={one} class="option">
            <input
              type="radio"
              name="room-level"
              value={one}
              checked={level === one}
              onChange={() => save(one)}
            />
            <span>
              {is_direct && one === "mentions" ? text.levels.all : text.levels[one]}
              <small>{hints[one]}</small>
            </span>
          </label>
        ))}
      </fieldset>
      <PauseButtons
        until_ms={muted_until_ms}
        label={allWords.value.notifications.pauseRoom}
        testid="room-mute"
        pause={(until) => save(level, until)}
      />
      <Failure of={failure} />
    </Dialog>
  );
}
