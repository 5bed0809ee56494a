// Keeps a poll's result current while a card shows it.
//
// An event only says that the result has changed. A large poll also sends no event for `refresh_ms` after each
// one, so the result is read once more when that time has passed. Tests: test/features/polls/live-result.test.ts

import { signal } from "@preact/signals";

import type { Cancel } from "../../core/clock/clock.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { ConnectionStatus } from "../../core/socket/connection.ts";
import { Loader, type LoaderOptions } from "../../core/store/loader.ts";
import type { PollResult } from "../../generated/api.ts";

/** The pause after a response that was already out of date when it arrived. */
const REPEAT_MS_MIN = 250;

export interface LiveResultOptions extends LoaderOptions {
  read(minSlot: number): Promise<PollResult>;
  /** The time over which the room's members spread the reads that one event causes. */
  spreadMs(): number;
  /** Whether a new poll has just reached all members at once. Otherwise the first read is not delayed. */
  isNew: boolean;
}

export class LiveResult {
  readonly result = signal<PollResult | undefined>(undefined);
  private watchers = 0;
  private loader: Loader | undefined;
  private unsubscribe: Cancel | undefined;
  private cancelTimer: Cancel | undefined;
  private isReading = false;
  /** The latest event that may have changed the result. */
  private lastEvent = 0;
  /** The connection that was open at the last check. Votes may have been missed between two connections. */
  private connection: ConnectionStatus | undefined;
  /** Counts the calls of `invalidate`. The result reflects the first `covered` of them. */
  private invalidations = 1;
  private covered = 0;
  /** When the first change arrived that the result lacks. Later changes do not postpone the read. */
  private outdatedSinceMs: number | undefined;
  /** The latest time at which a period without events may have begun. */
  private changedMs = 0;
  /** When the request for the current result was sent. */
  private requestedMs = 0;
  private jitter: number;

  constructor(private readonly options: LiveResultOptions) {
    this.jitter = options.isNew ? options.random() : 0;
  }

  /** Keeps the result current until the returned function is called. */
  watch(): Cancel {
    if (this.watchers++ === 0) {
      this.loader = new Loader(this.options, () => this.readAndPlan());
      this.unsubscribe = this.options.status.subscribe((status) => {
        if (status.kind !== "ready" || status === this.connection) return this.plan();
        this.connection = status;
        this.invalidate();
      });
    }
    return () => {
      if (--this.watchers > 0) return;
      this.unsubscribe?.();
      this.loader?.stop();
      this.isReading = false;
      this.plan();
    };
  }

  /** The event `seq` has changed the result, or may have. */
  changed(seq: Seq): void {
    if (seq <= this.lastEvent) return;
    this.lastEvent = seq;
    this.changedMs = this.options.clock.now();
    this.plan();
  }

  /** The result may have changed without an event. */
  invalidate(): void {
    this.invalidations += 1;
    this.changedMs = this.options.clock.now();
    this.plan();
  }

  /** Reads the result at once. */
  read(): Promise<void> {
    return this.accept(() => this.options.read(this.result.peek()?.slot ?? 0));
  }

  /** Sends a request, such as a vote, and shows the result in the response unless it is older. */
  async accept(send: () => Promise<PollResult>): Promise<void> {
    const { invalidations } = this;
    const requestedMs = this.options.clock.now();
    const result = await send();
    if (result.slot < (this.result.peek()?.slot ?? 0)) return;
    this.covered = invalidations;
    this.requestedMs = requestedMs;
    this.outdatedSinceMs = undefined;
    this.jitter = this.options.random();
    this.result.value = result;
    this.plan();
  }

  private async readAndPlan(): Promise<void> {
    const before = this.result.peek();
    await this.read();
    this.isReading = false;
    // Without a pause, a lagging replica or a burst of votes would cause a tight loop of requests.
    const isBehind = this.result.peek() === before || (this.result.peek()?.head ?? 0) < this.lastEvent;
    this.plan(isBehind ? REPEAT_MS_MIN : 0);
  }

  private plan(delayMsMin = 0): void {
    this.cancelTimer?.();
    const { clock, status } = this.options;
    if (this.watchers === 0 || this.isReading || status.peek().kind !== "ready") return;
    const dueMs = this.dueMs();
    if (dueMs === undefined) return;
    this.cancelTimer = clock.after(Math.max(delayMsMin, dueMs - clock.now()), () => {
      this.isReading = true;
      void this.loader?.load();
    });
  }

  /** When to read next. Undefined if the result is current. */
  private dueMs(): number | undefined {
    const result = this.result.peek();
    if (result?.closed_ms !== undefined) return undefined;
    const quietMs = result?.refresh_ms ?? 0;
    const delayMs = this.jitter * Math.max(quietMs, this.options.spreadMs());
    if (result === undefined || this.covered < this.invalidations || result.head < this.lastEvent) {
      this.outdatedSinceMs ??= this.options.clock.now();
      return this.outdatedSinceMs + delayMs;
    }
    const quietEndMs = this.changedMs + quietMs;
    const mayLackVotes = quietMs > 0 && this.requestedMs < quietEndMs;
    return mayLackVotes ? quietEndMs + delayMs : undefined;
  }
}
