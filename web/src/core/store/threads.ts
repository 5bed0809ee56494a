// The threads of the signed-in user for the view: a component that reads them is rendered again when
// they change. Loaded after the first screen.

import { computed, signal, untracked } from "@preact/signals";

import { browserClock } from "../clock/clock.ts";
import { unread } from "../http/api.ts";
import type { Engine } from "../sync/engine.ts";
import type { RoomId, Seq } from "../protocol/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { ThreadMarkers } from "../sync/thread-markers.ts";
import { type ThreadUnread, UNKNOWN_THREAD } from "../sync/thread-unread.ts";
import type { Workspace } from "./workspace.ts";

export interface UnreadThread extends ThreadUnread {
  room: RoomSync;
  /** The first message. */
  root: Seq;
}

export class Threads {
  readonly markers: ThreadMarkers;
  private readonly workspace: Workspace;
  private readonly revision = signal(0);

  /** The threads with unread replies, except in muted and hidden rooms. */
  readonly unread = computed<readonly UnreadThread[]>(() => {
    this.subscribe();
    const rooms = this.workspace.rooms.value;
    return untracked(() =>
      rooms.flatMap((room) =>
        room.level === "nothing" || room.hidden
          ? []
          : [...this.markers.in(room.id)].flatMap(([root, thread]) =>
              thread.unread > 0 ? [{ ...thread, room, root }] : [],
            ),
      ),
    );
  });

  constructor(workspace: Workspace, engine: Engine, until: AbortSignal) {
    this.workspace = workspace;
    const update = workspace.throttle(() => {
      this.revision.value = this.revision.peek() + 1;
    });
    this.markers = new ThreadMarkers({
      clock: browserClock,
      random: Math.random,
      ownId: workspace.user.id,
      engine,
      loadCounts: () => unread(engine.seen_slot),
      changed: () => update.request(),
    });
    until.addEventListener("abort", () => {
      update.cancel();
      this.markers.close();
    });
  }

  of(room: RoomId, root: Seq): ThreadUnread {
    this.subscribe();
    return this.markers.in(room).get(root) ?? UNKNOWN_THREAD;
  }

  private subscribe(): void {
    void this.revision.value;
    void this.workspace.changes.value;
  }
}
