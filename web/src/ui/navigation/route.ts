// The open room, kept in the address: it survives a reload, and on a phone "back" returns to the
// list of rooms.

import { batch, effect, type Signal, signal } from "@preact/signals";

import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { arrival, moveTo } from "./browser-history.ts";
import { storedName } from "../../core/store/stored-name.ts";
import { panel } from "./view-state.ts";

interface Route {
  room: RoomId;
  /** A message. */
  seq?: Seq;
}

export const openRoom = signal<RoomId | undefined>(undefined);

/** The message to scroll to. The history resets it; each value is a new object. */
export const openMessage = signal<Required<Route> | undefined>(undefined);

export function showRoom(room: RoomId | undefined, how: "push" | "replace" = "push"): void {
  moveTo(room === undefined ? "#/" : `#/rooms/${room}`, how);
  openRoom.value = room;
}

/** Opens a room at one of its messages. */
export function showMessage(room: RoomId, seq: Seq): void {
  moveTo(addressOf(room, seq));
  openRoom.value = room;
  openMessage.value = { room, seq };
}

/** A link to a message; only members of its room can open it. */
export function permalink(room: RoomId, seq: Seq): string {
  return new URL(addressOf(room, seq), location.href).href;
}

/** The secret of an invitation link. */
export const invitation = secretOf("invitation");

/** The invitation that this tab had when its user signed out. */
export const leftoverInvitation = signal<string | undefined>(undefined);

/** The secret of a link that sets a new password. */
export const passwordLink = secretOf("password");

/** The request of a bot that waits for an admin's consent to its installation. */
export const oauthLink = secretOf("oauth");

arrival.subscribe(({ place }) => {
  const route = parse(place);
  batch(() => {
    openRoom.value = route?.room;
    // With a panel above it, the user has been at the message already.
    openMessage.value = panel.peek() ? undefined : messageOf(route);
  });
});

// The panel of a room closes when another room opens.
effect(() => {
  const room = openRoom.value;
  const shown = panel.peek();
  if (shown !== undefined && "room" in shown && shown.room !== room) panel.value = undefined;
});

/** Removes the secret from the address, which others may see. The tab keeps it for a reload. */
function secretOf(kind: string): Signal<string | undefined> {
  const key = storedName(kind);
  const secret = signal(sessionStorage.getItem(key) || undefined);
  const take = (address: string) => {
    const found = new RegExp(`#/${kind}/([\\w-]+)`).exec(address)?.[1];
    if (found === undefined) return;
    moveTo("#/", "replace");
    secret.value = found;
  };
  take(location.hash);
  // The link may be opened in a tab that already shows the page. A chat has put its first room into the
  // address by the time of this event.
  addEventListener("hashchange", (event) => take(event.newURL));
  secret.subscribe((value = "") => sessionStorage.setItem(key, value));
  return secret;
}

function addressOf(room: RoomId, seq: Seq): string {
  return `#/rooms/${room}/${seq}`;
}

function messageOf(route: Route | undefined): Required<Route> | undefined {
  const { room, seq } = route ?? {};
  return room === undefined || seq === undefined ? undefined : { room, seq };
}

function parse(hash: string): Route | undefined {
  const [, room, seq] = /^#\/rooms\/(\d+)(?:\/(\d+))?$/.exec(hash) ?? [];
  if (room === undefined) return undefined;
  return { room: Number(room), ...(seq !== undefined && { seq: Number(seq) }) };
}
