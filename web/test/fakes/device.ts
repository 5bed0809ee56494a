// A simulated browser: its storage survives reloads. Connected to a fake gateway and cluster.

import type { Me, PersonEntry } from "../../src/generated/api.ts";
import { StepLog } from "../../src/core/outbox/steps.ts";
import type { ItemStorage, StoredItem, StoredMessage } from "../../src/core/outbox/storage.ts";
import type { Tabs } from "../../src/core/outbox/tabs.ts";
import { Engine, type EngineEvents } from "../../src/core/sync/engine.ts";
import { loadHistory } from "../../src/core/sync/device-history.ts";
import { HistoryWriter } from "../../src/core/sync/history-writer.ts";
import type { RoomId } from "../../src/core/protocol/event.ts";
import type { RequestFrame, StoredRequest } from "../../src/core/sync/requests.ts";
import { type FakeClock, seededRandom } from "./clock.ts";
import { FakeCluster } from "./cluster.ts";
import { FakeHistory } from "./history.ts";
import { FakeGateway } from "./gateway.ts";
import { fakeLocalStorage } from "./local-storage.ts";

export class FakeStorage<Item extends StoredItem> implements ItemStorage<Item> {
  rows: Item[] = [];
  is_full = false;

  async add(message: Item): Promise<void> {
    await Promise.resolve();
    if (this.is_full) throw new Error("quota exceeded");
    this.rows.push(message);
  }

  async replace(message: Item): Promise<void> {
    await Promise.resolve();
    this.rows = this.rows.map((row) => (row.cid === message.cid ? message : row));
  }

  async remove(cid: string): Promise<void> {
    await Promise.resolve();
    this.rows = this.rows.filter((row) => row.cid !== cid);
  }

  async load(): Promise<Item[]> {
    await Promise.resolve();
    return [...this.rows];
  }

  async removeAll(): Promise<void> {
    this.rows = [];
  }
}

/** The open tabs of a browser, each with what waits until it is closed. */
type OpenTabs = Map<string, Set<() => Promise<void>>>;

class FakeTabs implements Tabs {
  constructor(
    readonly own: string,
    private readonly open: OpenTabs,
  ) {
    open.set(own, new Set());
  }

  whenClosed(owner: string, takeOver: () => Promise<void>): () => void {
    const waiting = this.open.get(owner);
    if (waiting === undefined) void takeOver();
    waiting?.add(takeOver);
    return () => waiting?.delete(takeOver);
  }

  close(): void {
    const waiting = this.open.get(this.own) ?? [];
    this.open.delete(this.own);
    for (const takeOver of waiting) void takeOver();
  }
}

export const ME: Me = { id: 7, name: "Ada", role: "member", colour: 0, has_password: true };
export const OTHER: Me = { id: 8, name: "Bob", role: "member", colour: 0, has_password: true };

export class Device {
  readonly cluster: FakeCluster;
  readonly storage: FakeStorage<StoredMessage>;
  readonly request_storage = new FakeStorage<StoredRequest>();
  /** The requests of earlier pages that were answered, with the error. */
  readonly restored: [RequestFrame["t"], string | undefined][] = [];
  /** Replace it with that of another device to simulate two tabs. */
  history = new FakeHistory();
  /** The user cache. */
  readonly people = new Map<number, PersonEntry>();
  readonly gateway: FakeGateway;
  readonly caught_up: number[] = [];
  /** The events that were reported as new. */
  readonly liveSeqs: number[] = [];
  account_changes = 0;
  /** Makes HTTP requests fail. */
  http_down = false;
  historyRequests = 0;
  readonly steps = new StepLog(fakeLocalStorage(), "steps.");
  /** The files of all messages have arrived. */
  hasUploaded = true;
  engine: Engine;
  private readonly writers = new WeakMap<Engine, HistoryWriter>();
  private focus: RoomId | undefined;
  private tab = 0;
  private readonly openTabs: OpenTabs;
  private tabs: FakeTabs | undefined;
  private written = 0;
  private readonly random: () => number;

