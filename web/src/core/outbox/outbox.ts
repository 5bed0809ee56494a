// The messages of this tab that have not yet appeared in their room: a queue per room with one
// message in flight. A message keeps its `cid` and is repeated until it is answered.
//
// The queue also has the earlier messages of other open tabs, so that none is overtaken. It repeats their texts
// itself, because the other tab may be suspended, and waits for those with files.
//
// In: messages of the user; answers and events by `cid`; the state of the connection.
// Out: `send` frames. Ensures claims C2 and C7 of docs/consensus.md, C2 together with the
// deduplication in the state machine. Tests: test/core/sync/engine.test.ts, test/core/outbox/order.test.ts

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import type { ClientFrame, FileId } from "../../generated/api.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { Cid, RoomId, Seq } from "../protocol/event.ts";
import { ANSWER_MS_MAX } from "../protocol/limits.ts";
import type { Step } from "./steps.ts";
import type { Failure, OutboxStorage, SentFile, StoredMessage } from "./storage.ts";
import { TabItems } from "./tab-items.ts";
import type { Tabs } from "./tabs.ts";

/** How often a tab looks whether another tab has taken back a message that it waits for. */
const OTHER_TAB_POLL_MS = 1_000;

/** There is no "applied": a message leaves the outbox when it appears in its room. */
export type Progress = "queued" | "proposed" | "chosen" | "failed";

export interface OutboxEntry {
  stored: StoredMessage;
  progress: Progress;
  /** From the ack; set until the message arrives as an event of the room. */
  seq?: Seq;
  /** False if the device refused to store it: closing the page would lose the message. */
  is_stored: boolean;
  /** It waits for the upload of an earlier message. */
  isHeld?: boolean;
}

interface Entry extends OutboxEntry {
  in_flight: boolean;
  /** Consecutive failed attempts. */
  attempt: number;
  not_before_ms: number;
}

export interface OutboxOptions {
  clock: Clock;
  random: Random;
  storage: OutboxStorage;
  tabs: Tabs;
  makeCid(): Cid;
  /** False without a connection, or with the maximum of requests in flight. */
  mayTransmit(): boolean;
  transmit(frame: ClientFrame): void;
  changed(): void;
  /** A message has reached a step of its way. */
  reached(cid: Cid, step: Step): void;
  /** The files of messages. */
  files: MessageFiles;
}

/** The part of `Attachments` that is used. */
export interface MessageFiles {
  idsOf(files: readonly SentFile[]): readonly FileId[] | Failure | undefined;
  repeat(files: readonly SentFile[]): void;
  forget(files: readonly SentFile[]): void;
}

export class Outbox {
  private readonly options: OutboxOptions;
  private list: Entry[] = [];
  private cancelPump: Cancel | undefined;
  private cancelPoll: Cancel | undefined;
  private readonly items: TabItems<StoredMessage>;

  constructor(options: OutboxOptions) {
    this.options = options;
    const { storage, tabs } = options;
    this.items = new TabItems({ storage, tabs, adopt: (items, all) => this.adopt(items, all) });
  }

  get entries(): readonly OutboxEntry[] {
    return this.list;
  }

  get in_flight(): number {
    return this.list.filter((entry) => entry.in_flight).length;
  }

  /** The number of messages without an ack, except failed ones. */
  get unsent(): number {
    return this.list.filter((entry) => entry.progress !== "failed" && entry.seq === undefined)
      .length;
  }

  has(cid: Cid): boolean {
    return this.list.some((entry) => entry.stored.cid === cid);
  }

  /**
   * Resolves once the message is stored, and only then shows and sends it. If the device cannot
   * store it, it is sent from memory, and the result is false.
   */
  async enqueue(
    room: RoomId,
    body: string,
    reply_to?: Seq,
    files: readonly SentFile[] = [],
    alsoInRoom = false,
  ): Promise<boolean> {
    const { clock, makeCid, storage, tabs } = this.options;
    const stored: StoredMessage = {
      cid: makeCid(),
      room,
      body,
      ...(reply_to !== undefined && { reply_to }),
      ...(alsoInRoom && { alsoInRoom }),
      ...(files.length > 0 && { files }),
      written_ms: clock.now(),
      owner: tabs.own,
    };
    this.options.reached(stored.cid, "written");
    let is_stored = true;
    await this.items.run(async () => {
      await storage.add(stored).catch(() => {
        is_stored = false;
      });
      const all = is_stored ? await storage.load().catch(() => undefined) : undefined;
      this.list.push({ ...entryOf(stored), is_stored });
      this.adopt([], all);
    });
    return is_stored;
  }

  takeOverClosedTabs(): Promise<void> {
    return this.items.takeOverClosedTabs();
  }

  close(): void {
    this.cancelPump?.();
    this.cancelPoll?.();
    this.items.close();
  }

  /** Deletes all messages, on sign-out. */
  discard(): Promise<void> {
    this.list = [];
    return this.items.removeAll();
  }

