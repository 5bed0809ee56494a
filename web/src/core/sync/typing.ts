// Typing notifications: who is typing in which room, and when to report that the user is.
//
// In: `typing` frames, the user's input, messages. Out: at most one frame per room and 3 s, and a
// call when the view changes. Tests: test/core/sync/typing.test.ts

import type { Cancel, Clock } from "../clock/clock.ts";
import type { ClientFrame, Person, ServerFrame, UserId } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";

/** Shorter than `TYPING_SHOWN_MS`, so that the notification does not flicker while a user types. */
export const TYPING_INTERVAL_MS = 3_000;
/** How long a notification is shown after its last frame: docs/protocol.md 2.9. */
export const TYPING_SHOWN_MS = 5_000;

export type TypingFrame = Extract<ServerFrame, { t: "typing" }>;

interface TypingUser {
  person: Person;
  cancel: Cancel;
}

export interface TypingOptions {
  clock: Clock;
  /** Drops the frame without a connection. */
  send(frame: Extract<ClientFrame, { t: "typing" }>): void;
  /** A user started or stopped typing. */
  changed(): void;
}

export class TypingNotifications {
  private readonly options: TypingOptions;
  private readonly typing = new Map<RoomId, Map<UserId, TypingUser>>();
  private readonly sent_ms = new Map<RoomId, number>();

  constructor(options: TypingOptions) {
    this.options = options;
  }

  /** The new gateway has no notification of this user yet, so the next input sends one. */
  connected(): void {
    this.sent_ms.clear();
  }

  received({ room, person }: TypingFrame): void {
    const users = this.typing.get(room) ?? new Map<UserId, TypingUser>();
    this.typing.set(room, users);
    const before = users.get(person.id);
    before?.cancel();
    const cancel = this.options.clock.after(TYPING_SHOWN_MS, () => this.stopped(room, person.id));
    users.set(person.id, { person, cancel });
    if (before === undefined) this.options.changed();
  }

  /** The user changed the text of a message for this room. */
  input(room: RoomId): void {
    const now_ms = this.options.clock.now();
    if (now_ms - (this.sent_ms.get(room) ?? -Infinity) < TYPING_INTERVAL_MS) return;
    this.sent_ms.set(room, now_ms);
    this.options.send({ t: "typing", room });
  }

  /** The user sent the message, so the next input starts a new notification. */
  messageSent(room: RoomId): void {
    this.sent_ms.delete(room);
  }

  /** A message ends the notification of its author. */
  messageReceived(room: RoomId, author: UserId): void {
    const user = this.typing.get(room)?.get(author);
    if (user === undefined) return;
    user.cancel();
    this.stopped(room, author);
  }

  /** The users who are typing, in the order in which they started. */
  usersIn(room: RoomId): readonly Person[] {
    return [...(this.typing.get(room)?.values() ?? [])].map((user) => user.person);
  }

  close(): void {
    for (const users of this.typing.values()) for (const user of users.values()) user.cancel();
  }

  private stopped(room: RoomId, user: UserId): void {
    const users = this.typing.get(room);
    users?.delete(user);
    if (users?.size === 0) this.typing.delete(room);
    this.options.changed();
  }
}
