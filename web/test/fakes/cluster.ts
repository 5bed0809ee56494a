// A cluster in memory: numbers the events of each room, and deduplicates by `(author, cid)`.

import type { Author, Joined } from "../../src/generated/api.ts";
import type { MessageEvent, RoomEvent, RoomId, Seq } from "../../src/core/protocol/event.ts";
import { type History, type PagePosition, RequestFailed } from "../../src/core/protocol/history.ts";
import type { FakeThreads } from "./threads.ts";

export interface Applied {
  event: MessageEvent;
  dup: boolean;
}

export class FakeCluster {
  readonly name = "test-cluster";
  restore_generation = 1;
  slot = 0;
  user_seq = 0;
  quorum = true;
  /** Set by the tests that need the read markers of threads. */
  threads: FakeThreads | undefined;
  readonly rooms = new Map<RoomId, { name: string; events: RoomEvent[] }>();
  private readonly seen = new Map<string, MessageEvent>();
  private readonly watchers = new Set<(room: RoomId, event: RoomEvent) => void>();

  addRoom(id: RoomId): void {
    this.rooms.set(id, { name: `room-${id}`, events: [] });
  }

  apply(author: Author, cid: string, room: RoomId, body: string, fields: Partial<MessageEvent> = {}): Applied {
    const key = `${author.id}:${cid}`;
    const before = this.seen.get(key);
    if (before !== undefined) return { event: before, dup: true };
    const events = this.events(room);
    this.slot += 1;
    const event: MessageEvent = {
      seq: events.length + 1,
      slot: this.slot,
      ts: this.slot * 1_000,
      author,
      kind: "message",
      msg_no: events.length + 1,
      cid,
      body,
      ...fields,
    };
    this.seen.set(key, event);
    if (event.reply_to !== undefined) this.threads?.replied(room, event.reply_to, event);
    this.append(room, event);
    return { event, dup: false };
  }

  /** Edits a message so that it has these mentions, or without them deletes it. */
  change(room: RoomId, of: Seq, mentions?: number[]): void {
    const events = this.events(room);
    const author = events[of - 1]?.author;
    if (author === undefined || events.some((event) => event.kind === "deleted" && event.of === of)) return;
    this.slot += 1;
    const common = { seq: events.length + 1, slot: this.slot, ts: this.slot * 1_000, author, of };
    this.append(room, mentions ? { ...common, kind: "edited", body: "edited", mentions } : { ...common, kind: "deleted" });
  }

  /** The event as it is sent to the user at this moment. */
  forUser(room: RoomId, event: RoomEvent): RoomEvent {
    return this.threads?.forUser(room, event) ?? event;
  }

  private append(room: RoomId, event: RoomEvent): void {
    this.events(room).push(event);
    for (const watcher of this.watchers) watcher(room, this.forUser(room, event));
  }

  watch(watcher: (room: RoomId, event: RoomEvent) => void): () => void {
    this.watchers.add(watcher);
    return () => this.watchers.delete(watcher);
  }

  events(room: RoomId): RoomEvent[] {
    const found = this.rooms.get(room);
    if (found === undefined) throw new Error(`no room ${room}`);
    return found.events;
  }

  joined(): Joined[] {
    return [...this.rooms].map(([id, room]) => ({
      id,
      name: room.name,
      head: room.events.length,
      members: 2,
      kind: "public",
      ...this.threads?.counts(id),
    }));
  }

  /** `fails` decides for each request whether it is lost. */
  history(fails: () => boolean): History {
    const cluster = this;
    return {
      async page(room: RoomId, position: PagePosition, limit: number) {
        if (fails()) throw new RequestFailed("internal", "lost", true);
        const all = cluster.events(room);
        const events =
          "after" in position
            ? all.slice(position.after, position.after + limit)
            : all.slice(0, position.before - 1).slice(-limit);
        return { events: events.map((event) => cluster.forUser(room, event)), head: all.length, slot: cluster.slot };
      },
    };
  }
}
