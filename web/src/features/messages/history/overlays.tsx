// What a message of the history opens: its menu, the confirmation before deleting it, and a profile card.

import type { VNode } from "preact";
import { Suspense } from "preact/compat";

import { changesOf, currentMessage } from "../../../core/sync/current-message.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { deleting, menu, profile } from "../../../ui/navigation/view-state.ts";
import { DeleteMessage, MessageMenu, ProfileCard } from "../deferred-parts.ts";

export function Overlays({ room }: { room: RoomSync }): VNode {
  const inMenu = messageIn(room, menu.value);
  const toDelete = messageIn(room, deleting.value);
  return (
    <Suspense fallback={null}>
      {inMenu !== undefined && <MessageMenu key={inMenu.event.seq} {...inMenu} />}
      {toDelete !== undefined && <DeleteMessage key={toDelete.event.seq} {...toDelete} />}
      {profile.value !== undefined && <ProfileCard {...profile.value} />}
    </Suspense>
  );
}

/** Returns false if the row has no menu, like an unsent message, whose buttons are in the row. */
export function openMenu(room: RoomSync, row: HTMLElement | null): boolean {
  const seq = Number(row?.dataset["seq"]);
  if (room.log.find(seq)?.kind !== "message") return false;
  menu.value = { room: room.id, seq };
  return true;
}

function messageIn(
  room: RoomSync,
  wanted: { room: number; seq: number } | undefined,
): MessageProps | undefined {
  const event = wanted?.room === room.id ? room.log.find(wanted.seq) : undefined;
  if (event?.kind !== "message") return undefined;
  return { room: room.id, event, current: currentMessage(event, changesOf(room.log.pieces)) };
}
