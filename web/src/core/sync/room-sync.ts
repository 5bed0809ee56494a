// Keeps the log of one room complete when events are lost, repeated or out of order.
//
// In: events, gaps and heads from the socket. Out: a log that only grows at its end or fills its
// gaps, and requests for pages of missing events. Ensures claims C3 and C6 of docs/consensus.md.
// Tests: test/core/sync/engine.test.ts

import type { Clock, Random } from "../clock/clock.ts";
import type { Joined, NotificationLevel, RoomControls, RoomKind, UserId } from "../../generated/api.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { RoomEvent, RoomId, Seq } from "../protocol/event.ts";
import { type Page, type PagePosition, RequestFailed, retryMsOf } from "../protocol/history.ts";
import {
  HELD_EVENTS_MAX,
  JUMP_EVENTS_AROUND,
  PAGE_EVENTS_MAX,
  REPLAY_EVENTS_AFTER_GAP,
  REPLAY_EVENTS_MAX,
  ROOM_EVENTS_KEPT,
  ROOM_EVENTS_MAX,
  SCROLL_PAGE_EVENTS,
} from "../protocol/limits.ts";
import type { PollTally, RoomCopy, ThreadCopy } from "./device-history.ts";
import { isAscending, isRun, RoomLog } from "./room-log.ts";

export interface RoomSyncOptions {
  clock: Clock;
  random: Random;
  page(position: PagePosition, limit: number): Promise<Page>;
  /** Called for each event that is added to the log. `isHistory`: it fills a gap. */
  added(room: RoomSync, event: RoomEvent, isHistory: boolean): void;
  changed(room: RoomSync): void;
  /** All missing events are loaded; a `resume` may be due. */
  repaired(room: RoomSync): void;
}

type OwnSettings = Pick<Joined, "level" | "favourite" | "muted_until_ms" | "hidden">;

export class RoomSync {
  readonly id: RoomId;
  name: string;
  members: number;
  /** The cluster room: read-only, cannot be left, has no unread count. */
  readonly is_system: boolean;
  kind: RoomKind;
  controls: RoomControls | undefined;
  /** May include people who have lost their rights: deactivated accounts and guests. */
  managers: readonly UserId[];
  /** The members of a direct room; empty for other rooms. */
  readonly people: readonly UserId[];
  topic: string;
  archived: boolean;
  level: NotificationLevel = "mentions";
  favourite = false;
  muted_until_ms = 0;
  /** A direct conversation that the user has removed from the sidebar. */
  hidden = false;
  /** The highest `seq` known to exist. */
  head: Seq;
  readonly log = new RoomLog();
  /** The ends of gaps that are being loaded. */
  readonly filling = new Set<string>();
  /** A public room that the user reads without being a member. */
  isPreview = false;
  /** Set while the user reads older messages, which must then not be unloaded. */
  is_scrolled_up = false;
  /** The name, the topic or the members may have changed unnoticed, for example within a gap. */
  hasSkippedDetails = false;
  /** The room comes from the device, and no gateway has confirmed it yet. It has no read marker. */
  isStale = false;
  /** Threads to show until their replies are loaded. The log has all later changes of their messages. */
  threadCopies: readonly ThreadCopy[] = [];
  /** Poll results to show until the current ones are loaded. */
  tallies: Readonly<Record<Seq, PollTally>> = {};

  private readonly options: RoomSyncOptions;
  /** `members`, `name`, `topic`, `kind`, `controls`, `managers` and `archived` include all events up to this one. */
  private details_seq: Seq;
  private readonly held = new Map<Seq, RoomEvent>();
  /** All events up to this one must be loaded before later ones are shown. */
  private target: Seq = 0;
  private repairing = false;
  /** Increased to end a running repair. */
  private repair_id = 0;

  constructor(joined: Joined, options: RoomSyncOptions) {
    this.id = joined.id;
    this.name = joined.name;
    this.members = membersOf(joined);
    this.is_system = joined.system ?? false;
    this.kind = joined.kind;
    this.controls = joined.controls;
    this.managers = joined.managers ?? [];
    this.people = joined.people ?? [];
    this.topic = joined.topic ?? "";
    this.archived = joined.archived ?? false;
    this.details_seq = joined.head;
    this.head = joined.head;
    this.options = options;
    this.setNotifications(joined);
  }

  /** Starts the empty log with the events of an earlier visit. */
  restore({ events, threads, tallies = {} }: RoomCopy): void {
    this.head = this.details_seq = events.at(-1)?.seq ?? 0;
    this.log.appendGap(this.head);
    this.threadCopies = threads;
    this.tallies = tallies;
    for (const event of this.log.fill(events)) this.added(event, true);
  }

