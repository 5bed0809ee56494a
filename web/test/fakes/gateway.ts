// A fake gateway and the network to it. Tests inject faults with `mangle`: it gets each frame of
// the gateway and returns what arrives instead, such as nothing, two copies or a late one.

import type { ClientFrame, Cluster, Me, ServerFrame, ThreadState } from "../../src/generated/api.ts";
import type { OpenTransport, TransportEvents } from "../../src/core/socket/transport.ts";
import type { FakeClock } from "./clock.ts";
import type { FakeCluster } from "./cluster.ts";

const LATENCY_MS = 5;
const REPLAY_EVENTS_MAX = 500;
const REPLAY_EVENTS_AFTER_GAP = 50;

export interface Arrival {
  frame: ServerFrame;
  later_ms: number;
}

export interface GatewayOptions {
  clock: FakeClock;
  cluster: FakeCluster;
  user: Me;
  /** By default each frame arrives once and in order. */
  mangle?: (frame: ServerFrame) => Arrival[];
}

export class FakeGateway {
  /** Refuses connections while false. */
  reachable = true;
  /** Loses all frames without closing the connection while true. */
  silent = false;
  maxFrame = 65_536;
  mangle: (frame: ServerFrame) => Arrival[];
  readonly received: ClientFrame[] = [];
  connections = 0;
  private readonly options: GatewayOptions;
  private session: Session | undefined;

  constructor(options: GatewayOptions) {
    this.options = options;
    this.mangle = options.mangle ?? ((frame) => [{ frame, later_ms: 0 }]);
  }

  readonly open: OpenTransport = (events) => {
    this.connections += 1;
    const session = new Session(this, this.options, events);
    this.session = session;
    session.begin();
    return { send: (text) => session.receive(text), close: () => session.end() };
  };

  /** Closes the connection and loses the frames that are in transit. */
  cut(code = 1006, reason = ""): void {
    this.session?.cut(code, reason);
  }

  /** Simulates a slow client: clears the queue and sends `lag`. */
  lag(): void {
    this.session?.lag();
  }

  push(frame: ServerFrame): void {
    this.session?.push(frame);
  }

  announce(): void {
    const { cluster } = this.options;
    const view: Cluster = {
      cluster: cluster.name,
      shard: 0,
      quorum: cluster.quorum,
      voters: 3,
      up: cluster.quorum ? 3 : 1,
      may_fail: cluster.quorum ? 1 : 0,
      read_only: false,
      epoch: 1,
      replicas: [],
      membership: true,
      demo: false,
      gateway: "test",
    };
    this.session?.push({ t: "cluster", ...view });
  }
}

class Session {
  private is_closed = false;
  private is_streaming = true;
  /** Increased to lose the frames that are in transit. */
  private queue_id = 0;
  private unwatch: () => void = () => {};

  constructor(
    private readonly gateway: FakeGateway,
    private readonly options: GatewayOptions,
    private readonly events: TransportEvents,
  ) {}

  begin(): void {
    const { clock, cluster } = this.options;
    clock.after(LATENCY_MS, () => {
      if (this.is_closed) return;
      if (!this.gateway.reachable) {
        this.cut(1006, "");
        return;
      }
      this.push({
        t: "hello",
        v: 1,
        minor: 1,
        cluster: cluster.name,
        epoch: cluster.restore_generation,
        gateway: "test",
        heartbeat_ms: 10_000,
        max_frame: this.gateway.maxFrame,
        max_message: 16_384,
        max_inflight: 16,
        head_slot: cluster.slot,
      });
    });
  }

  receive(text: string): void {
    if (this.is_closed) return;
    this.options.clock.after(LATENCY_MS, () => {
      if (this.is_closed || this.gateway.silent) return;
      const frame = JSON.parse(text) as ClientFrame;
      this.gateway.received.push(frame);
      this.answer(frame);
    });
  }

  push(frame: ServerFrame): void {
    if (this.is_closed || this.gateway.silent) return;
    const queue_id = this.queue_id;
    const text = JSON.stringify(frame);
    for (const arrival of this.gateway.mangle(JSON.parse(text) as ServerFrame)) {
      this.options.clock.after(LATENCY_MS + arrival.later_ms, () => {
        // A gateway keeps the user events when it clears its queue.
        if (!this.is_closed && (queue_id === this.queue_id || frame.t === "uev"))
          this.events.received(JSON.stringify(arrival.frame));
      });
    }
  }

  end(): void {
    this.is_closed = true;
    this.unwatch();
  }

  cut(code: number, reason: string): void {
    if (this.is_closed) return;
    this.end();
    this.events.closed(code, reason);
  }

