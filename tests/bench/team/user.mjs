// What a person does in the web app, as requests and frames.

import { Client } from "./client.mjs";
import { GENERAL } from "../../support/client.mjs";
import { sentence } from "./organisation.mjs";

/** @typedef {import("./client.mjs").Room} Room */

const READ_INTERVAL_MS = 1_000;
const WATCH_DELAY_MS = 200;

export class User extends Client {
  /** The authors of the open room's messages. @type {Set<number>} */
  authors = new Set();
  isAway = false;

  /**
   * @param {import("./ledger.mjs").Ledger} ledger
   * @param {import("./websocket.mjs").Route} route
   * @param {import("./organisation.mjs").Organisation} organisation
   * @param {import("./organisation.mjs").Member} person
   */
  constructor(ledger, route, organisation, person, openRoom = GENERAL) {
    super(ledger, route);
    this.organisation = organisation;
    this.person = person;
    for (const id of person.rooms) this.room(id);
    this.select(openRoom);
  }

  /** Connects as a tab that has been open for hours, without the cost of its start. */
  resume() {
    for (const room of this.rooms.values()) {
      room.from = room.last = this.organisation.rooms[room.id].head;
      room.unloaded = Math.max(0, room.last - 50);
    }
    this.hasLists = true;
    this.connect();
  }

  /** Starts again with nothing loaded. */
  reload() {
    this.hangUp();
    for (const room of this.rooms.values())
      Object.assign(room, { from: 0, last: 0, received: 0, unloaded: 0 });
    Object.assign(this, { slot: 0, useq: 0, openedAt: performance.now() });
    this.start();
  }

  loadOwnLists() {
    const later = `/later?messages=false&min_slot=${this.slot}`;
    for (const path of [later, "/me/notifications", "/me/sections", "/me/blocked"])
      this.get(path, { persists: true });
  }

  /** The people whose presence is shown: authors, and partners in the sidebar. */
  get shownPeople() {
    return new Set([...this.partners, ...this.authors]);
  }

  /** @param {boolean} hasMissedUserEvents */
  onReady(hasMissedUserEvents) {
    this.partners ??= [...this.rooms.values()]
      .flatMap((room) => room.people ?? [])
      .filter((id) => id !== this.person.id);
    if (this.isAway) this.send({ t: "away", away: true });
    this.watchSoon();
    if (!this.hasLists) this.refreshLists(hasMissedUserEvents);
    this.hasLists = false;
  }

  /** @param {Room} room */
  onLive(room) {
    if (room === this.open) this.markRead(room);
  }

  /** @type {(room: Room, author: number, kind: string) => void} */
  onEvent(room, author, kind) {
    if (room !== this.open) return;
    this.markRead(room);
    if (kind !== "message") return;
    this.authors.add(author);
    this.watchSoon();
  }

  watchSoon() {
    this.after("watch", WATCH_DELAY_MS, () => this.isReady && this.watch());
  }

  /** A room has one marker in flight, and at most one per second. @param {Room} room */
  async markRead(room) {
    if (room !== this.open || this.isAway || room.isMarking || room.read >= room.last) return;
    const nextAt = performance.now() + READ_INTERVAL_MS;
    room.isMarking = true;
    room.read = room.last;
    await this.request({ t: "read", room: room.id, seq: room.last });
    setTimeout(
      () => {
        room.isMarking = false;
        this.markRead(room);
      },
      Math.max(0, nextAt - performance.now()),
    );
  }

  /** @param {number} id */
  select(id) {
    this.open = this.room(id);
    this.thread = this.organisation.rooms[id].thread;
    this.authors = new Set(this.organisation.rooms[id].authors);
  }

  /** @param {number} id */
  switchTo(id) {
    this.select(id);
    this.watchSoon();
    this.markRead(this.open);
  }

  /** Loads the events before the oldest loaded one. @param {number} limit @param {{persists: boolean, room?: Room}} [options] */
  loadPage(limit, options) {
    const { id, unloaded } = this.open;
    this.open.unloaded = Math.max(0, unloaded - limit);
    return this.get(
      `/rooms/${id}/events?before=${unloaded + 1}&limit=${limit}&min_slot=${this.slot}`,
      options,
    );
  }

  scrollUp() {
    if (this.open.unloaded > 0) this.loadPage(Math.min(100, this.open.unloaded));
  }

  type() {
    this.notify({ t: "typing", room: this.open.id });
  }

  /** A room has one message in flight. @param {{room?: Room, text?: string, replyTo?: number}} options */
  post({ room = this.open, text = sentence(), replyTo } = {}) {
    const number = this.ledger.posted(this, room.id);
    room.outbox = Promise.resolve(room.outbox).then(async () => {
      const { t, seq } = await this.request({
        t: "send",
        room: room.id,
        body: `No. ${number} ${text}`,
        reply_to: replyTo,
      });
      if (t !== "ack") return;
      this.ledger.placed(number, seq).isAcknowledged = true;
      this.organisation.rooms[room.id].head = seq;
    });
    return room.outbox;
  }

  react() {
    if (this.thread)
      this.request({ t: "react", room: this.open.id, seq: this.thread, emoji: "👍", on: true });
  }

  /** The list replaces the open room until the next `switchTo`. */
  listThreads() {
    this.authors.clear();
    this.watchSoon();
    this.get(`/threads?limit=30&min_slot=${this.slot}`);
  }

  openThread() {
    if (!this.thread) return;
    const path = `/rooms/${this.open.id}/messages/${this.thread}/replies?limit=200&min_slot=${this.slot}`;
    this.get(`${path}&before=${Number.MAX_SAFE_INTEGER}`, {
      persists: true,
      room: this.open,
      fallback: `${path}&after=0`,
    });
  }

  markThreadRead() {
    if (this.thread)
      this.request({ t: "read_thread", room: this.open.id, thread: this.thread, seq: this.thread + 1 });
  }

  /** @param {string} word */
  search(word) {
    this.get(`/search?q=${word}&min_slot=${this.slot}`);
  }

  toggleAway() {
    this.isAway = !this.isAway;
    this.notify({ t: "away", away: this.isAway });
  }
}
