// The unread replies of a room's threads: the gateway's counts plus the later events of the log. Like
// those of a room they are recomputed, never kept as counters (claim C5 of docs/consensus.md).
// Tests: test/core/sync/threads.test.ts

import type { ThreadState, UserId } from "../../generated/api.ts";
import { changesOf, currentMessage, EXPIRIES } from "./current-message.ts";
import type { MessageEvent, Seq } from "../protocol/event.ts";
import type { RoomSync } from "./room-sync.ts";
import { UNREAD_MAX } from "./unread.ts";

export interface ThreadUnread {
  /** Undefined until the gateway has reported it. */
  following: boolean | undefined;
  /** The unread replies follow this event. */
  read: Seq;
  unread: number;
  mentions: number;
}

export interface ReadHere {
  seq: Seq;
  /** The replies that the user has yet to read. The log of the room may not have them. */
  rest: readonly MessageEvent[];
}

export interface ThreadQuery {
  room: Pick<RoomSync, "kind" | "log">;
  ownId: UserId;
  /** The people whose replies in a direct room do not count as mentions. */
  blocked?: ReadonlySet<UserId>;
  /** Up to this event, a thread has unread replies only if a state at least as new says so. */
  countedHead: Seq;
  states: ReadonlyMap<Seq, ThreadState>;
  /** What this device has read, and the states may not include yet. */
  readHere: ReadonlyMap<Seq, ReadHere>;
}

export interface ThreadCounts {
  /** By the first message of the thread. */
  threads: ReadonlyMap<Seq, ThreadUnread>;
  /** The log lacks events that may change the counts, so the gateway must count again. */
  isOutdated: boolean;
}

export const UNKNOWN_THREAD: ThreadUnread = { following: undefined, read: 0, unread: 0, mentions: 0 };

export function countThreads(query: ThreadQuery): ThreadCounts {
  const { room, ownId, blocked, countedHead, states, readHere } = query;
  const { pieces } = room.log;
  const changes = changesOf(pieces);
  const threads = new Map<Seq, ThreadUnread>();
  let isOutdated = pieces.some(({ kind, to }) => kind === "gap" && to > countedHead);
  for (const root of new Set([...states.keys(), ...changes.keys()])) {
    const state = states.get(root);
    const here = readHere.get(root);
    const read = Math.max(state?.read ?? 0, here?.seq ?? 0);
    const thread = { ...UNKNOWN_THREAD, following: state?.following, read };
    const head = state?.head ?? countedHead;
    // A state counts from its own marker on, so it is of no use once this device has read further.
    const isOvertaken = state?.following === true && state.read < read;
    if (state !== undefined && head >= countedHead && !isOvertaken && state.unread > 0) {
      thread.unread = state.unread;
      thread.mentions = state.mentions;
      isOutdated ||= hasChangedSince(room, state);
    }
    const rest = isOvertaken ? (here?.rest ?? []).filter(({ seq }) => room.log.find(seq) === undefined) : [];
    for (const reply of [...rest, ...(changes.get(root) ?? [])]) {
      if (reply.kind !== "message" || reply.imported || (reply.seq <= head && !isOvertaken)) continue;
      const isOwn = reply.author.id === ownId;
      // The cluster sends no state when a reply makes the user follow.
      if (state !== undefined && (isOwn || reply.following)) thread.following = true;
      if (isOwn || !reply.thread_only || !reply.following) continue;
      const current = currentMessage(reply, changes);
      if (current.deleted || reply.seq <= (isOvertaken ? read : Math.max(read, countedHead))) continue;
      if (thread.unread === 0 && !isOvertaken) thread.read = reply.seq - 1;
      thread.unread = Math.min(UNREAD_MAX, thread.unread + 1);
      if (room.kind === "direct" ? !blocked?.has(reply.author.id) : current.mentions.includes(ownId))
        thread.mentions = Math.min(UNREAD_MAX, thread.mentions + 1);
    }
    if (state !== undefined || thread.unread > 0) threads.set(root, thread);
  }
  return { threads, isOutdated };
}

/** Whether a message that may be among the counted replies was edited or deleted afterwards. */
function hasChangedSince({ log }: ThreadQuery["room"], { thread, read, head }: ThreadState): boolean {
  for (const [of, events] of changesOf(log.pieces)) {
    if (of !== EXPIRIES && (of <= read || of > head)) continue;
    const changed = log.find(of);
    if (changed?.kind === "message" && changed.reply_to !== thread) continue;
    if (events.some(({ seq, kind }) => seq > head && (kind === "edited" || kind === "deleted"))) return true;
  }
  return false;
}