  /** With `beside`, this is a second tab of that browser. */
  constructor(
    readonly clock: FakeClock,
    seed = 1,
    rooms: RoomId[] = [1],
    beside?: Device,
  ) {
    this.cluster = beside?.cluster ?? new FakeCluster();
    this.storage = beside?.storage ?? new FakeStorage();
    this.openTabs = beside?.openTabs ?? new Map();
    if (beside) this.tab = 1_000;
    this.random = seededRandom(seed);
    for (const room of rooms) this.cluster.addRoom(room);
    this.gateway = new FakeGateway({ clock, cluster: this.cluster, user: ME });
    this.engine = this.newEngine();
  }

  /** Starts with this room open, also after a reload. The gateway replays no other room that is not loaded. */
  startIn(room: RoomId): void {
    this.focus = room;
    this.engine.setFocus(room);
    this.engine.start();
  }

  /** Drops everything that was only in memory. */
  reload(): void {
    this.engine.stop();
    this.engine = this.newEngine();
    this.engine.setFocus(this.focus);
    this.engine.start();
  }

  /** Saves the history on the device, as the page does after each change. */
  save(opened: readonly RoomId[] = [...this.cluster.rooms.keys()]): Promise<void> {
    const { engine } = this;
    const writer =
      this.writers.get(engine) ??
      new HistoryWriter({
        storage: this.history.storage,
        user: ME.id,
        connectedTo: () => (engine.status.kind === "ready" ? engine.identity : undefined),
        mayAddRooms: () => true,
        room: (id) => engine.rooms.get(id),
        personOf: (id) => this.people.get(id),
      });
    this.writers.set(engine, writer);
    for (const room of opened) writer.roomOpened(room);
    return writer.save();
  }

  /** A reload that starts with the rooms of this page and the history on the device. */
  async revisit(): Promise<void> {
    const rooms = [...this.engine.rooms.values()].map(({ id, name, kind }) => ({ id, name, kind, members: 2, head: 0 }));
    this.engine.stop();
    const history = await loadHistory(this.history.storage, ME.id);
    this.engine = this.newEngine();
    this.engine.showCachedRooms(rooms, history);
    this.engine.start();
  }

  /** The page stays open, and so does its tab. */
  signInAgain(): void {
    this.tab -= 1;
    this.reload();
  }

  otherWrites(room: RoomId, count = 1): void {
    for (let n = 0; n < count; n += 1)
      this.cluster.apply(OTHER, `other-${this.written++}`, room, "from the other");
  }

  shown(room: RoomId): (string | null)[] {
    const log = this.engine.rooms.get(room)?.log;
    return (log?.pieces ?? []).flatMap((piece) =>
      piece.kind === "gap"
        ? [null]
        : piece.events.map((event) => ("body" in event ? event.body : event.kind)),
    );
  }

  private newEngine(): Engine {
    this.tab += 1;
    this.tabs?.close();
    this.tabs = new FakeTabs(`tab-${this.tab}`, this.openTabs);
    const nothing = () => {};
    const events: EngineEvents = {
      connection: nothing,
      rooms: nothing,
      room: nothing,
      outbox: nothing,
      requests: nothing,
      restored: (frame, error) => this.restored.push([frame.t, error?.code]),
      cluster: nothing,
      event: (_, { seq }, live) => live && this.liveSeqs.push(seq),
      caughtUp: (missed) => this.caught_up.push(missed),
      team: () => {},
      accountChanged: () => {
        this.account_changes += 1;
      },
      reset: () => this.history.clear(),
      profile: nothing,
      ephemeral: nothing,
      typing: nothing,
      presence: nothing,
      changed: nothing,
    };
    return new Engine({
      files: {
        idsOf: (files) => (this.hasUploaded || files.length === 0 ? files.map(({ cid }) => cid) : undefined),
        repeat() {},
        forget() {},
      },
      reached: (cid, step) => this.steps.record(cid, step, this.clock.now()),
      user: ME,
      clock: this.clock,
      random: this.random,
      randomBytes: (length) => Uint8Array.from({ length }, () => Math.floor(this.random() * 256)),
      open: this.gateway.open,
      loadCounts: async () => this.cluster.joined(),
      history: this.cluster.history(() => {
        this.historyRequests += 1;
        return this.http_down;
      }),
      storage: this.storage,
      request_storage: this.request_storage,
      tabs: this.tabs,
      events,
    });
  }
}
