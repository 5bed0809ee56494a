// The sync engine of one account: connects the socket, the outbox and the rooms.
//
// In: frames of the gateway, actions of the user. Out: frames, requests for history, and calls of
// `EngineEvents` when the view changes. Ensures claims C2, C3, C6 and C7 of docs/consensus.md.
// Tests: test/core/sync/engine.test.ts, test/core/sync/random-schedules.test.ts

import type { Clock, Random } from "../clock/clock.ts";
import type {
  Cluster,
  Ephemeral,
  Joined,
  Me,
  ServerFrame,
} from "../../generated/api.ts";
import { makeCid, type RandomBytes } from "../outbox/cid.ts";
import { type MessageFiles, Outbox } from "../outbox/outbox.ts";
import type { Step } from "../outbox/steps.ts";
import type { ItemStorage, OutboxStorage, SentFile } from "../outbox/storage.ts";
import type { Tabs } from "../outbox/tabs.ts";
import { CLOSE_GOING_AWAY } from "../socket/close-code.ts";
import { Connection, type ConnectionStatus, type Hello, type Start } from "../socket/connection.ts";
import type { OpenTransport } from "../socket/transport.ts";
import { CatchUp } from "./catch-up.ts";
import type { BestEffortFrame, RoomEvent, RoomId, Seq } from "../protocol/event.ts";
import { type History, RequestFailed } from "../protocol/history.ts";
import { LAG_REPAIRS_MAX } from "../protocol/limits.ts";
import type { ClusterIdentity, DeviceHistory } from "./device-history.ts";
import { Latency } from "./latency.ts";
import type { PresenceFrame } from "./presence.ts";
import { ReadMarkers } from "./read-markers.ts";
import { type RequestFrame, Requests, type StoredRequest } from "./requests.ts";
import { type RoomRequest, RoomRequests } from "./room-requests.ts";
import { roomSeqs } from "./room-seqs.ts";
import { RoomSync } from "./room-sync.ts";
import { traceparent } from "./traceparent.ts";
import type { TypingFrame } from "./typing.ts";

/** The limits until `hello` announces those of the gateway. */
const INFLIGHT_MAX = 16;
const FRAME_BYTES_MAX = 64 * 1024;
const MESSAGE_BYTES_MAX = 16 * 1024;

/** The frames that report the state of the user, as opposed to that of a room. */
export type UserFrame = Extract<ServerFrame, { t: "ready" | "uev" }>;

/** A bot has changed a modal or its Home tab, or may have done so while the socket was disconnected. */
type ViewFrame = Extract<ServerFrame, { t: "view" | "ready" }>;

export interface EngineEvents {
  connection(status: ConnectionStatus): void;
  /** The list of rooms, or a name in it, changed. */
  rooms(): void;
  room(room: RoomSync): void;
  outbox(): void;
  /** `requests.pending` or `requests.has_unstored` changed. */
  requests(): void;
  /** See `RequestsOptions.restored`. */
  restored(frame: RequestFrame, error?: RequestFailed): void;
  cluster(): void;
  /** An event was added to a room. `live`: it is new, not part of a replay or of history. */
  event(room: RoomSync, event: RoomEvent, live: boolean): void;
  /** All rooms are live again after a reconnect. `missed`: the number of missed messages. */
  caughtUp(missed: number): void;
  /** The session belongs to another user, or the gateway to another cluster. */
  accountChanged(): void;
  /** All rooms were dropped, because the cluster may not have their events. */
  reset(): void;
  /** After each connect. `name`: that of the team, or empty. */
  team(name: string): void;
  /** The user's name, colour, role or password changed. */
  profile(): void;
  /** A bot has sent, replaced or removed a message for this user alone. */
  ephemeral(message: Ephemeral): void;
  typing(frame: TypingFrame): void;
  presence(frame: PresenceFrame): void;
  /** People or other lists of the whole team changed. */
  changed(frame: Extract<ServerFrame, { t: "changed" }>): void;
}

export interface EngineOptions {
  user: Me;
  clock: Clock;
  random: Random;
  randomBytes: RandomBytes;
  open: OpenTransport;
  /** See `ConnectionOptions`. */
  wentSilent?(): void;
  history: History;
  /** Loads the user's rooms with unread counts from a replica that has applied `min_slot`. */
  loadCounts(min_slot: number): Promise<readonly Joined[]>;
  storage: OutboxStorage;
  request_storage: ItemStorage<StoredRequest>;
  tabs: Tabs;
  files: MessageFiles;
  /** A message of this device has reached a step of its way. */
  reached(cid: string, step: Step): void;
  events: EngineEvents;
}

