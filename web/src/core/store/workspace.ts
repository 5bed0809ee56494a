// The engine of the signed-in user as signals for the view.

import { batch, computed, type ReadonlySignal, signal, type Signal, untracked } from "@preact/signals";

import { browserClock } from "../clock/clock.ts";
import { Throttle } from "../clock/throttle.ts";
import type { Cluster, ErrorCode, Me, Person, SidebarSection, UserId, UserStatus } from "../../generated/api.ts";
import { cluster as clusterState, dropDeadConnections, history, me, people, unread } from "../http/api.ts";
import { browserRandomBytes, makeCid } from "../outbox/cid.ts";
import { indexedDbStorage } from "../outbox/indexeddb.ts";
import type { OutboxEntry } from "../outbox/outbox.ts";
import type { Tabs } from "../outbox/tabs.ts";
import { CLOSE_BAD_REQUEST, CLOSE_UNAUTHENTICATED } from "../socket/close-code.ts";
import type { ConnectionStatus } from "../socket/connection.ts";
import { webSocketTransport } from "../socket/websocket.ts";
import { type Attachment, Attachments } from "../uploads/attachments.ts";
import { upload } from "../uploads/upload.ts";
import * as uploads from "../http/uploads.ts";
import { isBulk } from "../sync/current-message.ts";
import type { DeviceHistory } from "../sync/device-history.ts";
import { Engine } from "../sync/engine.ts";
import { FIRST_ROOM } from "../sync/first-room.ts";
import { isCardUpdate, isUnknown, type MessageEvent, type RoomEvent, type RoomId, type Seq } from "../protocol/event.ts";
import type { RequestFrame } from "../sync/requests.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { forNotificationLevel, isUnread, type Unread } from "../sync/unread.ts";
import type { Activity } from "./activity.ts";
import { ConnectionReport } from "./connection-report.ts";
import { DeviceStorage } from "./device-storage.ts";
import { deleteHistory } from "./history-database.ts";
import { followHuddles } from "./huddles.ts";
import { UserCache } from "./user-cache.ts";
import { addKnownPeople, clearKnownPeople } from "./known-people.ts";
import { Loader, type LoaderOptions } from "./loader.ts";
import { ObservedRoom } from "./observed-room.ts";
import { cacheActivity, cachedActivity, cachedRooms, cachedUser, cacheRooms, cacheUser } from "./offline-cache.ts";
import { type Overview, overviewOf } from "./overview.ts";
import { showEphemeral } from "./private-notes.ts";
import { accountName } from "./stored-name.ts";
import type { Threads } from "./threads.ts";

/** `changes` follows a change after this time, once for all changes until then. */
const CHANGES_DELAY_MS = 16;

/** With up to this many rooms, an update of what depends on all of them is cheap enough for every change. */
const FEW_ROOMS_MAX = 200;

/** While an import or retention sends thousands of events, views hear of a room only this often. */
const BULK_DELAY_MS = 250;

/** After this time without an answer, the rooms of the last visit count as the list of rooms. */
export const ANSWER_MS_MAX = 3_000;

/** The readers of a room ask for a new author or name within this time: at most about a thousand per second. */
export const spreadMs = (members: number) => Math.min(members, 10_000);

export interface WorkspaceEvents {
  /** The session expired or was revoked, or another account replaced it. */
  ended(): void;
  /** An event happened while the page was connected. Not called for imported and expired messages. */
  newEvent(room: RoomSync, event: RoomEvent): void;
  /** After each connect. `name`: empty for none. */
  team(name: string): void;
}

interface RestoredRequest {
  frame: RequestFrame;
  refusal: ErrorCode | undefined;
}

/** Whom a message shows as its author. */
export interface ShownAuthor extends Person {
  /** Instead of a picture. */
  emoji?: string | undefined;
}

