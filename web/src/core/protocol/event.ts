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

const KNOWN_KINDS: Record<RoomEvent["kind"], true> = {
  message: true,
  edited: true,
  deleted: true,
  reaction_added: true,
  reaction_removed: true,
  pinned: true,
  unpinned: true,
  created: true,
  joined: true,
  left: true,
  added: true,
  removed: true,
  renamed: true,
  topic: true,
  controls: true,
  managers: true,
  made_private: true,
  archived: true,
  restored: true,
  notice: true,
};

/** Whether a later release has added the event's kind. Such an event keeps its place in the log, and has no effect. */
export function isUnknown(event: RoomEvent): boolean {
  return !Object.hasOwn(KNOWN_KINDS, event.kind);
}

/** Whether the gateway has sent only the event's envelope. A later gateway may have its content. */
export function isPlaceholder({ kind }: { kind: string }): boolean {
  return kind === "unknown";
}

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
