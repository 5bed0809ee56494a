// What the web app does on the socket: connect, follow rooms, and repeat requests until they are
// answered. `user.mjs` adds a person's actions, and `apps.mjs` what the web app loads.

import { setTimeout as sleep } from "node:timers/promises";

import { newCid } from "../../support/credentials.mjs";
import { Browser } from "./http.mjs";
import { openWebSocket } from "./websocket.mjs";

/**
 * The client has followed the events after `from` up to `last`, with `received` messages of the ledger among
 * them. It has not loaded those up to `unloaded`.
 * @typedef {{id: number, from: number, last: number, received: number, unloaded: number, read: number, members?: number, people?: number[], isLive?: boolean}} Room
 */

export const SOCKET_PATH = "/ws?cluster=changes&markers=wait";
export const HANDSHAKE_MS = 15_000;
const IN_FLIGHT_MAX = 16;
const EVENT =
  /^\{"t":"ev","room":(\d+),"ev":\{"seq":(\d+),"slot":(\d+),"ts":\d+,"author":\{"id":(\d+).*?"kind":"(\w+)(?:.*?"body":"No\. (\d+))?/;
const POSITION = /"room":(\d+),.*:(\d+)\}$/;

/** @param {number} attempt */
export const backoffMs = (attempt) => Math.random() * Math.min(30_000, 500 * 2 ** attempt);

export class Client {
  /** @type {Map<number, Room>} */
  rooms = new Map();
  /** Requests without an answer, by `cid`. */
  requests = new Map();
  timers = new Map();
  isReady = false;
  isTimed = true;
  openedAt = performance.now();
  /** How often the client has become ready. */
  connects = 0;
  attempt = 0;
  replaying = 0;
  loading = 0;
  slot = 0;
  useq = 0;

  /** @param {import("./ledger.mjs").Ledger} ledger @param {import("./websocket.mjs").Route} route */
  constructor(ledger, route) {
    this.ledger = ledger;
    this.route = route;
    this.browser = new Browser(route);
  }

  get isLive() {
    return this.isReady && this.replaying === 0;
  }

  /** Live, and with nothing left to load. */
  get isSettled() {
    return this.isLive && this.loading === 0 && this.timers.size === 0;
  }

  /** Does nothing if a timer with this key is running. @type {(key: unknown, ms: number, act: () => void) => void} */
  after(key, ms, act) {
    if (this.isClosed || this.timers.has(key)) return;
    const fire = () => {
      this.timers.delete(key);
      act();
    };
    this.timers.set(key, setTimeout(fire, ms));
  }

  /** @param {unknown} key */
  cancel(key) {
    clearTimeout(this.timers.get(key));
    this.timers.delete(key);
  }

  close() {
    this.isClosed = true;
    this.hangUp();
    for (const key of this.timers.keys()) this.cancel(key);
    this.browser.close();
  }

  /**
   * Returns the response if it succeeds. With `persists`, it is repeated until then, or until `room` is closed.
   * Otherwise it is repeated once if the gateway is overloaded.
   * @type {(path: string, options?: {persists?: boolean, room?: Room, parses?: boolean, fallback?: string}) => Promise<import("./http.mjs").Response | undefined>}
   */
  async get(path, options) {
    this.loading += 1;
    try {
      for (let attempt = 0; ; attempt += 1) {
        const response = await this.browser.request("GET", path, options);
        if (this.isClosed) return undefined;
        this.ledger.period.bytes += response.bytes;
        if (response.status === 200) return response;
        // COMPAT(1.1): delete `fallback`. A baseline of that release cannot list the newest replies.
        if (response.status === 400 && options?.fallback)
          return await this.get(options.fallback, { ...options, fallback: undefined });
        this.ledger.period.error(`${path.replace(/\?.*|\/\d+/g, "")} ${response.status}`);
        if (!options?.persists && (response.status !== 503 || attempt > 0)) break;
        await sleep(this.retryPause(attempt, response.retryMs));
        if (options?.room && options.room !== this.open) return undefined;
      }
      this.ledger.period.visibleErrors += 1;
      return undefined;
    } finally {
      this.loading -= 1;
    }
  }

  connect() {
    if (this.isClosed) return;
    this.hangUp();
    this.cancel("connect");
    this.socket = openWebSocket(
      this.route,
      SOCKET_PATH,
      (text) => this.received(text),
      (reason) => this.lost(reason),
    );
    this.expectReady();
  }

  expectReady() {
    this.after("handshake", HANDSHAKE_MS, () => this.lost("timeout"));
  }

  onSignOfLife() {}

  hangUp() {
    this.socket?.close();
    this.isGreeted = false;
    this.isReady = false;
    this.notBeforeMs = 0;
    clearInterval(this.heartbeat);
    this.cancel("handshake");
  }

  /** @param {string} reason */
  lost(reason) {
    this.ledger.period.error(`socket ${reason}`);
    // After a `bye`, this timer is running already.
    this.after("connect", this.retryPause(this.attempt, this.notBeforeMs), () => this.connect());
    this.attempt += 1;
    this.hangUp();
  }

  /** @param {object} frame */
  send(frame) {
    this.socket.send(frame);
  }

  /** Drops the frame without a connection. @param {object} frame */
  notify(frame) {
    if (this.isReady) this.send(frame);
  }

  /** Resolves with the `ack`, `done` or final `err`. @type {(frame: object) => Promise<{t: string, seq?: number}>} */
  request(frame) {
    return new Promise((resolve) => {
      const cid = newCid();
      this.requests.set(cid, { frame: { ...frame, cid }, resolve, isSent: false, failures: 0 });
      this.transmit();
    });
  }

  transmit(again = false) {
    for (const request of [...this.requests.values()].slice(0, IN_FLIGHT_MAX)) {
      if (again || !request.isSent) this.notify(request.frame);
      request.isSent = true;
    }
  }

  get positions() {
    // The large key makes V8 use a hash table instead of an array that is as long as the highest id.
    const positions = { 1e9: undefined };
    for (const { id, last } of this.rooms.values()) if (last > 0) positions[id] = last;
    return positions;
  }

  /** @type {(id: number, last?: number) => Room} */
  room(id, last = 0) {
    if (!this.rooms.has(id))
      this.rooms.set(id, { id, from: last, last, received: 0, unloaded: last, read: 0 });
    return this.rooms.get(id);
  }

  /** Frequent frames are matched or ignored, which is cheaper than parsing them. @param {string} text */
  received(text) {
    this.ledger.period.bytes += text.length;
    switch (text.slice(6, text.indexOf('"', 6))) {
      case "ev": {
        const [, room, seq, slot, author, kind, number] = EVENT.exec(text);
        this.slot = Math.max(this.slot, +slot);
        return this.event(this.room(+room), +seq, +author, kind, number);
      }
      case "gap": {
        const [, id, to] = POSITION.exec(text);
        return void Object.assign(this.room(+id), { from: +to, last: +to, unloaded: +to, received: 0 });
      }
      case "live": {
        const room = this.room(+POSITION.exec(text)[1]);
        if (!room.isLive) this.replaying -= 1;
        room.isLive = true;
        return this.onLive(room);
      }
      case "changed":
        this.changesSlot = +/"slot":(\d+)/.exec(text)[1];
        this.slot = Math.max(this.slot, this.changesSlot);
        return this.onChanged(text);
      case "uev":
        this.useq = +/"useq":(\d+)/.exec(text)[1];
        return;
      case "pong":
        return this.onSignOfLife();
      case "hello":
        this.isGreeted = true;
        this.onSignOfLife();
        this.heartbeat = setInterval(() => this.send({ t: "ping", n: 1 }), JSON.parse(text).heartbeat_ms);
        return this.send({
          t: "start",
          useq: this.useq,
          min_slot: this.slot,
          rooms: this.positions,
          changes: true,
          ...this.startFields(),
        });
      case "ready":
        return this.ready(JSON.parse(text));
      case "ack":
      case "done":
      case "err":
        return this.answered(JSON.parse(text));
      case "lag":
        return void this.catchUp(JSON.parse(text).rooms);
      case "bye":
        return this.after("connect", JSON.parse(text).after_ms, () => this.connect());
    }
  }

  /** @param {{useq: number, unchanged?: number[], rooms: {id: number, read?: number, members?: number, people?: number[]}[]}} frame */
  ready({ useq, rooms, unchanged = [] }) {
    const hasMissedUserEvents = useq !== this.useq;
    Object.assign(this, { isReady: true, attempt: 0, replaying: rooms.length + unchanged.length, useq });
    this.connects += 1;
    this.cancel("handshake");
    for (const { id, members, people, read = 0 } of rooms)
      Object.assign(this.room(id), { members, people, read, isLive: false });
    for (const id of unchanged) this.room(id).isLive = false;
    this.transmit(true);
    this.onReady(hasMissedUserEvents);
  }

  /** `number`: that of a message in the ledger. @type {(room: Room, seq: number, author: number, kind: string, number?: string) => void} */
  event(room, seq, author, kind, number) {
    if (seq <= room.last) {
      // A replay may overlap what `catchUp` has loaded.
      if (room.isLive) this.ledger.duplicated += 1;
      return;
    }
    if (seq > room.last + 1) this.ledger.reordered += 1;
    room.last = seq;
    if (number !== undefined) {
      room.received += 1;
      this.ledger.delivered(this, +number, seq);
    }
    if (room.isLive) this.onEvent(room, author, kind);
  }

  /** @param {{t: string, cid?: string, ref?: string, slot?: number, code?: string, temporary?: boolean, retry_ms?: number}} frame */
  answered(frame) {
    const cid = frame.cid ?? frame.ref;
    if (frame.t === "err") this.ledger.period.error(`err ${frame.code}`);
    if (cid === undefined) this.notBeforeMs = frame.retry_ms ?? 0;
    const request = this.requests.get(cid);
    if (!request) return;
    if (frame.temporary) {
      const pause = Math.max(frame.retry_ms ?? 0, this.retryPause(request.failures++, frame.retry_ms));
      return this.after(cid, pause, () => this.notify(request.frame));
    }
    this.slot = Math.max(this.slot, frame.slot ?? 0);
    this.cancel(cid);
    this.requests.delete(cid);
    request.resolve(frame);
    this.transmit();
  }

  /** After `lag`: loads the missed events and resumes. @param {Record<string, number>} heads */
  async catchUp(heads) {
    const { socket } = this;
    this.ledger.period.error("lag");
    for (const room of this.rooms.values()) room.isLive = false;
    this.replaying = this.rooms.size;
    this.transmit(true);
    for (const room of this.rooms.values())
      while (room.last < heads[room.id]) {
        const path = `/rooms/${room.id}/events?after=${room.last}&limit=200&min_slot=${this.slot}`;
        const page = await this.get(path, { persists: true, parses: true });
        if (!page || socket !== this.socket) return;
        for (const { seq, author, kind, body } of page.json.events)
          this.event(room, seq, author.id, kind, body?.match(/^No\. (\d+)/)?.[1]);
      }
    this.notify({ t: "resume", rooms: this.positions });
  }
}
