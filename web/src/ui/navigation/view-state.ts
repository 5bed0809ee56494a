// What is open on the page, apart from the room (route.ts).

import { signal } from "@preact/signals";
import type { ComponentType } from "preact";

import type { FileId, Person, UserId } from "../../generated/api.ts";
import type { MessageEvent, RoomId, Seq } from "../../core/protocol/event.ts";

export type DialogName =
  | "new-room"
  | "new-poll"
  | "browse-rooms"
  | "sign-out"
  | "palette"
  | "help"
  | "install"
  | "share"
  | "account"
  | "sign-in"
  | "status"
  | "sign-ups"
  | "administration"
  | "accounts"
  | "import"
  | "new-direct"
  | "custom-emoji"
  | "people"
  | "notifications"
  | "room-notifications"
  | "jump-to-date"
  | "room-members"
  | "room-settings";

/** The dialog that the shell shows. There is one at a time. */
export const dialog = signal<DialogName | undefined>(undefined);

export function openDialog(name: DialogName): void {
  dialog.value = name;
}

export function closeDialog(): void {
  dialog.value = undefined;
}

export type Panel =
  /** `reply`: scrolled to and marked. */
  | { kind: "thread"; room: RoomId; seq: Seq; reply?: Seq }
  | { kind: "versions"; room: RoomId; seq: Seq }
  | { kind: "pins"; room: RoomId }
  | { kind: "files"; room: RoomId }
  | { kind: "cluster" }
  /** The search that the panel opens with, and its latest one: numbers of features/search/search-memory.ts. */
  | { kind: "search"; first?: number; last?: number };

/** The panel on the right. browser-history.ts stores it beyond the session: plain data, and no texts. */
export const panel = signal<Panel | undefined>(undefined);

export function isThreadOpen(room: RoomId, seq: Seq): boolean {
  const open = panel.value;
  return open?.kind === "thread" && open.room === room && open.seq === seq;
}

/** The direct room that shows its bot's Home tab instead of its messages. */
export const homeRoom = signal<RoomId | undefined>(undefined);

/** The message that is being edited. */
export const editing = signal<{ room: RoomId; seq: Seq } | undefined>(undefined);

/** The message whose menu is open. `is_picking`: it begins with the choice of an emoji. */
export const menu = signal<{ room: RoomId; seq: Seq; is_picking?: boolean; step?: "reactors" } | undefined>(undefined);

/** The message whose deletion must be confirmed. */
export const deleting = signal<{ room: RoomId; seq: Seq } | undefined>(undefined);

/** The person whose profile is open, and where it was opened. */
export const profile = signal<{ id: UserId; at: DOMRect } | undefined>(undefined);

/** The person whom the user is about to block. */
export const blocking = signal<Person | undefined>(undefined);

/** The picture that is shown at full size. */
export const shown_image = signal<{ id: FileId; name: string } | undefined>(undefined);

/** The message whose details are open. */
export const inspecting = signal<MessageEvent | undefined>(undefined);

/** The panel of the user's huddle, once its code has been loaded. */
export const huddlePanel = signal<ComponentType | undefined>(undefined);
