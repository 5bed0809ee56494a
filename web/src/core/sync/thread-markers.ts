// The read markers of threads, and which threads the user follows. Not part of the first load: the
// engine keeps the frames that arrive before it.
//
// In: `ready`, `uev`, states from HTTP responses, what the user has seen.
// Out: `read_thread` and `follow` requests, requests for unread counts. Tests: test/core/sync/threads.test.ts

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import type { Joined, ThreadState, UserId } from "../../generated/api.ts";
import { backoffMs } from "../socket/backoff.ts";
import { changesOf } from "./current-message.ts";
import type { Engine, UserFrame } from "./engine.ts";
import type { MessageEvent, RoomId, Seq } from "../protocol/event.ts";
import { retryMsOf } from "../protocol/history.ts";
import { READ_INTERVAL_MS, THREAD_REQUESTS_MAX } from "../protocol/limits.ts";
import type { RequestFrame } from "./requests.ts";
import type { RoomRequest } from "./room-requests.ts";
import { countThreads, type ReadHere, type ThreadCounts, type ThreadUnread } from "./thread-unread.ts";
import { recountDelayMs } from "./unread.ts";

/** After a request for the counts has failed. */
const RELOAD_RETRY_MS = 5_000;

const NO_THREADS: ReadonlyMap<Seq, ThreadUnread> = new Map();

interface RoomThreads {
  countedHead: Seq;
  /** The gateway lists a limited number of unread threads, and has left some out. */
  hasMore: boolean;
  states: Map<Seq, ThreadState>;
  readHere: Map<Seq, ReadHere>;
  /** The last result, with the part of the log that it was computed from. */
  cached?: (ThreadCounts & { changes: unknown }) | undefined;
}

export interface ThreadMarkersOptions {
  clock: Clock;
  random: Random;
  ownId: UserId;
  engine: Engine;
  /** Loads the user's rooms with their unread threads. */
  loadCounts(): Promise<readonly Joined[]>;
  /** A state or a marker changed. New events of a room are not reported. */
  changed(): void;
}

export class ThreadMarkers {
  private readonly options: ThreadMarkersOptions;
  private readonly rooms = new Map<RoomId, RoomThreads>();
  /**
   * The states that came over the socket. Reading does not raise the head of a room, so of two states
   * with the same head only the socket, which reports every change in order, tells which is newer.
   */
  private readonly pushed = new WeakSet<ThreadState>();
  /** The markers that wait for the next interval, by room and thread. */
  private readonly unsent = new Map<string, () => void>();
  /** The last request of each thread, until it is answered. */
  private readonly unanswered = new Map<string, Promise<unknown>>();
  private cancelInterval: Cancel | undefined;
  private failedLoads = 0;
  private cancelLoad: Cancel | undefined;
  /** The gateway's counts are needed, whatever the logs say. */
  private needsLoad = false;
  /** Increased by each connection, which makes the responses to earlier requests worthless. */
  private connection = 0;
  private readonly stopWatching: () => void;

  constructor(options: ThreadMarkersOptions) {
    this.options = options;
    for (const frame of options.engine.takeEarlyFrames()) this.received(frame);
    this.stopWatching = options.engine.watchUser((frame) => this.received(frame));
  }

  /** The threads of a room that have unread replies or a known state, by their first message. */
  in(id: RoomId): ReadonlyMap<Seq, ThreadUnread> {
    const counts = this.count(id);
    const { engine, random } = this.options;
    if (counts?.isOutdated) this.scheduleLoad(recountDelayMs(engine.rooms.get(id)?.members ?? 0, random));
    return counts?.threads ?? NO_THREADS;
  }

  /** Takes over the states of an HTTP response, except those that are older than the known ones. */
  loaded(...states: ThreadState[]): void {
    for (const state of states) this.accept(state);
    this.options.changed();
  }

  /**
   * The user has seen the replies up to `seq`. Sent at once, and then at most once per interval. If `seq` is
   * not the last one, `replies` lets this device count the rest until the gateway has.
   */
  markRead(room: RoomId, thread: Seq, seq: Seq, replies: readonly MessageEvent[] = []): void {
    const known = this.rooms.get(room);
    if (known === undefined || seq <= (this.in(room).get(thread)?.read ?? 0)) return;
    known.readHere.set(thread, { seq, rest: replies.filter((reply) => reply.seq > seq) });
    this.changed(known);
    const forget = () => {
      if (known.readHere.get(thread)?.seq !== seq) return;
      known.readHere.delete(thread);
      this.changed(known);
    };
    this.unsent.set(`${room}/${thread}`, () => {
      const sent = this.request({ t: "read_thread", room, thread, seq });
      // The new state may arrive after the answer.
      sent.then(() => this.options.clock.after(READ_INTERVAL_MS, forget), forget);
    });
    if (this.cancelInterval === undefined) this.flush();
  }

  /** Makes the replies after `seq` unread, and follows the thread. */
  markUnread(room: RoomId, thread: Seq, seq: Seq): Promise<unknown> {
    this.sendMarker(`${room}/${thread}`);
    return this.request({ t: "read_thread", room, thread, seq, unread: true });
  }

  follow(room: RoomId, thread: Seq, on: boolean): Promise<unknown> {
    return this.request({ t: "follow", room, thread, on });
  }