  /** The details that a gateway reports. */
  update(joined: Joined): void {
    this.isStale = false;
    this.kind = joined.kind;
    this.controls = joined.controls;
    this.managers = joined.managers ?? [];
    this.name = joined.name;
    this.topic = joined.topic ?? "";
    this.archived = joined.archived ?? false;
    this.members = membersOf(joined);
    this.details_seq = joined.head;
    this.hasSkippedDetails = false;
    this.head = Math.max(this.head, joined.head);
    this.setNotifications(joined);
    this.options.changed(this);
  }

  /** The user's settings for the room changed, on this device or another one. */
  notificationsChanged(settings: OwnSettings): void {
    this.setNotifications(settings);
    this.options.changed(this);
  }

  private setNotifications({ level, favourite, muted_until_ms, hidden }: OwnSettings): void {
    this.level = level ?? "mentions";
    this.favourite = favourite ?? false;
    this.muted_until_ms = muted_until_ms ?? 0;
    this.hidden = hidden ?? false;
  }

  event(event: RoomEvent): void {
    this.head = Math.max(this.head, event.seq);
    switch (this.log.append(event)) {
      case "known":
        return;
      case "appended":
        this.added(event);
        this.drainHeld();
        this.trim();
        this.options.changed(this);
        return;
      case "ahead":
        if (this.held.size < HELD_EVENTS_MAX) this.held.set(event.seq, event);
        this.loadUpTo(event.seq);
        return;
    }
  }

  gap(to: Seq): void {
    this.head = Math.max(this.head, to);
    this.hasSkippedDetails ||= to > this.details_seq;
    if (to > this.log.last) {
      this.log.appendGap(to);
      // The gap may contain changes of loaded messages: these are loaded again when needed.
      this.log.unloadAll();
      this.threadCopies = [];
    }
    this.drainHeld();
    this.options.changed(this);
  }

  /** Events up to `head` exist: loads the missing ones. */
  loadUpTo(head: Seq): void {
    this.head = Math.max(this.head, head);
    this.target = Math.max(this.target, head);
    if (this.isComplete || this.repairing) return;
    void this.repair();
  }

  get isComplete(): boolean {
    return this.log.last >= this.target;
  }

  /** The next connection replays from `log.last`, so missing events need not be loaded. */
  cancelRepair(): void {
    this.repair_id += 1;
    this.repairing = false;
    this.held.clear();
    this.target = this.log.last;
  }

  /**
   * Loads a page of the gap that contains `seq`: its newest events (`before`), or its oldest ones
   * (`after`). Rejects with the error of the request.
   */
  async fillGap(seq: Seq, side: "before" | "after"): Promise<void> {
    const gap = this.log.pieces.find((piece) => seq >= piece.from && seq <= piece.to);
    if (gap?.kind !== "gap") return;
    const key = `${side}:${side === "before" ? gap.to : gap.from}`;
    if (this.filling.has(key)) return;
    this.filling.add(key);
    this.options.changed(this);
    try {
      const position = side === "before" ? { before: gap.to + 1 } : { after: gap.from - 1 };
      const limit = Math.min(SCROLL_PAGE_EVENTS, gap.to - gap.from + 1);
      const skipReplies = limit === SCROLL_PAGE_EVENTS && this.isInLongThread(position);
      this.fill(await this.options.page({ ...position, ...(skipReplies && { skipReplies }) }, limit), skipReplies);
    } finally {
      this.filling.delete(key);
      this.options.changed(this);
    }
  }

  /**
   * Loads an event and its neighbours, unless it is loaded already. Returns whether the event
   * exists. Rejects with the error of the request.
   */
  async loadAround(seq: Seq): Promise<boolean> {
    if (seq < 1 || seq > this.head) return false;
    if (this.log.find(seq) === undefined && seq <= this.log.last) {
      const before = seq + JUMP_EVENTS_AROUND + 1;
      const page = await this.options.page({ before }, 2 * JUMP_EVENTS_AROUND);
      this.fill(page);
      this.options.changed(this);
    }
    return this.log.find(seq) !== undefined;
  }

  /** The end of a gap among the newest events. A lazy start leaves one in each room but the open one. */
  get missingLatest(): Seq | undefined {
    const { pieces, last } = this.log;
    const to = pieces.findLast(({ kind }) => kind === "gap")?.to;
    // Below the head, a replay is still bringing them.
    return to !== undefined && last >= this.head && last - to < REPLAY_EVENTS_AFTER_GAP ? to : undefined;
  }