export class Workspace {
  /** The user when the page was opened. */
  readonly user: Me;
  /** The user with the current name, colour and role. */
  readonly me: Signal<Me>;
  /** Views get their rooms from `rooms`, because those of the engine notify no reader. */
  readonly engine: Omit<Engine, "rooms">;
  readonly storage: DeviceStorage;
  readonly status = signal<ConnectionStatus>({ kind: "connecting" });
  readonly retries: LoaderOptions = { clock: browserClock, random: Math.random, status: this.status };
  readonly userCache: UserCache = new UserCache({
    ...this.retries,
    fetch: (query) => people(this.engine.seen_slot, query),
    // Every account is a member of the cluster room.
    size: () => (this.me.peek().role === "guest" ? undefined : this.rooms.peek().findLast((room) => room.is_system)?.members),
  });
  /** Follows the changes on the server. Empty until it is loaded, and only a part of a large team. */
  readonly people = this.userCache.people;
  /** A component that reads a property of one of these rooms is rendered again when it changes. */
  readonly rooms = signal<readonly RoomSync[]>([]);
  /** The open room, if the user reads it without being a member. */
  readonly preview = signal<RoomSync | undefined>(undefined);
  /** The user's files that are being uploaded, and what `attachments` shows of them. */
  readonly files: Attachments;
  readonly attachments = signal<readonly Attachment[]>([]);
  readonly outbox = signal<readonly OutboxEntry[]>([]);
  /** Edits, deletions, reactions and other requests without an answer. */
  readonly pending_requests = signal<readonly RequestFrame[]>([]);
  /** Whether closing the page would lose one of them. */
  readonly has_unstored_requests = signal(false);
  /** Requests of an earlier page that were answered; removed by the view, which reports refusals. */
  readonly restored_requests = signal<readonly RestoredRequest[]>([]);
  readonly cluster = signal<Cluster | undefined>(undefined);
  /** False until the list of rooms is known, or until it is clear that the cached list is all there is. */
  readonly is_loaded = signal(false);
  readonly report: ConnectionReport;
  /** Increased after any room changed. */
  readonly changes = signal(0);
  /** The user's own sidebar sections. */
  readonly sections = signal<readonly SidebarSection[]>([]);
  /** The people whose direct messages the user has blocked; loaded after the first screen. */
  readonly blocked = signal<ReadonlySet<UserId>>(new Set());
  readonly overview: ReadonlySignal<Overview>;
  /** Unread and followed threads; loaded after the first screen. */
  readonly threads = signal<Threads | undefined>(undefined);
  /** Typing notifications and presence; loaded after the first connection. */
  readonly activity = signal<Activity | undefined>(undefined);
  /** The user's new messages with an `@`; removed by the view, which checks whom they have reached. */
  readonly unchecked = signal<readonly (readonly [RoomId, MessageEvent])[]>([]);

  /** The cids of this page's unsent messages. After a reconnect, their events are part of a replay. */
  private readonly unsent = new Set<string>();
  private readonly observed = new WeakMap<RoomSync, ObservedRoom>();
  private readonly unread_counts = new WeakMap<RoomSync, { revision: number; unread: Unread }>();
  private readonly latest: Map<RoomId, number>;
  /** The rooms whose changes wait for `BULK_DELAY_MS`. */
  private readonly delayed = new Set<RoomSync>();
  private readonly lacks_quorum = signal(false);
  private readonly profileLoader = new Loader(this.retries, async () => this.showProfile(await me()));
  /** The rooms and their sizes when the list of rooms last changed. */
  private memberships = "";
  private was_ready = false;
  private readonly roomsById = computed(() => new Map(this.rooms.value.map((room) => [room.id, room])));
  private readonly roomsUpdate: Throttle;
  private readonly changesUpdate = this.throttle(() => {
    this.changes.value = this.changes.peek() + 1;
  });
  /** Ends all listeners when the workspace stops. */
  private readonly lifetime = new AbortController();
  readonly stopped = this.lifetime.signal;