export class Engine extends RoomRequests {
  readonly rooms = new Map<RoomId, RoomSync>();
  readonly outbox: Outbox;
  readonly reads: ReadMarkers;
  readonly requests: Requests;
  readonly latency = new Latency();
  cluster: Cluster | undefined;
  /** A request failed with `no_quorum`, and no later one has been committed yet. */
  lacks_quorum = false;
  /** Announced by `hello`. */
  max_frame = FRAME_BYTES_MAX;
  max_message = MESSAGE_BYTES_MAX;
  /** 0: the gateway accepts no files. Until it has said so, it decides when the upload begins. */
  max_file = Infinity;
  /** Whether the last `ready` was the first one, or followed user events that this client did not get. */
  hasMissedUserEvents = true;
  /** The open room. */
  focus: RoomId | undefined;

  private readonly options: EngineOptions;
  private readonly connection: Connection;
  private max_inflight = INFLIGHT_MAX;
  /** Announced by `hello`: how many of a million messages are traced. */
  private trace_ppm: number | undefined;
  /** From the history on the device, or from the first `hello`: all data of this engine belongs to that cluster. */
  private cluster_id: string | undefined;
  private restore_generation: number | undefined;
  private user_seq = 0;
  /** The highest slot seen. Answers must include it, so that the page never goes back in time. */
  private min_slot = 0;
  /** The open room as the gateway knows it. */
  private sentFocus: RoomId | undefined;
  /** All changes of the team up to this slot were received. */
  private changesSlot = 0;
  /** Set from `lag` until `resume`: the rooms whose missing events must be loaded first. */
  private lagging: RoomId[] | undefined;
  private readonly live = new Set<RoomId>();
  private catch_up: CatchUp | undefined;
  private was_ready = false;
  private readonly frameWatchers = new Set<(frame: ServerFrame) => void>();
  private readonly userWatchers = new Set<(frame: UserFrame) => void>();
  /** From the last `ready` with all rooms on, until thread-markers.ts is loaded and takes them. */
  private earlyFrames: UserFrame[] | undefined = [];

  constructor(options: EngineOptions) {
    super();
    this.options = options;
    const { clock, random, events } = options;
    const transport = {
      mayTransmit: () =>
        this.is_ready && this.outbox.in_flight + this.requests.in_flight < this.max_inflight,
      transmit: this.transmit,
    };
    this.connection = new Connection({
      clock,
      random,
      open: options.open,
      startFrame: (hello) => this.startFrame(hello),
      received: (frame) => {
        this.received(frame);
        if (frame.t === "ready" || frame.t === "uev") this.userFrame(frame);
      },
      changed: (status) => this.connectionChanged(status),
      wentSilent: () => options.wentSilent?.(),
    });
    this.outbox = new Outbox({
      clock,
      random,
      storage: options.storage,
      tabs: options.tabs,
      makeCid: () => this.cid(),
      changed: () => {
        this.dropRestoredFromOutbox();
        this.recordWaiting();
        events.outbox();
      },
      reached: options.reached,
      files: options.files,
      ...transport,
    });
    this.requests = new Requests({
      clock,
      random,
      storage: options.request_storage,
      tabs: options.tabs,
      changed: () => events.requests(),
      restored: (frame, error) => events.restored(frame, error),
      ...transport,
    });
    this.reads = new ReadMarkers({
      clock,
      random,
      own_id: options.user.id,
      send: (room, seq, unread) =>
        this.requests.send({ t: "read", cid: this.cid(), room, seq, ...(unread && { unread }) }),
      hurry: () => this.requests.retryNow(),
      loadCounts: () => options.loadCounts(this.min_slot),
      changed: (id) => {
        const room = this.rooms.get(id);
        if (room !== undefined) events.room(room);
      },
    });
  }

  get status(): ConnectionStatus {
    return this.connection.status;
  }

  get isGreeted(): boolean {
    return this.connection.isGreeted;
  }

  get identity(): ClusterIdentity | undefined {
    const { cluster_id: cluster, restore_generation: epoch } = this;
    return cluster === undefined || epoch === undefined ? undefined : { cluster, epoch };
  }

