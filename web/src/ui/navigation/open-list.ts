// The list that is shown instead of a room, kept in the address like the open room (route.ts).

import { computed, signal } from "@preact/signals";

import type { RoomId } from "../../core/protocol/event.ts";
import { panelCoversRoom } from "../widths.ts";
import { arrival, moveTo } from "./browser-history.ts";
import { openRoom, showRoom } from "./route.ts";
import { panel } from "./view-state.ts";

/** `you`: the own profile and settings, on a phone. */
const LISTS = ["unread", "mentions", "threads", "later", "you"] as const;
export type ListName = (typeof LISTS)[number];

/** Kept while a room is open, so that a phone returns from the room to the list. */
const chosen = signal<ListName | undefined>(undefined);

export const openList = computed(() => (openRoom.value === undefined ? chosen.value : undefined));

export function showList(name: ListName): void {
  moveTo(`#/${name}`);
  chosen.value = name;
  // A thread may be open beside the list that the user leaves.
  if (panelCoversRoom.peek() || "room" in (panel.peek() ?? {})) panel.value = undefined;
  openRoom.value = undefined;
}

/** Opens a room from the sidebar, or the sidebar itself on a phone. */
export function showFromSidebar(room: RoomId | undefined): void {
  chosen.value = undefined;
  // On a tablet, an open panel would hide the room that the user has asked for.
  if (panelCoversRoom.peek()) panel.value = undefined;
  showRoom(room);
}

/** Back from a room on a phone. */
export function leaveRoom(): void {
  if (chosen.value === undefined) showRoom(undefined);
  else showList(chosen.value);
}

/** Opens the room for its members; others can join it there. */
export function roomLink(room: RoomId): string {
  return new URL(`#/rooms/${room}`, location.href).href;
}

arrival.subscribe(({ place }) => {
  chosen.value = parse(place);
});

function parse(hash: string): ListName | undefined {
  return LISTS.find((name) => hash === `#/${name}`);
}