  constructor(user: Me, cluster: Cluster | undefined, tabs: Tabs, events: WorkspaceEvents) {
    this.user = user;
    clearKnownPeople();
    addKnownPeople([user]);
    this.me = signal(user);
    this.cluster.value = cluster;
    this.storage = new DeviceStorage(accountName(user.id));
    this.latest = cachedActivity(user);
    this.sections.value = this.storage.sections;
    this.overview = overviewOf(this);
    this.roomsUpdate = this.throttle(() => this.roomsChanged([...engine.rooms.values()]));
    const { status, lacks_quorum, outbox } = this;
    this.report = new ConnectionReport({
      clock: browserClock,
      status,
      cluster: this.cluster,
      lacks_quorum,
      outbox,
    });
    this.files = new Attachments({
      storage: indexedDbStorage(accountName(user.id), "chatterbox-files"),
      tabs,
      makeCid: () => makeCid(Date.now(), browserRandomBytes),
      upload: ({ file, content, id }, begun, progress, signal) =>
        upload({
          requests: uploads,
          clock: browserClock,
          random: Math.random,
          file,
          content,
          id,
          begun,
          progress,
          signal,
        }),
      end: uploads.end,
      changed: () => {
        this.attachments.value = this.files.all.map((attachment) => ({ ...attachment }));
        this.engine.outbox.pump();
      },
    });
    const engine: Engine = new Engine({
      user,
      clock: browserClock,
      random: Math.random,
      randomBytes: browserRandomBytes,
      // Beside the page. `https` becomes `wss`.
      open: webSocketTransport(new URL("ws?cluster=changes&markers=wait", location.href).href.replace(/^http/, "ws")),
      wentSilent: dropDeadConnections,
      history,
      loadCounts: unread,
      storage: indexedDbStorage(accountName(user.id)),
      request_storage: indexedDbStorage(`${accountName(user.id)}.requests`),
      tabs,
      files: this.files,
      reached: (cid, step) => this.storage.steps.record(cid, step, browserClock.now()),
      events: {
        connection: (status) => this.connectionChanged(status, events),
        rooms: () => {
          this.roomsUpdate.request();
          // After a restore from a backup, no view may keep a room of the old history.
          if (engine.rooms.size === 0) this.roomsUpdate.flush();
        },
        room: (room) => this.delayed.has(room) || this.roomChanged(room),
        outbox: () => {
          this.outbox.value = [...this.engine.outbox.entries].map((entry) => ({ ...entry }));
          for (const { stored } of this.engine.outbox.entries) this.unsent.add(stored.cid);
        },
        requests: () => {
          this.pending_requests.value = this.engine.requests.pending;
          this.has_unstored_requests.value = this.engine.requests.has_unstored;
        },
        restored: (frame, error) => {
          const { value: others } = this.restored_requests;
          this.restored_requests.value = [...others, { frame, refusal: error?.code }];
        },
        cluster: () => {
          this.cluster.value = this.engine.cluster ?? this.cluster.value;
          this.lacks_quorum.value = this.engine.lacks_quorum;
        },
        event: (room, event, live) => {
          if (isCardUpdate(event) || isUnknown(event)) return;
          if (!room.is_system) addKnownPeople([event.author]);
          this.noteActivity(room.id, event.ts);
          if (isBulk(event)) return live && this.delayChanges(room);
          if (event.kind === "message" && event.author.id === user.id) {
            const isNew = this.unsent.delete(event.cid) || live;
            if (isNew && /[@＠]/.test(event.body)) this.unchecked.value = [...this.unchecked.peek(), [room.id, event]];
          }
          if (!live) return;
          if (!room.is_system) this.expectPeople([event.author.id]);
          if (event.kind === "message" && room.id === engine.focus)
            this.userCache.spread(event.author.id, event.mentions ?? [], spreadMs(room.members));
          this.activity.peek()?.typing.messageReceived(room.id, event.author.id);
          events.newEvent(this.observe(room).room, event);
        },
        caughtUp: (missed) => this.report.caughtUp(missed),
        accountChanged: () => events.ended(),
        reset: () => void deleteHistory(),
        team: (name) => events.team(name),
        profile: () => void this.loadProfile(),
        ephemeral: showEphemeral,
        typing: (frame) => this.activity.peek()?.typing.received(frame),
        changed: (frame) => {
          this.userCache.changed(frame);
          // The name of an erased account must also leave the names of its direct rooms.
          if (frame.people?.some(({ erased }) => erased)) this.cacheRooms();
        },
        presence: (frame) => this.activity.peek()?.presence.received(frame),
      },
    });
    this.engine = engine;
    followHuddles(engine, this.stopped);
    engine.watchUser((frame) => {
      if (frame.t !== "ready" || frame.user.id !== user.id) return;
      if (engine.hasMissedUserEvents) this.showProfile(frame.user);
      for (const { id, last_ms } of frame.rooms) if (last_ms) this.noteActivity(id, last_ms);
    });
    import("./threads.ts").then(
      (file) => {
        this.threads.value = new file.Threads(this, engine, this.stopped);
      },
      () => {
        // The gateway has a newer version of the page: this one counts no replies.
      },
    );
  }