  /** Sends the waiting markers. */
  flush(): void {
    this.cancelInterval?.();
    this.cancelInterval = undefined;
    if (this.unsent.size === 0) return;
    for (const key of this.unsent.keys()) {
      if (this.unanswered.size >= THREAD_REQUESTS_MAX) break;
      this.sendMarker(key);
    }
    this.cancelInterval = this.options.clock.after(READ_INTERVAL_MS, () => this.flush());
  }

  close(): void {
    this.stopWatching();
    this.cancelInterval?.();
    this.cancelLoad?.();
    this.rooms.clear();
    this.needsLoad = false;
  }

  private sendMarker(key: string): void {
    this.unsent.get(key)?.();
    this.unsent.delete(key);
  }

  /**
   * A request waits for the earlier ones of its thread, and the gateway holds markers back. So a marker
   * that moves forward replaces those before it, and another request makes the gateway submit them.
   */
  private request(request: Extract<RoomRequest, { thread: Seq }>): Promise<unknown> {
    const { engine } = this.options;
    const key = `${request.room}/${request.thread}`;
    const movesForward = (frame: RoomRequest | RequestFrame) =>
      frame.t === "read_thread" && !frame.unread && `${frame.room}/${frame.thread}` === key;
    if (movesForward(request)) engine.requests.cancel(movesForward);
    else if (this.unanswered.has(key)) engine.requests.retryNow();
    const sent = engine.request(request);
    this.unanswered.set(key, sent);
    const answered = () => this.unanswered.get(key) === sent && this.unanswered.delete(key);
    sent.then(answered, answered);
    return sent;
  }

  private count(id: RoomId): ThreadCounts | undefined {
    const { engine, ownId } = this.options;
    const [known, room] = [this.rooms.get(id), engine.rooms.get(id)];
    if (known === undefined || room === undefined) return undefined;
    const changes = changesOf(room.log.pieces);
    if (known.cached?.changes !== changes)
      known.cached = { ...countThreads({ ...known, room, ownId, blocked: engine.reads.blocked }), changes };
    return known.cached;
  }

  private received(frame: UserFrame): void {
    if (frame.t === "ready") {
      const before = new Map(this.rooms);
      if (frame.unchanged === undefined) {
        this.connection += 1;
        this.needsLoad = false;
        this.rooms.clear();
      } else if (this.needsLoad) {
        this.scheduleLoad();
      }
      for (const joined of frame.rooms) this.enter(joined, before.get(joined.id)?.readHere);
    } else if (frame.joined !== undefined) {
      this.enter(frame.joined);
    } else if (frame.left !== undefined) {
      this.rooms.delete(frame.left);
    } else if (frame.thread !== undefined) {
      this.pushed.add(frame.thread);
      this.accept(frame.thread);
      if (frame.thread.unread === 0 && this.rooms.get(frame.thread.room)?.hasMore) this.reload();
    } else {
      return;
    }
    this.options.changed();
  }

  private enter(joined: Joined, readHere = new Map<Seq, ReadHere>()): void {
    const hasMore = joined.threads_more ?? false;
    this.rooms.set(joined.id, { countedHead: joined.head, hasMore, states: new Map(), readHere });
    for (const state of joined.threads ?? []) {
      this.pushed.add(state);
      this.accept(state);
    }
  }

  private accept(state: ThreadState): void {
    const known = this.rooms.get(state.room);
    if (known === undefined) return;
    const before = known.states.get(state.thread);
    if (before !== undefined && state.head < before.head) return;
    if (before?.head === state.head && this.pushed.has(before) && !this.pushed.has(state)) return;
    known.states.set(state.thread, state);
    if (state.read >= (known.readHere.get(state.thread)?.seq ?? 0)) known.readHere.delete(state.thread);
    known.cached = undefined;
  }

  private counted({ id, head, threads = [], threads_more: hasMore = false }: Joined): void {
    const known = this.rooms.get(id);
    if (known === undefined || head < known.countedHead) return;
    Object.assign(known, { countedHead: head, hasMore, cached: undefined });
    for (const state of threads) this.accept(state);
  }

  private changed(known: RoomThreads): void {
    known.cached = undefined;
    this.options.changed();
  }

  private reload(delayMs?: number): void {
    this.needsLoad = true;
    this.scheduleLoad(delayMs);
  }

  private scheduleLoad(delayMs = READ_INTERVAL_MS): void {
    this.cancelLoad ??= this.options.clock.after(delayMs, () => void this.load());
  }

  private async load(): Promise<void> {
    const { connection } = this;
    const { engine, loadCounts, changed } = this.options;
    this.needsLoad = false;
    let retryMs = RELOAD_RETRY_MS;
    const rooms = await loadCounts().catch((error: unknown) => {
      retryMs += backoffMs(this.failedLoads++, this.options.random, retryMsOf(error));
    });
    this.cancelLoad = undefined;
    if (engine.status.kind !== "ready") {
      // The next `ready` brings the counts, or repeats this load.
      this.needsLoad = true;
      return;
    }
    if (rooms === undefined) return this.reload(retryMs);
    this.failedLoads = 0;
    if (connection === this.connection) for (const joined of rooms) this.counted(joined);
    if (this.needsLoad) this.scheduleLoad();
    changed();
  }
}
