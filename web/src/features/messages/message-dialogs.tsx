// The menu of a message and the question before its deletion, for messages shown outside of the history.

import { Suspense } from "preact/compat";

import { deleting, menu } from "../../ui/navigation/view-state.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { RoomEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { DeleteMessage, MessageMenu } from "./deferred-parts.ts";

interface MessageDialogsProps {
  room: RoomSync;
  /** Returns the message if the caller is responsible for it: only one place may show its dialogs. */
  find(seq: Seq): RoomEvent | undefined;
}

export function MessageDialogs({ room, find }: MessageDialogsProps) {
  const propsOf = (message: typeof deleting.value) => {
    const event = message?.room === room.id ? find(message.seq) : undefined;
    if (event?.kind !== "message") return undefined;
    return { room: room.id, event, current: currentMessage(event, changesOf(room.log.pieces)) };
  };
  const inMenu = propsOf(menu.value);
  const toDelete = propsOf(deleting.value);
  return (
    <Suspense fallback={null}>
      {inMenu !== undefined && <MessageMenu key={inMenu.event.seq} {...inMenu} />}
      {toDelete !== undefined && <DeleteMessage key={toDelete.event.seq} {...toDelete} />}
    </Suspense>
  );
}

/** Opens the menu of a row, and returns whether it has one: unsent messages have none. */
export function openMenu(room: RoomSync, row: HTMLElement | null): boolean {
  const seq = Number(row?.dataset["seq"]);
  if (seq > 0) menu.value = { room: room.id, seq };
  return seq > 0;
}
