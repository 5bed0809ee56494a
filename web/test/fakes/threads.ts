// The threads of one user as the state machine keeps them: who follows, the markers, and counts that are
// made from all events at each call.

import type { ClientFrame, Joined, ThreadState } from "../../src/generated/api.ts";
import type { MessageEvent, RoomEvent, RoomId, Seq } from "../../src/core/protocol/event.ts";
import { hasAnswered, stateAfter } from "./changes.ts";

const COUNT_MAX = 100;

export type ThreadRequest = Extract<ClientFrame, { t: "follow" | "read_thread" }>;

interface Marker {
  read: Seq;
  following: boolean;
}

export class FakeThreads {
  /** The most unread threads that are listed for a room. */
  listedMax = 50;
  readonly watchers = new Set<(state: ThreadState) => void>();
  private readonly markers = new Map<string, Marker>();
  private readonly answered = new Set<string>();

  constructor(
    private readonly user: number,
    private readonly eventsOf: (room: RoomId) => readonly RoomEvent[],
  ) {}

  /** Must be called before the reply is added to its room. */
  replied(room: RoomId, thread: Seq, reply: MessageEvent): void {
    const isOwn = reply.author.id === this.user;
    const { following, unread } = this.state(room, thread);
    const begins = !following && (isOwn || reply.mentions?.includes(this.user));
    if (isOwn && unread === 0) this.markers.set(`${room}/${thread}`, { read: reply.seq, following: true });
    else if (begins) this.markers.set(`${room}/${thread}`, { read: reply.seq - 1, following: true });
  }

  request(frame: ThreadRequest): void {
    if (this.answered.has(frame.cid)) return;
    this.answered.add(frame.cid);
    const { room, thread } = frame;
    const before = this.marker(room, thread);
    const last = this.replies(room, thread).at(-1)?.seq ?? thread;
    let marker: Marker;
    if (frame.t === "follow") {
      marker = { read: before.following || !frame.on ? before.read : last, following: frame.on };
    } else if (frame.unread) {
      marker = { read: Math.min(before.following ? before.read : last, frame.seq), following: true };
    } else {
      marker = { ...before, read: Math.max(before.read, Math.min(last, frame.seq)) };
    }
    if (marker.read === before.read && marker.following === before.following) return;
    this.markers.set(`${room}/${thread}`, marker);
    for (const watcher of this.watchers) watcher(this.state(room, thread));
  }

  /** The event as it is sent to the user at this moment. */
  forUser(room: RoomId, event: RoomEvent): RoomEvent {
    if (event.kind !== "message" || event.reply_to === undefined) return event;
    const { following, read } = this.marker(room, event.reply_to);
    return following && read < event.seq ? { ...event, following } : event;
  }

  state(room: RoomId, thread: Seq): ThreadState {
    const marker = this.marker(room, thread);
    const replies = this.replies(room, thread).filter(
      (reply) => reply.thread_only && reply.seq > marker.read,
    );
    const head = this.eventsOf(room).length;
    return { room, thread, head, ...marker, ...this.count(room, marker.following ? replies : []) };
  }

  /** All threads with unread replies, the one that began last first. */
  unread(room: RoomId): ThreadState[] {
    const roots = new Set(this.messages(room).flatMap(({ reply_to }) => reply_to ?? []));
    const states = [...roots].sort((a, b) => b - a).map((root) => this.state(room, root));
    return states.filter(({ unread }) => unread > 0);
  }

  /** The counts of a room that the user has never read. */
  counts(room: RoomId): Partial<Joined> {
    const threads = this.unread(room);
    const messages = this.messages(room);
    const inRoom = messages.filter((message) => !message.thread_only);
    return {
      ...this.count(room, messages),
      without_threads: {
        unread: this.count(room, inRoom).unread,
        mentions: this.count(
          room,
          inRoom.filter(({ seq }) => !hasAnswered(messages, seq, this.user)),
        ).mentions,
      },
      threads: threads.slice(0, this.listedMax),
      threads_more: threads.length > this.listedMax,
    };
  }

  replies(room: RoomId, thread: Seq): MessageEvent[] {
    return this.messages(room).filter(({ reply_to }) => reply_to === thread);
  }

  messages(room: RoomId): MessageEvent[] {
    return this.eventsOf(room).filter((event) => event.kind === "message");
  }

  private marker(room: RoomId, thread: Seq): Marker {
    return this.markers.get(`${room}/${thread}`) ?? { read: thread, following: false };
  }

  private count(room: RoomId, messages: readonly MessageEvent[]): { unread: number; mentions: number } {
    const changes = this.eventsOf(room).filter((event) => event.kind !== "message");
    const states = stateAfter([...messages, ...changes], Infinity);
    const unread = messages
      .flatMap(({ seq }) => states.get(seq) ?? [])
      .filter(({ author, deleted }) => author !== this.user && !deleted);
    const mentions = unread.filter((state) => state.mentions.includes(this.user));
    return { unread: Math.min(COUNT_MAX, unread.length), mentions: Math.min(COUNT_MAX, mentions.length) };
  }
}
