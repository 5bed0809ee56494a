// The replies of a thread: loaded from the gateway, and continued by the log of the room. Until they are
// loaded, the copy on the device stands in for them.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";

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
  /** Set if the thread has earlier replies, up to this event, that are not loaded. */
  unloadedTo: Seq | undefined;
  hasFailed: boolean;
  retry(): void;
}

/** All replies from the first of `events` on. */
interface Loaded {
  events: readonly RoomEvent[];
  hasEarlier: boolean;
  /** Replies of another version may be outdated. */
  version: string;
}

/** Exactly the replies after an event, or whole pages from the end back to `from` and to the first unread reply. */
type Wanted = { after: Seq } | { from: Seq };

/** Loads replies, the first message, and the user's state of the thread. */
export function useReplies(room: RoomSync, root: Seq, wanted: Wanted): Replies {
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
  // An address opens the thread before the page is connected and has the end of the room.
  const version = [
    workspace.status.value.kind === "ready",
    room.log.last >= root,
    !threads,
    attempts.value + log.current.gaps,
  ].join();
  const loadPage = async (side: "before" | "after", seq: Seq) => {
    const page = await api.replies(room.id, root, side, seq, workspace.engine.seen_slot);
    if (page.thread !== undefined) threads?.markers.loaded(page.thread);
    return { ...page, more: page.more && page.events.length > 0 };
  };
  const loadAfter = async (after: Seq): Promise<Loaded> => {
    const events: RoomEvent[] = [];
    for (let more = true; more; ) {
      const page = await loadPage("after", events.at(-1)?.seq ?? after);
      events.push(...page.events);
      more = page.more;
    }
    return { events, hasEarlier: false, version };
  };
  const loadFrom = async (from: Seq, before: Loaded | undefined): Promise<Loaded> => {
    let found: Loaded = before?.version === version ? before : { events: [], hasEarlier: true, version };
    // A reload must not take away the rows that the user is reading.
    let lowest = Math.min(from, startOf(before));
    while (found.hasEarlier && (found.events.length === 0 || startOf(found) > lowest)) {
      const page = await loadPage("before", startOf(found));
      if (page.thread?.unread) lowest = Math.min(lowest, page.thread.read + 1);
      found = { events: [...page.events, ...found.events], hasEarlier: page.more, version };
    }
    return found;
  };
  const { events: loaded, has_failed: hasFailed } = useEvents<Loaded>(
    async (): Promise<Loaded> => {
      try {
        if (room.isStale) throw new RequestFailed("internal", "not connected yet", true);
        await room.loadAround(root);
        const found =
          "after" in wanted
            ? await loadAfter(wanted.after)
            : // COMPAT(1.1): delete the `catch`. Its gateways and replicas cannot list the newest replies.
              await loadFrom(wanted.from, loaded).catch((error: RequestFailed) =>
                error.code === "bad_request" ? loadAfter(0) : Promise.reject(error),
              );
        failures.value = 0;
        if ("from" in wanted && found !== loaded) {
          rememberThread(room, root, found.events);
          // Makes the device save its history.
          workspace.changes.value += 1;
        }
        return found;
      } catch (error) {
        // Without a connection, the next one loads the replies.
        const isConnected = workspace.status.peek().kind === "ready";
        retryMs.current = retryMsOf(error);
        if (error instanceof RequestFailed && error.temporary && isConnected) failures.value += 1;
        throw error;
      }
    },
    `${version},${Object.values(wanted)}`,
  );
  const copy = "from" in wanted ? room.threadCopies.find(([first]) => first.seq === root) : undefined;
  const changes = changesOf(room.log.pieces);
  const replies = useMemo(() => {
    const known = new Map<Seq, MessageEvent>();
    // The log may have earlier replies, but not those in between.
    const start = loaded?.hasEarlier ? startOf(loaded) : 0;
    for (const event of [...(loaded?.events ?? copy?.slice(1) ?? []), ...(changes.get(root) ?? [])]) {
      const newest = room.log.find(event.seq) ?? event;
      if (newest.kind === "message" && newest.seq >= start && !isExpired(newest, changes))
        known.set(event.seq, newest);
    }
    return [...known.values()].sort((a, b) => a.seq - b.seq);
  }, [loaded, copy, changes, room, root]);
  return {
    first: room.log.find(root) ?? copy?.[0],
    replies,
    isLoaded: loaded !== undefined,
    unloadedTo: loaded?.hasEarlier ? startOf(loaded) - 1 : undefined,
    hasFailed: hasFailed && !room.isStale,
    retry,
  };
}

function startOf(loaded: Loaded | undefined): Seq {
  return loaded?.events[0]?.seq ?? Number.MAX_SAFE_INTEGER;
}