  lag(): void {
    if (this.is_closed) return;
    this.queue_id += 1;
    this.is_streaming = false;
    const rooms = Object.fromEntries(
      this.options.cluster.joined().map((room) => [room.id, room.head]),
    );
    this.push({ t: "lag", rooms });
  }

  private answer(frame: ClientFrame): void {
    switch (frame.t) {
      case "start":
        return this.start(frame);
      case "resume":
        this.is_streaming = true;
        return this.replayAll(frame.rooms);
      case "send":
        return this.send(frame);
      case "ping":
        return this.push({ t: "pong", n: frame.n, head_slot: this.options.cluster.slot });
      case "follow":
      case "read_thread": {
        const { cluster } = this.options;
        cluster.threads?.request(frame);
        return this.push({ t: "done", cid: frame.cid, room: frame.room, slot: cluster.slot, dup: false });
      }
      case "edit":
      case "delete":
      case "react":
      case "pin":
      case "read":
      case "create":
      case "join":
      case "leave":
        return this.push({
          t: "done",
          cid: frame.cid,
          room: 1,
          slot: this.options.cluster.slot,
          dup: false,
        });
    }
  }

  private start({ rooms, lazy, focus, useq }: Extract<ClientFrame, { t: "start" }>): void {
    const { cluster, user } = this.options;
    this.is_streaming = true;
    const isCurrent = lazy && useq > 0 && useq === cluster.user_seq;
    const unchanged = cluster.joined().flatMap(({ id, head }) => (isCurrent && rooms[id] === head ? [id] : []));
    const changed = cluster.joined().filter(({ id }) => !unchanged.includes(id));
    this.push({ t: "ready", user, useq: cluster.user_seq, rooms: changed, ...(unchanged.length > 0 && { unchanged }) });
    this.unwatch();
    const unwatchRooms = cluster.watch((room, ev) => {
      if (this.is_streaming) this.push({ t: "ev", room, ev });
    });
    const threadChanged = (thread: ThreadState) => this.push({ t: "uev", useq: ++cluster.user_seq, thread });
    cluster.threads?.watchers.add(threadChanged);
    this.unwatch = () => {
      unwatchRooms();
      cluster.threads?.watchers.delete(threadChanged);
    };
    const skipped = cluster.joined().filter(({ id, head }) => lazy && head > 0 && id !== focus && !(id in rooms));
    for (const { id, head } of skipped) this.push({ t: "gap", room: id, from: 1, to: head });
    this.replayAll({ ...rooms, ...Object.fromEntries(skipped.map(({ id, head }) => [id, head])) });
  }

  private replayAll(rooms: { [room: string]: number }): void {
    for (const { id, head } of this.options.cluster.joined()) {
      const last = rooms[id];
      if (last === undefined && head > REPLAY_EVENTS_AFTER_GAP) {
        this.push({ t: "gap", room: id, from: 1, to: head - REPLAY_EVENTS_AFTER_GAP });
        this.replay(id, head - REPLAY_EVENTS_AFTER_GAP);
      } else {
        this.replay(id, last ?? 0);
      }
    }
  }

  private replay(room: number, last: number): void {
    const events = this.options.cluster.events(room);
    let from = last;
    if (events.length - last > REPLAY_EVENTS_MAX) {
      from = events.length - REPLAY_EVENTS_AFTER_GAP;
      this.push({ t: "gap", room, from: last + 1, to: from });
    }
    for (const ev of events.slice(from)) this.push({ t: "ev", room, ev: this.options.cluster.forUser(room, ev) });
    this.push({ t: "live", room, head: events.length });
  }

  private send(frame: Extract<ClientFrame, { t: "send" }>): void {
    const { cluster, user } = this.options;
    if (!cluster.quorum) {
      this.push({
        t: "err",
        ref: frame.cid,
        code: "no_quorum",
        reason: "no_quorum",
        message: "no quorum",
        temporary: true,
      });
      return;
    }
    if (frame.body === "refuse me") {
      this.push({
        t: "err",
        ref: frame.cid,
        code: "not_member",
        reason: "not_member",
        message: "not a member",
        temporary: false,
      });
      return;
    }
    this.push({ t: "state", cid: frame.cid, state: "proposed", slot: cluster.slot + 1 });
    const { reply_to, also_in_room } = frame;
    const fields = reply_to === undefined ? {} : { reply_to, ...(also_in_room ? { also_in_room } : { thread_only: true }) };
    const { event, dup } = cluster.apply(user, frame.cid, frame.room, frame.body, fields);
    const { seq, msg_no, slot, ts } = event;
    this.push({ t: "ack", cid: frame.cid, room: frame.room, seq, msg_no, slot, ts, dup });
  }
}