  progress(cid: Cid, progress: "proposed" | "chosen"): void {
    this.options.reached(cid, progress);
    const entry = this.find(cid);
    if (entry === undefined || entry.progress === "failed" || entry.progress === "chosen") return;
    entry.progress = progress;
    this.options.changed();
  }

  /**
   * The message is committed. It is shown as sent only once its event arrives: until then, messages
   * of others may appear before it and move it (C6). `last`: the last event known of the room.
   */
  acknowledged(cid: Cid, seq: Seq, last: Seq): void {
    const entry = this.find(cid);
    if (entry === undefined) return;
    this.options.reached(cid, "applied");
    if (seq <= last) {
      this.finish(entry);
      return;
    }
    entry.seq = seq;
    entry.progress = "chosen";
    entry.in_flight = false;
    this.items.remove(cid);
    this.options.changed();
    this.pump();
  }

  /** The message arrived as an event of its room, with or without an ack. */
  eventReceived(cid: Cid): void {
    const entry = this.find(cid);
    if (entry !== undefined) this.finish(entry);
  }

  /** Drops acknowledged messages up to `last`: their events are loaded, or part of a gap. */
  advancedTo(room: RoomId, last: Seq): void {
    for (const entry of this.list.filter((one) => one.stored.room === room)) {
      if (entry.seq !== undefined && entry.seq <= last) this.finish(entry);
    }
  }

  /** After a temporary error the message stays ahead of later messages of its room. */
  postponed(cid: Cid, retry_ms?: number): void {
    const entry = this.find(cid);
    if (entry === undefined || entry.seq !== undefined || !entry.in_flight) return;
    const { clock, random } = this.options;
    entry.in_flight = false;
    if (entry.progress === "proposed") entry.progress = "queued";
    entry.not_before_ms = clock.now() + backoffMs(entry.attempt, random, retry_ms);
    entry.attempt += 1;
    this.options.changed();
    this.pump();
  }

  /** After a permanent error the user decides; later messages of the room are still sent. */
  refused(cid: Cid, failure: Failure): void {
    const entry = this.find(cid);
    if (entry === undefined || entry.seq !== undefined) return;
    entry.in_flight = false;
    entry.progress = "failed";
    entry.stored = { ...entry.stored, failure };
    this.items.replace(entry.stored);
    if (!this.isOwn(entry)) this.list = this.list.filter((one) => one !== entry);
    this.options.changed();
    this.pump();
  }

  /**
   * Queues a refused message again, after all later ones. It needs a new `cid`, because the state
   * machine repeats its answer to the old one.
   */
  retry(cid: Cid): Promise<void> {
    const { makeCid, storage } = this.options;
    return this.items.run(async () => {
      const entry = this.find(cid);
      if (entry === undefined || entry.progress !== "failed") return;
      const { failure: _, wasSent: _wasSent, ...rest } = entry.stored;
      this.options.files.repeat(rest.files ?? []);
      const stored: StoredMessage = { ...rest, cid: makeCid() };
      this.options.reached(stored.cid, "written");
      await storage.add(stored);
      this.list = [...this.list.filter((one) => one !== entry), entryOf(stored)];
      this.options.changed();
      this.pump();
      await storage.remove(cid);
    });
  }

  /** Deletes a refused message. */
  dismiss(cid: Cid): void {
    const entry = this.find(cid);
    if (entry?.progress === "failed") this.finish(entry);
  }

  /** Takes back a message that waits for its files, which stay. False if it is too late for that. */
  withdraw(cid: Cid): boolean {
    const entry = this.find(cid);
    if (entry?.stored.files === undefined || entry.stored.wasSent) return false;
    this.remove(entry);
    return true;
  }

  /** Lets this message and later ones pass the uploads that it waits for. */
  sendFirst(cid: Cid): void {
    const held = this.find(cid);
    if (!held?.isHeld) return;
    for (const entry of this.list.slice(0, this.list.indexOf(held))) {
      if (entry.stored.room !== held.stored.room || entry.stored.files === undefined) continue;
      entry.stored = { ...entry.stored, mayBePassed: true };
      if (this.isOwn(entry)) this.items.replace(entry.stored);
    }
    this.pump();
  }

  /** Messages in flight may have been lost: they are repeated with the same `cid`. */
  connectionLost(): void {
    for (const entry of this.list) {
      entry.in_flight = false;
      if (entry.progress === "proposed") entry.progress = "queued";
    }
    this.options.changed();
  }

  /** Ends all back-offs, when the connection or the quorum is restored. */
  retryNow(): void {
    for (const entry of this.list) {
      entry.not_before_ms = 0;
      entry.attempt = 0;
    }
    this.pump();
  }

  /** Repeats acknowledged messages: a cluster restored from a backup may lack them. */
  repeatAcknowledged(): void {
    for (const entry of this.list) {
      if (entry.seq === undefined) continue;
      delete entry.seq;
      entry.progress = "queued";
    }
    this.connectionLost();
  }

