// A room: its history and the composer, if users can write in it.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { words } from "../core/i18n/language.ts";
import { panel } from "../ui/navigation/view-state.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { Composer } from "../features/composer/composer.tsx";
import { History } from "../features/messages/history/history.tsx";
import { useWorkspace } from "../ui/use-workspace.ts";
import { panelCoversRoom } from "../ui/widths.ts";

interface RoomPaneProps {
  room: RoomSync;
  addPeople(): void;
}

/** For what sends a message from outside of the pane. */
export const openPane = { toLatest() {} };

export function RoomPane({ room, addPeople }: RoomPaneProps) {
  const workspace = useWorkspace();
  /** Increased to scroll the history to its end: after sending a message, or with Esc. */
  const scrollRequests = useSignal(0);
  const toLatest = () => {
    scrollRequests.value += 1;
  };
  openPane.toLatest = toLatest;
  useEffect(() => {
    // Esc marks the room as read and shows its end, wherever the focus is.
    const listener = (event: KeyboardEvent) => {
      if (event.key !== "Escape" || event.defaultPrevented) return;
      if (document.querySelector("dialog[open], :popover-open") !== null) return;
      if (panel.value !== undefined && panelCoversRoom.value) {
        panel.value = undefined;
        return;
      }
      workspace.markRead(room);
      toLatest();
    };
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [workspace, room]);
  return (
    <>
      <History room={room} scrollRequests={scrollRequests} addPeople={addPeople} />
      {room.is_system ? (
        <p class="read-only-room">{words.value.timeline.quiet}</p>
      ) : (
        <Composer room={room} toLatest={toLatest} />
      )}
    </>
  );
}