  start(): void {
    this.engine.start();
    // If the device cannot store files, there are none.
    void this.files.takeOverClosedTabs().catch(() => {});
  }

  /** Sends and stores what would be lost if the tab closed now. */
  flush(): void {
    this.engine.reads.flush();
    if (this.mayCache) cacheActivity(this.user, this.latest);
    this.threads.peek()?.markers.flush();
  }

  /** Shows the rooms and messages of the last visit until a gateway answers. Call it before `start`. */
  showLastVisit(history: DeviceHistory | undefined): void {
    this.userCache.restore([...(history?.rooms.values() ?? [])].flatMap(({ people }) => people));
    this.engine.showCachedRooms(cachedRooms(this.user), history);
    // A room that the cached list lacks may be a new one, so the view first waits for the gateway's list.
    const stopWaiting = () => {
      this.is_loaded.value = true;
    };
    if (history === undefined) return stopWaiting();
    this.stopped.addEventListener("abort", browserClock.after(ANSWER_MS_MAX, stopWaiting));
    this.status.subscribe(({ kind }) => kind === "waiting" && stopWaiting());
  }

  stop(): void {
    this.lifetime.abort();
    this.roomsUpdate.cancel();
    this.changesUpdate.cancel();
    this.report.stop();
    this.userCache.stop();
    this.profileLoader.stop();
    this.engine.stop();
    this.files.close();
  }

  /** For an update that goes through all rooms: the more rooms the user has, the less often it runs. */
  throttle(update: () => void): Throttle {
    return new Throttle(browserClock, () => Math.max(0, this.rooms.peek().length - FEW_ROOMS_MAX) / 20, update);
  }

  loadProfile(): Promise<void> {
    return this.profileLoader.load();
  }

  /** Loads a small team again. A large one relies on `changed` frames and on searches. */
  async loadPeople(): Promise<void> {
    if (!this.userCache.isPartial.peek()) await this.userCache.load();
  }

  /** A room that the user is in or is previewing. */
  readableRoom(id: RoomId | undefined): RoomSync | undefined {
    return this.room(id) ?? (this.preview.value?.id === id ? this.preview.value : undefined);
  }

  /** Undefined if the user is not in the room. */
  room(id: RoomId | undefined): RoomSync | undefined {
    return id === undefined ? undefined : this.roomsById.value.get(id);
  }

  /** The name of a direct room consists of the current names of its other members, which it `loads` if necessary. */
  nameOf(room: RoomSync, loads = true): string {
    if (room.kind !== "direct") return room.name;
    const others = room.people.filter((id) => id !== this.user.id);
    if (others.length === 0) return this.me.value.name;
    const { userCache } = this;
    const names = others.map((id) => (loads ? userCache.get(id) : userCache.byId.value.get(id))?.name);
    if (names.every((name) => name !== undefined)) return names.join(", ");
    // Until they are loaded: the names that they had when the room was created.
    return room.name.split(", ").filter((name) => name !== this.user.name).join(", ");
  }

  /** The other member of a direct room for two, or the user in the user's own notes. */
  partnerIn(room: RoomSync): UserId | undefined {
    const others = room.people.filter((id) => id !== this.user.id);
    return room.kind === "direct" && others.length <= 1 ? (others[0] ?? this.user.id) : undefined;
  }

  isNotes(room: RoomSync): boolean {
    return this.partnerIn(room) === this.user.id;
  }

  /** The name as used in a sentence, such as `#general`. */
  titleOf(room: RoomSync): string {
    return room.kind === "direct" ? this.nameOf(room) : `#${room.name}`;
  }

  /** With the current name: events keep the one that the author had. Loads no one, so a join costs no request. */
  named(author: Person): Person {
    const current = author.id === this.user.id ? this.me.value : this.userCache.byId.value.get(author.id);
    return current === undefined ? author : { id: author.id, name: current.name };
  }