  start(): void {
    this.takeOverClosedTabs();
    this.connection.start();
  }

  /** Shows the rooms of the last visit. Call it before `start`, which then continues them as after a reconnect. */
  showCachedRooms(rooms: readonly Joined[], history?: DeviceHistory): void {
    this.cluster_id = history?.cluster;
    this.restore_generation = history?.epoch;
    for (const joined of rooms) {
      const room = this.addRoom(joined);
      room.isStale = true;
      const copy = history?.rooms.get(room.id);
      if (copy !== undefined) room.restore(copy);
    }
    this.options.events.rooms();
  }

  stop(): void {
    this.connection.stop();
    this.outbox.close();
    this.requests.close();
    this.reads.close();
  }

  /** Checks the connection after a wake-up, a change of network or a return to the page. */
  probe(): void {
    this.connection.probe();
    this.takeOverClosedTabs();
  }

  private takeOverClosedTabs(): void {
    for (const part of [this.outbox, this.requests])
      void part.takeOverClosedTabs().catch(() => {
        // If the storage is broken, the user gets an error when sending the next message.
      });
  }

  /** Deletes all unsent messages and requests, on sign-out. */
  async discard(): Promise<void> {
    await Promise.all([this.outbox.discard(), this.requests.discard()]);
  }

  /** The device went offline. */
  interrupt(): void {
    this.connection.interrupt("offline");
  }

  /** The result is false if the device could not store the message: see `Outbox.enqueue`. */
  send(
    room: RoomId,
    body: string,
    reply_to?: Seq,
    files?: readonly SentFile[],
    alsoInRoom?: boolean,
  ): Promise<boolean> {
    return this.outbox.enqueue(room, body, reply_to, files, alsoInRoom);
  }

  /** Calls `watcher` after the engine has handled a frame, until the returned function is called. */
  watchUser(watcher: (frame: UserFrame) => void): () => void {
    this.userWatchers.add(watcher);
    return () => this.userWatchers.delete(watcher);
  }

  watchViews(watcher: (frame: ViewFrame) => void): () => void {
    return this.watchFrames((frame) => (frame.t === "view" || frame.t === "ready") && watcher(frame));
  }

  /** Calls `watcher` before the engine handles a frame, until the returned function is called. */
  watchFrames(watcher: (frame: ServerFrame) => void): () => void {
    this.frameWatchers.add(watcher);
    return () => this.frameWatchers.delete(watcher);
  }

  takeEarlyFrames(): readonly UserFrame[] {
    const frames = this.earlyFrames ?? [];
    this.earlyFrames = undefined;
    return frames;
  }

  /** The `min_slot` for requests over HTTP. */
  get seen_slot(): number {
    return this.min_slot;
  }

  /** The open room is replayed first after a reconnect, and is the only one with typing notifications. */
  setFocus(room: RoomId | undefined): void {
    this.focus = room;
    if (!this.is_ready || room === this.sentFocus) return;
    this.sentFocus = room;
    this.connection.send({ t: "focus", ...(room !== undefined && { room }) });
  }

  sendIfConnected(frame: BestEffortFrame): void {
    if (this.is_ready) this.connection.send(frame);
  }

  private get is_ready(): boolean {
    return this.status.kind === "ready";
  }

  private readonly transmit = (frame: Parameters<Connection["send"]>[0]): void => {
    if (frame.t === "send") {
      this.latency.sent(frame.cid, this.options.clock.now());
      if (this.trace_ppm !== undefined)
        frame = { ...frame, traceparent: traceparent(frame.cid, this.trace_ppm) };
    }
    this.connection.send(frame);
  };

  override request(request: RoomRequest): Promise<RoomId> {
    return this.requests.send({ ...request, cid: this.cid() });
  }

  private cid(): string {
    return makeCid(this.options.clock.now(), this.options.randomBytes);
  }