  /** Loads the events that a replay would have brought. Rejects with the error of the request. */
  async loadLatest(): Promise<void> {
    for (let to = this.missingLatest; to !== undefined; to = this.missingLatest) {
      this.fill(await this.options.page({ before: to + 1 }, REPLAY_EVENTS_AFTER_GAP));
      this.options.changed(this);
      if (this.missingLatest === to) throw new RequestFailed("behind", "the newest events are missing", true);
    }
  }

  /**
   * Whether nearly all loaded events next to a page are replies. Elsewhere a page includes its replies, because the
   * room shows who wrote them and when.
   */
  private isInLongThread(position: PagePosition): boolean {
    const near = Array.from({ length: REPLAY_EVENTS_AFTER_GAP }, (_, distance) =>
      this.log.find("after" in position ? position.after - distance : position.before + distance),
    ).filter((event) => event !== undefined);
    return near.filter((event) => event.kind === "message" && event.thread_only).length > 0.8 * near.length;
  }

  private fill({ events }: Page, skipsReplies = false): void {
    if (!(skipsReplies ? isAscending : isRun)(events)) return;
    for (const event of this.log.fill(events)) this.added(event, true);
  }

  private added(event: RoomEvent, isHistory = false): void {
    if (event.seq > this.details_seq) {
      this.details_seq = event.seq;
      this.updateDetails(event);
    }
    this.options.added(this, event, isHistory);
  }

  private updateDetails(event: RoomEvent): void {
    switch (event.kind) {
      case "joined":
      case "added":
        if (this.kind !== "direct") this.members += 1;
        return;
      case "left":
      case "removed":
        this.members -= 1;
        if (this.managers.includes(event.author.id)) this.managers = this.managers.filter((id) => id !== event.author.id);
        return;
      case "managers":
        this.managers = event.managers ?? [];
        return;
      case "renamed":
        this.name = event.name;
        return;
      case "topic":
        this.topic = event.topic;
        return;
      case "controls":
        this.controls = event.controls;
        return;
      case "made_private":
        this.kind = "private";
        return;
      case "archived":
      case "restored":
        this.archived = event.kind === "archived";
        return;
    }
  }

  private trim(): void {
    if (this.is_scrolled_up || this.log.loaded_count <= ROOM_EVENTS_MAX) return;
    this.log.trimOldest(ROOM_EVENTS_KEPT);
    this.threadCopies = [];
  }

  private drainHeld(): void {
    for (
      let next = this.held.get(this.log.last + 1);
      next;
      next = this.held.get(this.log.last + 1)
    ) {
      this.held.delete(next.seq);
      this.log.append(next);
      this.added(next);
    }
    for (const seq of this.held.keys()) if (seq <= this.log.last) this.held.delete(seq);
  }

  private async repair(): Promise<void> {
    const repair_id = this.repair_id;
    this.repairing = true;
    let attempt = 0;
    while (!this.isComplete) {
      if (this.target - this.log.last > REPLAY_EVENTS_MAX) {
        this.gap(this.target - REPLAY_EVENTS_AFTER_GAP);
      }
      const before = this.log.last;
      let retryMs: number | undefined;
      const page = await this.options.page({ after: before }, PAGE_EVENTS_MAX).catch((error: unknown) => {
        retryMs = retryMsOf(error);
      });
      if (repair_id !== this.repair_id) return;
      if (page !== undefined) this.appendPage(page);
      if (this.log.last > before) {
        attempt = 0;
        continue;
      }
      // The gateway is unreachable, or its replica is behind.
      await this.sleep(backoffMs(attempt, this.options.random, retryMs));
      attempt += 1;
      if (repair_id !== this.repair_id) return;
    }
    this.repairing = false;
    this.options.repaired(this);
  }

  private appendPage(page: Page): void {
    if (!isRun(page.events)) return;
    for (const event of page.events) {
      if (this.log.append(event) === "appended") this.added(event);
    }
    this.drainHeld();
    this.options.changed(this);
  }

  private sleep(delay_ms: number): Promise<void> {
    return new Promise((resolve) => this.options.clock.after(delay_ms, resolve));
  }
}

/** The people of a direct room stay the same. When it is reported to the first of them, the others are
 *  not counted yet. */
function membersOf({ kind, members, people }: Joined): number {
  return kind === "direct" && people !== undefined ? people.length : members;
}