  /** Loads no one, like `named`. In a large team, `RoomGuests` loads the guests of the open room. */
  isGuest(user: UserId): boolean {
    return this.userCache.byId.value.get(user)?.role === "guest";
  }

  /** Programs name themselves. */
  authorOf({ author, shown_name, shown_emoji }: MessageEvent): ShownAuthor {
    if (shown_name === undefined) return this.named(author);
    return { id: author.id, name: shown_name, emoji: shown_emoji };
  }

  colourOf(user: number): number {
    return this.userCache.get(user)?.colour ?? 0;
  }

  pictureOf(user: number): string | undefined {
    return (user === this.user.id ? this.me.value : this.userCache.get(user))?.picture;
  }

  statusOf(user: number): UserStatus | undefined {
    if (user === this.user.id) return this.me.value.status;
    return this.userCache.get(user)?.status;
  }

  /** Can remove messages of others. */
  get may_moderate(): boolean {
    const { role } = this.me.value;
    return role === "owner" || role === "admin" || role === "moderator";
  }

  /** Can manage accounts and, with fault injection, break replicas. */
  get may_administer(): boolean {
    const { role } = this.me.value;
    return role === "owner" || role === "admin";
  }

  /**
   * Deletes the account's data on this device: after signing out, and after signing up, when old
   * data with the same account id comes from another cluster.
   */
  async clearStorage(): Promise<void> {
    this.storage.clear();
    await Promise.all([this.engine.discard(), this.files.discard()]);
  }

  /** Waits for a request and until its room is in the list, which may happen after the answer. */
  async untilJoined(request: Promise<RoomId>): Promise<RoomId> {
    const id = await request;
    await new Promise<void>((resolve) => {
      const unsubscribe = this.rooms.subscribe((rooms) => {
        if (!rooms.some((room) => room.id === id)) return;
        resolve();
        // The first call happens inside `subscribe`, before `unsubscribe` exists.
        queueMicrotask(() => unsubscribe());
      });
    });
    return id;
  }

  /** The unread count, subject to the notification settings. */
  unread(room: RoomSync): Unread {
    const revision = this.observe(room).revision.value;
    const known = this.unread_counts.get(room);
    if (known?.revision === revision) return known.unread;
    if (room.isStale) return { count: 0, more: false, mentions: 0 };
    // A direct room already counts all messages as mentions, except those of blocked people.
    const level = room.kind === "direct" && room.level === "all" ? "mentions" : room.level;
    const unread = forNotificationLevel(this.engine.reads.unread(room), level);
    this.unread_counts.set(room, { revision, unread });
    return unread;
  }

  /** When something last happened in a room, if that is known. */
  latestIn(room: RoomSync): number | undefined {
    return this.latest.get(room.id);
  }

  isUnread(room: RoomSync): boolean {
    return isUnread(this.unread(room));
  }

  /** The last event that the user has read on any device. */
  readSeq(room: RoomSync): Seq {
    void this.observe(room).revision.value;
    return room.isPreview || room.isStale ? room.head : this.engine.reads.of(room.id);
  }

  markRead(room: RoomSync): void {
    if (!room.is_system) this.engine.reads.markRead(room.id, room.log.last);
  }

  private connectionChanged(status: ConnectionStatus, events: WorkspaceEvents): void {
    const was_ready = this.was_ready;
    batch(() => {
      this.status.value = status;
      this.report.statusChanged(status);
      if (status.kind === "ready") {
        this.roomsUpdate.flush();
        this.was_ready = true;
        this.is_loaded.value = true;
        // The list of rooms arrives before the connection counts as ready.
        if (!was_ready) this.cacheRooms();
        if (!was_ready) void this.loadActivity();
        this.activity.peek()?.connected();
      } else {
        this.activity.peek()?.presence.disconnected();
      }
    });
    if (status.kind === "waiting" && status.isBehind) void this.loadCluster();
    if (status.kind !== "stopped") return;
    if (status.code === CLOSE_UNAUTHENTICATED) events.ended();
    // The gateway rejects events that it does not have. Without the history, a reload can connect.
    if (status.code === CLOSE_BAD_REQUEST && !was_ready) void deleteHistory();
  }