  private startFrame(hello: Hello): Start | undefined {
    this.cluster_id ??= hello.cluster;
    if (hello.cluster !== this.cluster_id) {
      this.stopForOtherAccount("another cluster");
      return undefined;
    }
    const is_restored =
      this.restore_generation !== undefined && hello.epoch !== this.restore_generation;
    // A gateway that is behind the device's history would reject every start, even after a reload, if the
    // servers' disks were rolled back without `chatterbox restore`.
    const isAhead = !this.was_ready && this.min_slot > hello.head_slot;
    if (is_restored || isAhead) this.reset();
    this.restore_generation = hello.epoch;
    this.requests.connectedTo(`${hello.cluster}/${hello.epoch}`);
    this.max_inflight = hello.max_inflight;
    this.max_frame = hello.max_frame;
    this.max_message = hello.max_message;
    this.max_file = hello.max_file ?? 0;
    this.trace_ppm = hello.trace_ppm;
    this.sentFocus = this.focus;
    const { user_seq, min_slot, focus } = this;
    // With 0, the gateway sends all rooms instead of the changed ones.
    const needsAllRooms = [...this.rooms.values()].some((room) => room.hasSkippedDetails);
    return {
      t: "start",
      useq: needsAllRooms ? 0 : user_seq,
      min_slot,
      rooms: this.lastSeqs().seqs,
      changes: true,
      lazy: true,
      changes_since: this.changesSlot,
      ...(focus !== undefined && { focus }),
    };
  }

  private lastSeqs() {
    return roomSeqs(this.rooms.values(), this.focus, this.max_frame);
  }

  private received(frame: ServerFrame): void {
    for (const watcher of this.frameWatchers) watcher(frame);
    switch (frame.t) {
      case "ready":
        this.options.events.team(frame.team ?? "");
        return this.ready(frame.user, frame.useq, frame.rooms, frame.unchanged ?? []);
      case "ev":
        this.updateMinSlot(frame.ev.slot);
        return this.rooms.get(frame.room)?.event(frame.ev);
      case "gap":
        return this.gap(frame.room, frame.to);
      case "live":
        return this.wentLive(frame.room, frame.head);
      case "uev":
        return this.userEvent(frame);
      case "state":
        if (frame.state === "chosen") this.requestCommitted();
        return this.outbox.progress(frame.cid, frame.state);
      case "ack": {
        this.updateMinSlot(frame.slot);
        this.requestCommitted();
        this.latency.acknowledged(frame.cid, frame.dup, this.options.clock.now());
        const room = this.rooms.get(frame.room);
        return this.outbox.acknowledged(frame.cid, frame.seq, room?.log.last ?? Infinity);
      }
      case "done":
        this.updateMinSlot(frame.slot);
        this.requestCommitted();
        return this.requests.done(frame.cid, frame.room);
      case "err":
        return this.failed(frame);
      case "lag":
        return this.lagged(frame.rooms);
      case "cluster":
        return this.clusterChanged(frame);
      case "ephemeral":
        return this.options.events.ephemeral(frame.message);
      case "typing":
        return this.options.events.typing(frame);
      case "presence":
        return this.options.events.presence(frame);
      case "changed":
        this.updateMinSlot(frame.slot);
        if (this.changesSlot > 0) this.outdateDirectRooms(frame);
        this.changesSlot = frame.slot;
        return this.options.events.changed(frame);
      case "view":
      case "hello":
      case "pong":
      case "bye":
        return;
    }
  }

  /** Erasing an account renames its direct rooms without an event. */
  private outdateDirectRooms({ people = [], reload = [] }: Extract<ServerFrame, { t: "changed" }>): void {
    const deactivated = new Set(people.filter(({ active }) => !active).map(({ id }) => id));
    const isAnyone = reload.includes("people");
    if (!isAnyone && deactivated.size === 0) return;
    const mayBeErased = (user: number) => isAnyone || deactivated.has(user);
    for (const room of this.rooms.values()) room.hasSkippedDetails ||= room.people.some(mayBeErased);
  }

  private userFrame(frame: UserFrame): void {
    if (frame.t === "ready" && frame.unchanged === undefined) this.earlyFrames &&= [];
    this.earlyFrames?.push(frame);
    for (const watcher of this.userWatchers) watcher(frame);
  }

  private ready(user: Me, user_seq: number, joined: readonly Joined[], unchanged: readonly RoomId[]): void {
    if (user.id !== this.options.user.id) {
      this.stopForOtherAccount("another user");
      return;
    }
    this.hasMissedUserEvents = !this.was_ready || user_seq !== this.user_seq;
    this.user_seq = Math.max(this.user_seq, user_seq);
    this.live.clear();
    this.lagging = undefined;
    const ids = new Set([...joined.map((room) => room.id), ...unchanged]);
    this.catch_up = this.was_ready ? new CatchUp(ids) : undefined;
    this.was_ready = true;
    for (const id of this.rooms.keys()) if (!ids.has(id)) this.removeRoom(id);
    for (const room of joined) this.addOrUpdate(room);
    this.options.events.rooms();
    this.reportCatchUp(this.catch_up?.result);
  }