  /** Sends the first message of each room that has none in flight. */
  pump(): void {
    const { clock, mayTransmit, transmit, reached } = this.options;
    this.cancelPump?.();
    const now_ms = clock.now();
    let next_ms = Infinity;
    const busy = new Set<RoomId>();
    const held = new Set<RoomId>();
    const failed: [Cid, Failure][] = [];
    let hasChanged = false;
    for (const entry of this.list) {
      if (entry.progress === "failed" || entry.seq !== undefined) continue;
      const { cid, room, body, reply_to, files = [] } = entry.stored;
      const ids = this.isOwn(entry) || files.length === 0 ? this.options.files.idsOf(files) : undefined;
      const isHeld = ids !== undefined && held.has(room);
      hasChanged ||= isHeld !== (entry.isHeld ?? false);
      entry.isHeld = isHeld;
      if (ids === undefined) {
        reached(cid, "uploading");
        if (!entry.stored.mayBePassed) held.add(room);
        continue;
      }
      if ("code" in ids) {
        failed.push([cid, ids]);
        continue;
      }
      if (isHeld || busy.has(room)) continue;
      busy.add(room);
      if (entry.in_flight && entry.not_before_ms > now_ms) {
        next_ms = Math.min(next_ms, entry.not_before_ms);
        continue;
      }
      if (!mayTransmit()) continue;
      if (entry.not_before_ms > now_ms) {
        next_ms = Math.min(next_ms, entry.not_before_ms);
        continue;
      }
      entry.in_flight = true;
      // The answer can be lost without losing the connection: `lag` clears the gateway's queue.
      entry.not_before_ms = now_ms + ANSWER_MS_MAX;
      next_ms = Math.min(next_ms, entry.not_before_ms);
      if (ids.length > 0) {
        entry.stored = { ...entry.stored, wasSent: true };
        this.items.replace(entry.stored);
      }
      reached(cid, "sent");
      transmit({
        t: "send",
        cid,
        room,
        body,
        ...(reply_to !== undefined && { reply_to }),
        ...(entry.stored.alsoInRoom && { also_in_room: true }),
        ...(ids.length > 0 && { files: [...ids] }),
      });
    }
    if (hasChanged) this.options.changed();
    for (const [cid, failure] of failed) this.refused(cid, failure);
    if (next_ms < Infinity)
      this.cancelPump = clock.after(Math.max(0, next_ms - now_ms), () => this.pump());
  }

  /** `all`: the stored messages of all tabs, in order, unless they could not be loaded. */
  private adopt(messages: StoredMessage[], all: StoredMessage[] | undefined): void {
    const order = new Map(all?.map(({ cid }, index) => [cid, index]));
    const insert = (message: StoredMessage) => {
      const rank = order.get(message.cid) ?? 0;
      const later = this.list.findIndex(({ stored }) => (order.get(stored.cid) ?? -1) > rank);
      this.list.splice(later < 0 ? this.list.length : later, 0, entryOf(message));
    };
    for (const message of messages) {
      const known = this.find(message.cid);
      if (known === undefined) insert(message);
      else known.stored = { ...known.stored, ...message };
    }
    if (all !== undefined) {
      const unsent = all.filter(({ failure }) => failure === undefined);
      const cids = new Set(unsent.map(({ cid }) => cid));
      this.list = this.list.filter((entry) => this.isOwn(entry) || cids.has(entry.stored.cid));
      const rooms = new Set<RoomId>();
      for (const message of unsent.reverse()) {
        if (this.has(message.cid)) rooms.add(message.room);
        else if (rooms.has(message.room) && message.owner !== this.options.tabs.own) insert(message);
      }
    }
    this.pollOtherTabs();
    this.options.changed();
    this.pump();
  }

  private pollOtherTabs(): void {
    const { clock, storage } = this.options;
    this.cancelPoll?.();
    if (this.list.every((entry) => this.isOwn(entry))) return;
    this.cancelPoll = clock.after(OTHER_TAB_POLL_MS, () => {
      void this.items.run(async () => this.adopt([], await storage.load().catch(() => undefined)));
    });
  }

  private isOwn(entry: Entry): boolean {
    return entry.stored.owner === this.options.tabs.own;
  }

  private find(cid: Cid): Entry | undefined {
    return this.list.find((entry) => entry.stored.cid === cid);
  }

  private finish(entry: Entry): void {
    const { cid, files = [], failure } = entry.stored;
    if (failure === undefined) {
      // The event may arrive before the ack, and proves as much.
      this.options.reached(cid, "applied");
      this.options.reached(cid, "shown");
    }
    this.remove(entry);
    this.options.files.forget(files);
  }

  private remove(entry: Entry): void {
    this.list = this.list.filter((one) => one !== entry);
    this.items.remove(entry.stored.cid);
    this.options.changed();
    this.pump();
  }
}

function entryOf(stored: StoredMessage): Entry {
  const progress = stored.failure === undefined ? "queued" : "failed";
  return { stored, progress, is_stored: true, in_flight: false, attempt: 0, not_before_ms: 0 };
}
