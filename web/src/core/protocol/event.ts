// Names for parts of the generated protocol types.

import type { ClientFrame, Event } from "../../generated/api.ts";

export type { Cid, RoomId, Seq } from "../../generated/api.ts";

/** Not called `Event`, which is a type of the DOM. */
export type RoomEvent = Event;
export type MessageEvent = Extract<Event, { kind: "message" }>;
/** An event of the cluster room: docs/protocol.md 2.5. */
export type ClusterEvent = Extract<Event, { kind: "notice" }>["notice"];

/** Frames without an answer, which may be lost. */
export type BestEffortFrame = Extract<
  ClientFrame,
  { t: "typing" | "away" | "watch" | "watch_changes" | "focus" | "slots" | `huddle_${string}` }
>;

/** The message that started the thread; a reply belongs to the thread of its original. */
export function threadOf(event: MessageEvent): number {
  return event.reply_to ?? event.seq;
}

/**
 * Whether the event only says that a poll's result has changed or a huddle has ended. It has no author, and is not
 * activity in its room.
 */
export function isCardUpdate(event: RoomEvent): boolean {
  return event.kind === "reaction_removed" && (event.poll === true || event.huddle !== undefined);
}

/** Whether the event says that a message's link previews or files have changed (docs/protocol.md, section 1.4). */
export function isAttachmentUpdate(event: RoomEvent): boolean {
  return event.kind === "reaction_removed" && event.emoji === "" && !isCardUpdate(event);
}
