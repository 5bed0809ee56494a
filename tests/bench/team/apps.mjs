// What the web app loads at a start, after a reconnect, and for unknown people.
// tests/browser/walks/simulated-app.test.mjs compares `CurrentApp` with the real one.

import { setTimeout as sleep } from "node:timers/promises";

import { backoffMs, HANDSHAKE_MS } from "./client.mjs";
import { User } from "./user.mjs";

const PERSIST = { persists: true };
const PEOPLE_PAGE = 200;
const LARGE_TEAM_PAGE = 20;
const PROBE_MS = 4_000;
const LATEST_EVENTS = 50;

/** The people in a `changed` frame. @param {string} text */
const idsIn = (text) => Array.from(text.matchAll(/"id":(\d+)/g), (match) => +match[1]);
/** @type {(text: string) => string[]} */
const reloadsIn = (text) => JSON.parse(/"reload":(\[.*?\])/.exec(text)?.[1] ?? "[]");

export class CurrentApp extends User {
  changesSlot = 0;
  /** The loaded people beyond the first page; undefined until that page has come. @type {Set<number> | undefined} */
  known;
  watched = new Set();
  outdated = new Set();
  wanted = new Set();
  /** The rooms whose guests are loaded. @type {Set<number>} */
  guestLists = new Set();
  isLargeTeam = this.organisation.people.at(-1).id > PEOPLE_PAGE;
  pageSize = this.isLargeTeam ? LARGE_TEAM_PAGE : PEOPLE_PAGE;

  async start() {
    Object.assign(this, { changesSlot: 0, known: undefined, guestLists: new Set() });
    const user = this.get("/me", PERSIST);
    // After a reload, the web app falls back on the user in its storage.
    await (this.connects > 0 ? Promise.race([user, sleep(3_000)]) : user);
    this.connect();
  }

  /** The tab has shown every second room already. */
  resume() {
    super.resume();
    this.known = new Set([this.person.id]);
    this.skipsReload = true;
    for (const room of this.rooms.values()) {
      if (room !== this.open && (room.id + this.person.id) % 2) room.unloaded = room.last;
      else {
        for (const id of this.organisation.rooms[room.id].authors) this.known.add(id);
        this.guestLists.add(room.id);
      }
    }
  }

  expectReady() {
    this.cancel("handshake");
    this.after("handshake", HANDSHAKE_MS - PROBE_MS, () => {
      this.after("handshake", PROBE_MS, () => this.lost("timeout"));
      if (this.isGreeted) this.send({ t: "ping", n: 1 });
    });
  }

  onSignOfLife() {
    if (!this.isReady) this.expectReady();
  }

  startFields() {
    this.focus = this.open.id;
    return { focus: this.focus, lazy: true, changes_since: this.changesSlot };
  }

  /** @param {number} attempt @param {number} [retryMs] */
  retryPause(attempt, retryMs) {
    if (!retryMs) return backoffMs(attempt);
    const jitter = Math.random();
    return Math.max(retryMs * (1 + jitter / 2), jitter * Math.min(8_000, 500 * 2 ** attempt));
  }

  /** @type {User["onReady"]} */
  onReady(hasMissedUserEvents) {
    this.watched.clear();
    super.onReady(hasMissedUserEvents);
    if (this.skipsReload) for (const id of this.partners) this.known.add(id);
    this.sendFocus();
  }

  /** @param {boolean} hasMissedUserEvents */
  refreshLists(hasMissedUserEvents) {
    if (hasMissedUserEvents) this.loadOwnLists();
  }

  /** @param {string} text */
  onChanged(text) {
    for (const id of idsIn(text)) this.known?.add(id);
    if (!this.skipsReload) for (const list of reloadsIn(text)) this.outdated.add(list);
    this.skipsReload = false;
    if (this.outdated.size === 0) return;
    const isSpread = this.known && this.isLargeTeam;
    this.after("lists", isSpread ? 20_000 * Math.random() : 0, () => {
      for (const list of this.outdated) this.loadList(list);
      this.outdated.clear();
    });
  }

  /** @param {string} list */
  async loadList(list) {
    const path = { people: `/people?page_size=${this.pageSize}&`, settings: "/team?" }[list] ?? `/${list}?`;
    await this.get(`${path}min_slot=${this.slot}`, PERSIST);
    if (list === "settings") await this.get("/settings", PERSIST);
    if (list !== "people") return;
    this.known = new Set();
    this.loadPeople([this.person.id, ...this.shownPeople]);
    this.guestLists.clear();
    this.loadGuests();
  }

  /** A small team knows from its list of people that it has no guests. */
  loadGuests() {
    const { id, people } = this.open;
    if (!this.isLargeTeam || !this.known || people?.length > 0 || this.guestLists.has(id)) return;
    this.guestLists.add(id);
    const path = `/rooms/${id}/members?page_size=${PEOPLE_PAGE}&min_slot=${this.slot}`;
    // COMPAT(1.1): delete `fallback`. A baseline of that release cannot list a room's guests.
    this.get(`${path}&guests=true`, { ...PERSIST, fallback: path });
  }

  /** @param {number} id */
  lacks(id) {
    return id > this.pageSize && this.known?.has(id) === false;
  }

  /** One request runs at a time. @param {number[]} shown */
  async loadPeople(shown) {
    const isLoading = this.wanted.size > 0;
    for (const id of shown) if (this.lacks(id)) this.wanted.add(id);
    while (!isLoading && this.wanted.size > 0) {
      const ids = [...this.wanted].slice(0, 100);
      await this.get(`/people?ids=${ids}&min_slot=${this.slot}`, PERSIST);
      for (const id of ids) {
        this.wanted.delete(id);
        this.known?.add(id);
      }
    }
  }

  /** @type {User["onEvent"]} */
  onEvent(room, author, kind) {
    if (kind === "joined") return;
    super.onEvent(room, author, kind);
    if (kind === "message" && room === this.open && this.lacks(author))
      this.after(author, Math.random() * Math.min(room.members, 10_000), () => this.loadPeople([author]));
  }

  /** @param {number} id */
  async switchTo(id) {
    super.switchTo(id);
    this.sendFocus();
    this.loadGuests();
    const room = this.open;
    if (room.unloaded > 0 && room.last - room.unloaded < LATEST_EVENTS)
      await this.loadPage(LATEST_EVENTS, { ...PERSIST, room });
    this.loadPeople([...this.authors]);
  }

  /** The search field also suggests people. @param {string} word */
  search(word) {
    if (this.isLargeTeam) this.get(`/people?page_size=${PEOPLE_PAGE}&min_slot=${this.slot}`);
    super.search(word);
  }

  listThreads() {
    super.listThreads();
    this.focus = undefined;
    this.notify({ t: "focus" });
  }

  sendFocus() {
    if (!this.isReady || this.focus === this.open.id) return;
    this.focus = this.open.id;
    this.send({ t: "focus", room: this.focus });
  }

  watch() {
    const shown = this.shownPeople;
    const add = [...shown].filter((id) => !this.watched.has(id));
    const remove = [...this.watched].filter((id) => !shown.has(id));
    this.watched = shown;
    if (add.length + remove.length > 0) this.send({ t: "watch_changes", add, remove });
  }
}
