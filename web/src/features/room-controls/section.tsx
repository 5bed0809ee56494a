// The buttons in a room's settings that open its controls and webhooks, make it private or delete it.

import { useState } from "preact/hooks";

import { teamSettings } from "../../core/store/team.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { IncomingHooks } from "../integrations/hooks.tsx";
import { ControlsDialog } from "./controls-dialog.tsx";
import { DeleteRoomDialog, MakePrivateDialog } from "./dialogs.tsx";
import "./room-controls.css";
import { controlWords } from "./texts/words.ts";

/** Every new member joins the team's first room. */
const FIRST_ROOM = 1;

type Action = "room-controls" | "room-hooks" | "make-private" | "delete-room";

export function ControlsSection({ room, onDeleted }: { room: RoomSync; onDeleted(): void }) {
  const text = controlWords.value;
  const [open, setOpen] = useState<Action>();
  const close = () => setOpen(undefined);
  const isAdmin = useWorkspace().may_administer;
  const mayClose = isAdmin && room.id !== FIRST_ROOM;
  const hasHooks = isAdmin || teamSettings.value?.manager_webhooks;
  const button = (action: Action, label: string) => (
    <button type="button" class="button button-small" data-testid={action} onClick={() => setOpen(action)}>
      {label}
    </button>
  );
  if (room.archived && !mayClose) return null;
  return (
    <section class="dialog-part">
      <div class="room-controls-buttons">
        {!room.archived && button("room-controls", text.open)}
        {!room.archived && hasHooks && button("room-hooks", text.hooks.open)}
        {mayClose && room.kind === "public" && button("make-private", text.makePrivate.action)}
        {mayClose && button("delete-room", text.delete.action)}
      </div>
      {open === "room-controls" && <ControlsDialog room={room} close={close} />}
      {open === "room-hooks" && (
        <Dialog title={text.hooks.title(room.name)} close={close}>
          <IncomingHooks room={room.id} />
        </Dialog>
      )}
      {open === "make-private" && <MakePrivateDialog room={room} onClose={close} />}
      {open === "delete-room" && <DeleteRoomDialog room={room} onClose={close} onDone={onDeleted} />}
    </section>
  );
}
