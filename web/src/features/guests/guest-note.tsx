// Tells the writer, above the message field, that guests can read the room.

import type { RoomSync } from "../../core/sync/room-sync.ts";
import { openRoom, showRoom } from "../../ui/navigation/route.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import "./guest-note.css";
import { guestWords } from "./texts/words.ts";
import { useGuests } from "./use-guests.ts";

export function GuestNote({ room }: { room: RoomSync }) {
  const { user } = useWorkspace();
  const count = useGuests(room).filter((id) => id !== user.id).length;
  if (count === 0) return null;
  return (
    <button
      type="button"
      class="guest-note"
      data-testid="guest-note"
      aria-haspopup="dialog"
      onClick={() => {
        // A thread can be open beside a list, and the dialog shows the members of the open room.
        if (openRoom.peek() !== room.id) showRoom(room.id);
        openDialog("room-members");
      }}
    >
      {guestWords.value.canRead(count)}
    </button>
  );
}

/** For a dialog that posts to a room. It is not a button, because opening the member list would leave the dialog. */
export function DialogGuestNote({ room }: { room: RoomSync }) {
  const { user } = useWorkspace();
  return <GuestCount count={useGuests(room).filter((id) => id !== user.id).length} />;
}

export function GuestCount({ count }: { count: number }) {
  if (count === 0) return null;
  return (
    <p class="guest-note" data-testid="dialog-guest-note">
      {guestWords.value.canRead(count)}
    </p>
  );
}
