// Connects a poll's card to its result and to the user's vote. All cards of one poll share them.

import { useComputed } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useMemo } from "preact/hooks";

import { isCardUpdate, type MessageEvent, type RoomId, type Seq } from "../../core/protocol/event.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { changesOf } from "../../core/sync/current-message.ts";
import { rememberTally } from "../../core/sync/room-copy.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Poll } from "../../generated/api.ts";
import { reasonOf } from "../../ui/attempt.ts";
import { tell } from "../../ui/toast.tsx";
import { useIsBefore } from "../../ui/use-clock.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Ballot } from "./ballot.ts";
import { closePoll, getPoll, voteInPoll } from "./http.ts";
import { LiveResult } from "./live-result.ts";
import { pollWords } from "./texts/words.ts";

/** In a room up to this size, all members read a changed result at once. */
const SMALL_ROOM_MEMBERS = 100;
/** Larger rooms spread their reads to about a thousand per second, up to this time. */
const SPREAD_MS_MAX = 10_000;

interface PollState {
  live: LiveResult;
  ballot: Ballot;
}

/** Outlives the cards, so that a vote is still sent after a change of rooms. Dropped when the user leaves a room. */
const states = new WeakMap<RoomSync, Map<Seq, PollState>>();

/** The caller needs a `key` that identifies the poll. */
export function usePoll(id: RoomId, event: MessageEvent, poll: Poll, card: RefObject<HTMLElement | null>) {
  const workspace = useWorkspace();
  const room = workspace.readableRoom(id);
  const { live, ballot } = useMemo(() => {
    const known = (room && states.get(room)) ?? new Map<Seq, PollState>();
    const state = known.get(event.seq) ?? createState(workspace, id, event.seq, poll);
    if (room !== undefined) states.set(room, known.set(event.seq, state));
    return state;
  }, [room]);

  const lastChange = useComputed(() => lastChangeOf(workspace.readableRoom(id), event.seq)).value;
  const { rev = 0 } = event;
  useEffect(() => live.changed(Math.max(lastChange, rev)), [live, lastChange, rev]);
  useWatchWhileNear(card, live);

  const isBeforeEnd = useIsBefore(poll.ends_ms ?? 0);
  useEffect(() => {
    if (!isBeforeEnd) return;
    return () => {
      if (Date.now() >= (poll.ends_ms ?? 0)) live.invalidate();
    };
  }, [live, isBeforeEnd]);

  const result = live.result.value;
  useEffect(() => {
    if (room === undefined || result === undefined) return;
    rememberTally(room, event.seq, result);
    // Makes the device save its history.
    workspace.changes.value += 1;
  }, [result]);
  const known = result ?? room?.tallies[event.seq];
  const tally = known !== undefined && known.head >= rev ? known : poll;
  const endedMs = tally.closed_ms ?? (isBeforeEnd ? undefined : poll.ends_ms);
  return { ballot, counts: tally.counts, voters: tally.voters, people: result?.people, endedMs };
}

function createState(workspace: Workspace, room: RoomId, seq: Seq, poll: Poll): PollState {
  const live = new LiveResult({
    ...workspace.retries,
    read: (minSlot) => getPoll(room, seq, Math.max(minSlot, workspace.engine.seen_slot)),
    spreadMs: () => {
      const members = workspace.readableRoom(room)?.members ?? 0;
      return members > SMALL_ROOM_MEMBERS ? Math.min(members, SPREAD_MS_MAX) : 0;
    },
    isNew: poll.voters === 0,
  });
  const ballot = new Ballot({
    ...workspace.retries,
    live,
    newCid,
    vote: (vote) => voteInPoll(room, seq, vote),
    close: (cid) => closePoll(room, seq, { cid }),
    rejected: (error, request) => {
      const text = pollWords.value.card;
      const hasEnded = error instanceof RequestFailed && error.reason === "poll_ended";
      const reason = hasEnded ? text.tooLate : reasonOf(error);
      tell(request === "vote" ? text.notSaved(reason) : reason, "failed");
      live.invalidate();
    },
  });
  return { live, ballot };
}

/** The latest event that reports a vote, or the end of the latest gap, which may hide such an event. */
function lastChangeOf(room: RoomSync | undefined, seq: Seq): Seq {
  const pieces = room?.log.pieces ?? [];
  const update = changesOf(pieces).get(seq)?.findLast(isCardUpdate)?.seq ?? 0;
  const gap = pieces.findLast(({ kind }) => kind === "gap")?.to ?? 0;
  return Math.max(update, gap > seq ? gap : 0);
}

/** A history may contain many polls, and only those near the screen cause requests. */
function useWatchWhileNear(card: RefObject<HTMLElement | null>, live: LiveResult): void {
  useEffect(() => {
    let release: (() => void) | undefined;
    const observer = new IntersectionObserver((entries) => {
      if (entries.at(-1)?.isIntersecting) release ??= live.watch();
      else {
        release?.();
        release = undefined;
      }
    });
    if (card.current !== null) observer.observe(card.current);
    return () => {
      observer.disconnect();
      release?.();
    };
  }, [card, live]);
}