  private addOrUpdate(joined: Joined): void {
    this.reads.update(joined);
    const known = this.rooms.get(joined.id);
    if (known === undefined) this.addRoom(joined);
    else known.update(joined);
  }

  private addRoom(joined: Joined): RoomSync {
    const { clock, random, history, events } = this.options;
    const room: RoomSync = new RoomSync(joined, {
      clock,
      random,
      page: async (position, limit) => {
        // The page could come from a restored cluster, whose events must not be mixed with those of the device.
        if (room.isStale) throw new RequestFailed("internal", "not connected yet", true);
        const page = await history.page(joined.id, position, limit, this.min_slot);
        this.min_slot = Math.max(this.min_slot, page.slot);
        return page;
      },
      added: (room, event, isHistory) => this.eventAdded(room, event, isHistory),
      changed: (room) => {
        this.outbox.advancedTo(room.id, room.log.last);
        events.room(room);
      },
      repaired: (room) => this.repaired(room),
    });
    this.rooms.set(joined.id, room);
    return room;
  }

  /** A page that crashed can leave a message both in the outbox and in the history on the device (C2). */
  private dropRestoredFromOutbox(): void {
    for (const { stored } of this.outbox.entries) {
      const room = this.rooms.get(stored.room);
      const end = room?.isStale ? room.log.pieces.at(-1) : undefined;
      if (end?.kind === "loaded" && end.events.some((event) => event.kind === "message" && event.cid === stored.cid))
        this.outbox.eventReceived(stored.cid);
    }
  }

  private eventAdded(room: RoomSync, event: RoomEvent, isHistory: boolean): void {
    this.updateMinSlot(event.slot);
    let own = false;
    if (event.kind === "message" && event.author.id === this.options.user.id) {
      own = this.outbox.has(event.cid);
      this.outbox.eventReceived(event.cid);
    }
    if (!isHistory) this.catch_up?.event(room.id, event, own);
    if (["renamed", "made_private", "managers"].includes(event.kind)) this.options.events.rooms();
    this.options.events.event(room, event, !isHistory && this.live.has(room.id) && event.seq === room.head);
  }

  private gap(id: RoomId, to: number): void {
    const room = this.rooms.get(id);
    if (room === undefined) return;
    // Without loaded events the gap is older history, not missed messages.
    if (room.log.last > 0 && !room.is_system)
      this.catch_up?.gap(id, Math.max(0, to - room.log.last));
    room.gap(to);
  }

  private wentLive(id: RoomId, head: number): void {
    const room = this.rooms.get(id);
    if (room === undefined) return;
    this.live.add(id);
    room.loadUpTo(head);
    this.reportCatchUp(this.catch_up?.live(id));
  }

  private reportCatchUp(missed: number | undefined): void {
    if (missed === undefined) return;
    this.catch_up = undefined;
    this.options.events.caughtUp(missed);
  }

  private userEvent(frame: Extract<ServerFrame, { t: "uev" }>): void {
    this.user_seq = Math.max(this.user_seq, frame.useq);
    if (frame.profile === true) this.options.events.profile();
    if (frame.thread !== undefined) return;
    if (frame.read !== undefined) {
      const { room, seq } = frame.read;
      return this.reads.markerMoved(room, seq, "unread" in frame.read && frame.read.unread === true);
    }
    if (frame.wishes !== undefined)
      this.rooms.get(frame.wishes.room)?.notificationsChanged(frame.wishes);
    if (frame.joined !== undefined) this.addOrUpdate(frame.joined);
    if (frame.left !== undefined) this.leftRoom(frame.left);
    if ((frame.wishes ?? frame.joined ?? frame.left) !== undefined) this.options.events.rooms();
  }

  /** The room's missing events and its `live` frame will not arrive, so nothing may wait for them. */
  private leftRoom(id: RoomId): void {
    this.removeRoom(id);
    this.live.delete(id);
    this.reportCatchUp(this.catch_up?.live(id));
    this.resumeIfRepaired();
  }

  private removeRoom(id: RoomId): void {
    this.rooms.get(id)?.cancelRepair();
    this.rooms.delete(id);
    this.reads.remove(id);
    this.outbox.advancedTo(id, Infinity);
  }

