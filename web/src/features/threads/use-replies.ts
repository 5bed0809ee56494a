// The replies of a thread: loaded from the gateway, and continued by the log of the room. Until they are
// loaded, the copy on the device stands in for them.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { backoffMs } from "../../core/socket/backoff.ts";
import { changesOf, isExpired } from "../../core/sync/current-message.ts";
import type { MessageEvent, RoomEvent, Seq } from "../../core/protocol/event.ts";
import { RequestFailed, retryMsOf } from "../../core/protocol/history.ts";
import { rememberThread } from "../../core/sync/room-copy.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useEvents } from "../../ui/use-events.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** The user is waiting for the replies, so the pause between two attempts stays within four seconds. */
const BACKOFF_STEPS_MAX = 3;

interface Replies {
  /** The event that started the thread. */
  first: RoomEvent | undefined;
  /** Ascending, without expired ones. Until they are loaded, only those of the log and of the device's copy. */
  replies: readonly MessageEvent[];
  isLoaded: boolean;
  hasFailed: boolean;
  retry(): void;
}

/** Loads the replies that follow `after`, the first message, and the user's state of the thread. */
export function useReplies(room: RoomSync, root: Seq, after: Seq = 0): Replies {
  const workspace = useWorkspace();
  const threads = workspace.threads.value;
  const attempts = useSignal(0);
  // A gap unloads the log, and may hold further replies.
  const hasRoot = room.log.find(root) !== undefined;
  const log = useRef({ hasRoot, gaps: 0 });
  log.current = { hasRoot, gaps: log.current.gaps + Number(log.current.hasRoot && !hasRoot) };
  /** Of the loads in a row that have failed for a reason that passes, such as a change of the leader. */
  const failures = useSignal(0);
  const retryMs = useRef<number | undefined>(undefined);
  const retry = () => {
    attempts.value += 1;
  };
  useEffect(() => {
    if (failures.value === 0) return;
    const timer = setTimeout(
      retry,
      backoffMs(Math.min(failures.value, BACKOFF_STEPS_MAX), Math.random, retryMs.current),
    );
    return () => clearTimeout(timer);
  }, [failures.value]);
  const { events, has_failed: hasFailed } = useEvents(
    async () => {
      const found: RoomEvent[] = [];
      try {
        if (room.isStale) throw new RequestFailed("internal", "not connected yet", true);
        await room.loadAround(root);
        for (let more = true; more; ) {
          const page = await api.replies(
            room.id,
            root,
            found.at(-1)?.seq ?? after,
            workspace.engine.seen_slot,
          );
          if (page.thread !== undefined) threads?.markers.loaded(page.thread);
          found.push(...page.events);
          more = page.more && page.events.length > 0;
        }
      } catch (error) {
        // Without a connection, the next one loads the replies.
        const isConnected = workspace.status.peek().kind === "ready";
        retryMs.current = retryMsOf(error);
        if (error instanceof RequestFailed && error.temporary && isConnected) failures.value += 1;
        throw error;
      }
      failures.value = 0;
      if (after === 0) {
        rememberThread(room, root, found);
        // Makes the device save its history.
        workspace.changes.value += 1;
      }
      return found;
    },
    // An address opens the thread before the page is connected and has the end of the room.
    [
      workspace.status.value.kind === "ready",
      room.log.last >= root,
      !threads,
      after,
      attempts.value + log.current.gaps,
    ].join(),
  );
  const copy = after === 0 ? room.threadCopies.find(([first]) => first.seq === root) : undefined;
  const known = new Map<Seq, MessageEvent>();
  const changes = changesOf(room.log.pieces);
  for (const event of [...(events ?? copy?.slice(1) ?? []), ...(changes.get(root) ?? [])]) {
    const newest = room.log.find(event.seq) ?? event;
    if (newest.kind === "message" && !isExpired(newest, changes)) known.set(event.seq, newest);
  }
  return {
    first: room.log.find(root) ?? copy?.[0],
    replies: [...known.values()].sort((a, b) => a.seq - b.seq),
    isLoaded: events !== undefined,
    hasFailed: hasFailed && !room.isStale,
    retry,
  };
}
