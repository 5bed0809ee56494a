// Finds the calls that began before the page loaded or while it was disconnected, and whose caller is still waiting.

import { effect, untracked } from "@preact/signals";

import { history } from "../../core/http/api.ts";
import type { RoomEvent, RoomId, Seq } from "../../core/protocol/event.ts";
import { huddles } from "../../core/store/huddles.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";

/** Passes the message of each such call to `notify`. `notified` has each room's latest huddle that has rung. */
export function followWaitingCalls(
  workspace: Workspace,
  notified: Map<RoomId, Seq>,
  notify: (room: RoomSync, event: RoomEvent) => void,
): () => void {
  return effect(() => {
    for (const { room: id, seq, people } of huddles.value.values())
      untracked(() => {
        const room = workspace.room(id);
        if (room?.kind !== "direct" || notified.get(id) === seq || workspace.readSeq(room) >= seq) return;
        if (people.length > 1 || people[0]?.id === workspace.user.id) return;
        notified.set(id, seq);
        history.page(id, { after: seq - 1 }, 1, 0).then(
          ({ events: [event] }) => event?.author.id === people[0]?.id && event && notify(room, event),
          () => notified.delete(id),
        );
      });
  });
}
