// Pastes a list of people into a room. Other features load it through paste-into-room.ts.

import type { VNode } from "preact";

import * as api from "../../core/http/api.ts";
import type { RoomId, UserId } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { GuestWarning } from "./guests.tsx";
import { addingToRoom, allAccounts, allItems } from "./http.ts";
import { PasteDialog } from "./paste-dialog.tsx";

export { loadWords } from "./texts/words.ts";

interface RoomDialogProps {
  room: RoomId;
  /** Without the `#`. */
  name: string;
  close(): void;
}

export function RoomDialog({ room, name, close }: RoomDialogProps): VNode {
  const { may_administer: isAdmin, engine } = useWorkspace();
  const loadMembers = async (): Promise<UserId[]> => {
    // An admin need not be in the room.
    const members = isAdmin
      ? await allAccounts({ room })
      : await allItems((offset) => api.members(room, engine.seen_slot, { offset }));
    return members.map(({ id }) => id);
  };
  return (
    <PasteDialog
      target={`#${name}`}
      guestWarning={(people) => <GuestWarning people={people} room={`#${name}`} />}
      loadMembers={loadMembers}
      add={(people) => addingToRoom(room, people)}
      close={close}
    />
  );
}