  private failed(frame: Extract<ServerFrame, { t: "err" }>): void {
    if (frame.code === "no_quorum") {
      this.lacks_quorum = true;
      this.options.events.cluster();
    }
    if (frame.ref === undefined) return;
    if (!frame.temporary) this.latency.forget(frame.ref);
    else this.options.reached(frame.ref, frame.code === "no_quorum" ? "no_quorum" : "postponed");
    // `unauthenticated` is permanent for the session only: the message is sent after signing in.
    if (frame.temporary || frame.code === "unauthenticated") {
      if (!this.requests.postponed(frame.ref, frame.retry_ms))
        this.outbox.postponed(frame.ref, frame.retry_ms);
    } else {
      const error = RequestFailed.of(frame);
      const { code, reason, message } = error;
      if (!this.requests.refused(frame.ref, error)) this.outbox.refused(frame.ref, { code, reason, message });
    }
  }

  private lagged(heads: Readonly<Record<string, number>>): void {
    const behind = Object.entries(heads).filter(([key, head]) => head > (this.rooms.get(Number(key))?.log.last ?? head));
    if (behind.length > LAG_REPAIRS_MAX) return this.connection.interrupt("lag");
    for (const [key, head] of Object.entries(heads)) {
      const room = this.rooms.get(Number(key));
      if (room === undefined) continue;
      this.live.delete(room.id);
      room.loadUpTo(head);
    }
    this.lagging = Object.keys(heads).map(Number);
    // The gateway cleared its queue, possibly with answers to requests in flight.
    this.outbox.connectionLost();
    this.requests.connectionLost();
    this.retryNow();
    this.resumeIfRepaired();
  }

  private repaired(room: RoomSync): void {
    this.options.events.room(room);
    this.resumeIfRepaired();
  }

  private resumeIfRepaired(): void {
    if (!this.lagging?.every((id) => this.rooms.get(id)?.isComplete ?? true)) return;
    this.lagging = undefined;
    const { seqs, isComplete } = this.lastSeqs();
    // Unlike a lazy start, `resume` replays the newest events of every room that it does not list.
    if (isComplete) this.transmit({ t: "resume", rooms: seqs });
    else this.connection.interrupt("lag");
  }

  private clusterChanged(cluster: Cluster): void {
    const quorum_restored = cluster.quorum && (this.cluster?.quorum === false || this.lacks_quorum);
    this.cluster = cluster;
    if (cluster.quorum) this.lacks_quorum = false;
    this.options.events.cluster();
    if (quorum_restored) this.retryNow();
    this.recordWaiting();
  }

  /** Records the outage for which the unanswered messages wait, if there is one. */
  private recordWaiting(): void {
    if (this.is_ready && this.cluster?.quorum !== false) return;
    for (const { stored, seq } of this.outbox.entries)
      if (seq === undefined) this.options.reached(stored.cid, this.is_ready ? "no_quorum" : "offline");
  }

  /** Called after each commit, which proves that there is a quorum. */
  private requestCommitted(): void {
    if (!this.lacks_quorum) return;
    this.lacks_quorum = false;
    this.options.events.cluster();
    this.retryNow();
  }

  private retryNow(): void {
    this.outbox.retryNow();
    this.requests.retryNow();
  }

  private connectionChanged(status: ConnectionStatus): void {
    if (status.kind === "ready") {
      this.setFocus(this.focus);
      this.retryNow();
    } else {
      this.live.clear();
      this.lagging = undefined;
      this.outbox.connectionLost();
      this.requests.connectionLost();
      for (const room of this.rooms.values()) room.cancelRepair();
    }
    this.options.events.connection(status);
  }

  /**
   * Drops all rooms, because the cluster was restored from a backup. If the backup ended at event
   * 40 of a room, its next message is a new event 41, and not the one that this client has loaded.
   */
  private reset(): void {
    for (const id of this.rooms.keys()) this.reads.remove(id);
    this.rooms.clear();
    this.min_slot = 0;
    this.user_seq = 0;
    this.changesSlot = 0;
    this.outbox.repeatAcknowledged();
    this.options.events.reset();
    this.options.events.rooms();
  }

  private stopForOtherAccount(reason: string): void {
    this.connection.stop(CLOSE_GOING_AWAY, reason);
    this.options.events.accountChanged();
  }

  private updateMinSlot(slot: number): void {
    this.min_slot = Math.max(this.min_slot, slot);
  }
}
