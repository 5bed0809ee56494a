import { useEffect } from "preact/hooks";

/**
 * For the dialogs of a room: closes when the room is gone, for example because the user left it.
 * Otherwise the dialog would open again for the next room.
 */
export function useCloseWithRoom(close: () => void): void {
  useEffect(() => close, []);
}
