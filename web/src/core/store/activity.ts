// Typing notifications and presence as signals. Loaded after the first connection, because the page
// works without them.

import { signal } from "@preact/signals";

import { browserClock } from "../clock/clock.ts";
import type { Person, Presence, UserId } from "../../generated/api.ts";
import type { BestEffortFrame, RoomId } from "../protocol/event.ts";
import { PresenceTracker } from "../sync/presence.ts";
import { TypingNotifications } from "../sync/typing.ts";

export class Activity {
  readonly typing: TypingNotifications;
  readonly presence: PresenceTracker;
  private readonly revision = signal(0);

  /** `until` ends it, with all its timers. */
  constructor(send: (frame: BestEffortFrame) => void, until: AbortSignal) {
    const changed = () => {
      this.revision.value += 1;
    };
    this.typing = new TypingNotifications({ clock: browserClock, send, changed });
    this.presence = new PresenceTracker({ clock: browserClock, send, changed });
    until.addEventListener("abort", () => {
      this.typing.close();
      this.presence.close();
    });
  }

  connected(): void {
    this.typing.connected();
    this.presence.connected();
  }

  /** A component that calls this is rendered again when the result changes. */
  typingIn(room: RoomId): readonly Person[] {
    void this.revision.value;
    return this.typing.usersIn(room);
  }

  /** A component that calls this is rendered again when the result changes. */
  presenceOf(user: UserId): Presence | undefined {
    void this.revision.value;
    return this.presence.of(user);
  }
}
