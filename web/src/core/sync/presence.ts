// Presence: which users are online, and whether this user is active on this device.
//
// In: `presence` frames, the users that the page shows, user input. Out: `watch_changes` and `away`
// frames, and a call when the view changes. Tests: test/core/sync/presence.test.ts

import type { Cancel, Clock } from "../clock/clock.ts";
import type { ClientFrame, Presence, ServerFrame, UserId } from "../../generated/api.ts";
import { AWAY_AFTER_MS } from "./away.ts";

/** Collects the changes of a whole list into one frame. */
export const WATCH_DELAY_MS = 200;
/** The gateway's limit for one connection. */
export const WATCHED_MAX = 500;

export type PresenceFrame = Extract<ServerFrame, { t: "presence" }>;

export interface PresenceOptions {
  clock: Clock;
  /** Drops the frame without a connection. */
  send(frame: Extract<ClientFrame, { t: "away" | "watch_changes" }>): void;
  changed(): void;
}

export class PresenceTracker {
  private readonly options: PresenceOptions;
  private readonly states = new Map<UserId, Presence>();
  /** How many parts of the page show a user. */
  private readonly watched = new Map<UserId, number>();
  /** The watched users as the gateway knows them. */
  private sent = new Set<UserId>();
  private cancelWatch: Cancel | undefined;
  private cancelAway: Cancel | undefined;
  private is_away = false;
  /** The user has chosen to be shown as away, whatever the input. */
  private stays_away = false;
  private last_input_ms: number;

  constructor(options: PresenceOptions) {
    this.options = options;
    this.last_input_ms = options.clock.now();
    this.scheduleAway();
  }

  /** The new gateway knows neither the state of this device nor the watched users. */
  connected(): void {
    this.sent.clear();
    if (this.is_away || this.stays_away) this.options.send({ t: "away", away: true });
    if (this.watched.size > 0) this.sendWatched();
  }

  /** Without a connection the states would be outdated. */
  disconnected(): void {
    this.states.clear();
    this.options.changed();
  }

  received({ people }: PresenceFrame): void {
    for (const { id, presence } of people) this.states.set(id, presence);
    this.options.changed();
  }

  /** `undefined`: not known yet. */
  of(user: UserId): Presence | undefined {
    return this.states.get(user);
  }

  /** Requests the presence of these users until the returned function is called. */
  watch(people: readonly UserId[]): () => void {
    for (const user of people) this.watched.set(user, (this.watched.get(user) ?? 0) + 1);
    this.scheduleWatch();
    return () => {
      for (const user of people) {
        const count = (this.watched.get(user) ?? 1) - 1;
        if (count > 0) this.watched.set(user, count);
        else this.watched.delete(user);
      }
      this.scheduleWatch();
    };
  }

  /** The user pressed a key, or moved the pointer. */
  userInput(): void {
    this.last_input_ms = this.options.clock.now();
    if (!this.is_away) return;
    this.is_away = false;
    if (!this.stays_away) this.options.send({ t: "away", away: false });
    this.scheduleAway();
  }

  stayAway(stays: boolean): void {
    if (stays === this.stays_away) return;
    this.stays_away = stays;
    if (!this.is_away) this.options.send({ t: "away", away: stays });
  }

  close(): void {
    this.cancelWatch?.();
    this.cancelAway?.();
  }

  private scheduleWatch(): void {
    this.cancelWatch ??= this.options.clock.after(WATCH_DELAY_MS, () => this.sendWatched());
  }

  private sendWatched(): void {
    this.cancelWatch?.();
    this.cancelWatch = undefined;
    const people = [...this.watched.keys()].slice(0, WATCHED_MAX);
    const before = this.sent;
    this.sent = new Set(people);
    for (const user of this.states.keys()) if (!this.sent.has(user)) this.states.delete(user);
    const add = people.filter((user) => !before.has(user));
    const remove = [...before].filter((user) => !this.sent.has(user));
    if (add.length + remove.length === 0) return;
    this.options.send({ t: "watch_changes", add, remove });
  }

  private scheduleAway(): void {
    const { clock, send } = this.options;
    const remaining_ms = this.last_input_ms + AWAY_AFTER_MS - clock.now();
    this.cancelAway = clock.after(remaining_ms, () => {
      // Input only updates the time, which is cheaper than a new timer for each event.
      if (clock.now() - this.last_input_ms < AWAY_AFTER_MS) {
        this.scheduleAway();
        return;
      }
      this.is_away = true;
      send({ t: "away", away: true });
    });
  }
}
