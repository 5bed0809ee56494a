// Tells a list of messages from all rooms when the gateway may have other rows for it.

import { untracked, useComputed, useSignal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";

import type { MessageEvent, RoomEvent } from "../../core/protocol/event.ts";
import type { Piece } from "../../core/sync/room-log.ts";
import { perLog } from "../../core/sync/per-log.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/**
 * Changes with each connection, with the user's rooms, markers and followed threads, with each edit and
 * deletion, and with each message that `isListed`.
 */
export function useListVersion(isListed: (message: MessageEvent) => boolean): string {
  const workspace = useWorkspace();
  const userFrames = useSignal(0);
  useEffect(
    () =>
      workspace.engine.watchUser((frame) => {
        if (frame.t === "ready" || (frame.thread ?? frame.read ?? frame.left) !== undefined)
          userFrames.value += 1;
      }),
    [workspace, userFrames],
  );
  const [lastIn] = useState(() => {
    const matters = (event: RoomEvent) =>
      event.kind === "message"
        ? !event.imported && isListed(event)
        : event.kind === "edited" || event.kind === "deleted";
    return perLog((pieces: readonly Piece[]) =>
      Math.max(
        0,
        ...pieces.map((piece) => (piece.kind === "loaded" && piece.events.findLast(matters)?.seq) || 0),
      ),
    );
  });
  const lastEvents = useComputed(() => {
    void workspace.changes.value;
    const rooms = workspace.rooms.value;
    return untracked(() => rooms.map(({ log }) => lastIn(log.pieces)).join());
  });
  return `${userFrames.value} ${lastEvents.value}`;
}