  /** After 30 s without a quorum, the gateway accepts no socket that could report the cluster's state. */
  private async loadCluster(): Promise<void> {
    const latest = await clusterState().catch(() => undefined);
    if (latest !== undefined && this.status.peek().kind !== "ready") this.cluster.value = latest;
  }

  private async loadActivity(): Promise<void> {
    const until = this.stopped;
    const file = await import("./activity.ts").catch(() => {
      // The gateway has a newer version of the page: this one shows no presence.
    });
    if (file === undefined || until.aborted) return;
    const activity = new file.Activity((frame) => this.engine.sendIfConnected(frame), until);
    activity.connected();
    this.activity.value = activity;
  }

  private roomsChanged(rooms: RoomSync[]): void {
    this.rooms.value = rooms.sort(inOrder).map((room) => this.observe(room).room);
    this.changesUpdate.request(CHANGES_DELAY_MS);
    this.cacheRooms();
    // A guest sees only the people of these rooms.
    const memberships = rooms.map(({ id, members }) => `${id}/${members}`).join();
    if (this.me.peek().role === "guest" && this.was_ready && memberships !== this.memberships) this.userCache.outdate();
    this.memberships = memberships;
    if (this.was_ready) this.expectPeople(rooms.flatMap((room) => room.people));
  }

  /** Members learn of new users from `changed` frames. */
  private expectPeople(users: readonly UserId[]): void {
    if (this.me.peek().role === "guest") this.userCache.expect(users);
  }

  private showProfile(current: Me): void {
    if (this.was_ready && current.role !== this.me.peek().role) this.userCache.outdate();
    this.me.value = current;
    if (this.mayCache) cacheUser(current);
  }

  private noteActivity(room: RoomId, ms: number): void {
    this.latest.set(room, Math.max(ms, this.latest.get(room) ?? 0));
  }

  /** Stores the rooms and sections for the next start, without the rooms that the user has lost. */
  cacheRooms(): void {
    if (!this.was_ready || !this.mayCache) return;
    untracked(() => {
      const isJoined = (id: RoomId) => this.room(id) !== undefined;
      const { storage } = this;
      if (!isJoined(storage.lastRoom ?? FIRST_ROOM)) storage.lastRoom = FIRST_ROOM;
      storage.sections = this.sections.value.map(({ name, rooms }) => ({ name, rooms: rooms.filter(isJoined) }));
      const lost = [...this.latest.keys()].filter((id) => !isJoined(id));
      for (const id of lost) this.latest.delete(id);
      if (lost.length > 0) cacheActivity(this.user, this.latest);
      cacheRooms(this.user, this.rooms.value, this.latest, (room) => this.nameOf(room, false));
    });
  }

  /** False once the session has ended, even if only another tab has noticed that so far. */
  private get mayCache(): boolean {
    return cachedUser()?.id === this.user.id;
  }

  private delayChanges(room: RoomSync): void {
    if (this.delayed.has(room)) return;
    this.delayed.add(room);
    browserClock.after(BULK_DELAY_MS, () => {
      this.delayed.delete(room);
      this.roomChanged(room);
    });
  }

  private roomChanged(room: RoomSync): void {
    this.observe(room).changed();
    this.changesUpdate.request(CHANGES_DELAY_MS);
  }

  /** `room` is a room of the engine, or the proxy that views have of it. */
  private observe(room: RoomSync): ObservedRoom {
    let observed = this.observed.get(room);
    if (observed === undefined) {
      observed = new ObservedRoom(room);
      this.observed.set(room, observed).set(observed.room, observed);
    }
    return observed;
  }
}

/** `localeCompare` takes ten times as long, which is noticeable with thousands of rooms. */
const names = new Intl.Collator();

/** Favourites, other rooms, direct rooms, the cluster room; each group by name. */
function inOrder(a: RoomSync, b: RoomSync): number {
  const rank = (room: RoomSync) =>
    room.favourite ? 0 : room.is_system ? 3 : room.kind === "direct" ? 2 : 1;
  return rank(a) - rank(b) || names.compare(a.name, b.name);
}
