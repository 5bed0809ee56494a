// "Mark all as read". Unlike reading, it changes the page only once the cluster has stored it, because the user
// often closes the tab next. Tests: tests/browser/messages/long-lists.test.mjs

import { batch } from "@preact/signals";

import { request, withBody } from "../../core/http/api.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import type { RequestFailed } from "../../core/protocol/history.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";

/** The gateway's limit for one request. */
const ROOMS_MAX = 1_000;

/** Marks these rooms and all unread threads as read, up to the events that this device knows of. */
export async function markAllRead(workspace: Workspace, rooms: readonly RoomSync[]): Promise<void> {
  const withThreads =
    workspace.threads
      .peek()
      ?.unread.peek()
      .map(({ room }) => room) ?? [];
  const heads = [...new Set([...rooms, ...withThreads])].map(({ id, head }) => [id, head] as const);
  while (heads.length > 0) {
    const part = heads.splice(0, ROOMS_MAX);
    const init = withBody("POST", { rooms: Object.fromEntries(part) });
    await request("api/v1/unread/read", { ...init, keepalive: true }).catch((error: RequestFailed) =>
      error.code === "not_found" || error.reason === "upgrade_in_progress"
        ? markOneByOne(workspace, part)
        : Promise.reject(error),
    );
    // The socket reports the markers too, but it may be reconnecting.
    batch(() => {
      for (const [room, head] of part) workspace.engine.reads.markerMoved(room, head);
    });
  }
}

// COMPAT(1.1): delete this function and its `catch`. That release marks one room or thread per request.
async function markOneByOne(workspace: Workspace, heads: readonly (readonly [RoomId, Seq])[]): Promise<void> {
  for (const [room, seq] of heads) {
    const mark = (path: string) =>
      request(`api/v1/rooms/${room}/${path}`, withBody("POST", { cid: newCid(), seq }));
    await mark("read");
    for (const [root, { unread }] of workspace.threads.peek()?.markers.in(room) ?? [])
      if (unread > 0) await mark(`messages/${root}/read`);
  }
}
