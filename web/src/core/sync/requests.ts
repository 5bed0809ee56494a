// Requests other than messages. Each is repeated with the same `cid` until it is answered or
// cancelled, also after a reload: they are stored like messages. Tests: test/core/sync/requests.test.ts

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import type { ClientFrame } from "../../generated/api.ts";
import type { ItemStorage, StoredItem } from "../outbox/storage.ts";
import { TabItems } from "../outbox/tab-items.ts";
import type { Tabs } from "../outbox/tabs.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { Cid, RoomId } from "../protocol/event.ts";
import { RequestFailed } from "../protocol/history.ts";
import { ANSWER_MS_MAX } from "../protocol/limits.ts";

export type RequestFrame = Exclude<
  Extract<ClientFrame, { cid: Cid }>,
  { t: "send" }
>;

/** The page shows requests that are pending for longer. */
const PENDING_SHOWN_AFTER_MS = 1_000;

const MESSAGE_LOST = new RequestFailed("not_found", "the history has changed", false);

/** The page itself moves read markers, so their requests are neither stored nor shown. */
const isMarker = ({ t }: RequestFrame) => t === "read" || t === "read_thread";

/** The user cancelled the request, so there is no error to report. */
export class RequestCancelled extends Error {}

export interface StoredRequest extends StoredItem {
  frame: RequestFrame;
  /** `Requests.history` when it was made. */
  history?: string;
}

interface PendingRequest {
  frame: RequestFrame;
  history: string | undefined;
  is_stored: boolean;
  in_flight: boolean;
  is_shown: boolean;
  attempt: number;
  not_before_ms: number;
  resolve(room: RoomId): void;
  reject(error: RequestFailed | RequestCancelled): void;
}

export interface RequestsOptions {
  clock: Clock;
  random: Random;
  storage: ItemStorage<StoredRequest>;
  tabs: Tabs;
  mayTransmit(): boolean;
  transmit(frame: ClientFrame): void;
  /** `pending` or `has_unstored` changed. */
  changed(): void;
  /** A request of an earlier page was answered, which no component waits for. */
  restored(frame: RequestFrame, error?: RequestFailed): void;
}

export class Requests {
  private readonly options: RequestsOptions;
  private readonly items: TabItems<StoredRequest>;
  private requests = new Map<Cid, PendingRequest>();
  private cancelPump: Cancel | undefined;
  private history: string | undefined;

  constructor(options: RequestsOptions) {
    this.options = options;
    const { storage, tabs } = options;
    this.items = new TabItems({ storage, tabs, adopt: (items) => this.adopt(items) });
  }

  get in_flight(): number {
    return [...this.requests.values()].filter((request) => request.in_flight).length;
  }

  /** Requests of the user that are pending for more than a second. */
  get pending(): readonly RequestFrame[] {
    return [...this.requests.values()]
      .filter((request) => request.is_shown && !isMarker(request.frame))
      .map((request) => request.frame);
  }

  /** Whether a pending request would be lost with the page, because the device did not store it. */
  get has_unstored(): boolean {
    return [...this.requests.values()].some(
      (request) => request.is_shown && !request.is_stored && !isMarker(request.frame),
    );
  }

  takeOverClosedTabs(): Promise<void> {
    return this.items.takeOverClosedTabs();
  }

  /**
   * `history`: the cluster and its restore generation. Drops requests of another one that refer to
   * messages by `seq`: after a backup that ended at event 40, event 41 is another message.
   */
  connectedTo(history: string): void {
    this.history = history;
    for (const request of [...this.requests.values()]) {
      if (!("seq" in request.frame || "thread" in request.frame) || request.history === history) continue;
      // Without a known history, the page has not been connected to another one.
      if (request.history === undefined) request.history = history;
      else this.remove(request.frame.cid)?.reject(MESSAGE_LOST);
    }
  }

  /** Deletes all requests, on sign-out. */
  discard(): Promise<void> {
    this.cancel(() => true);
    return this.items.removeAll();
  }

  /** Resolves with the room once committed; rejects if the request is refused or cancelled. */
  send(frame: RequestFrame): Promise<RoomId> {
    const { history } = this;
    return new Promise((resolve, reject) => {
      this.requests.set(frame.cid, {
        frame,
        history,
        is_stored: false,
        in_flight: false,
        is_shown: false,
        attempt: 0,
        not_before_ms: 0,
        resolve,
        reject,
      });
      if (!isMarker(frame)) this.store(frame);
      this.options.clock.after(PENDING_SHOWN_AFTER_MS, () => {
        const request = this.requests.get(frame.cid);
        if (request === undefined) return;
        request.is_shown = true;
        this.options.changed();
      });
      this.pump();
    });
  }

  /** Cancels matching requests. One in flight may still take effect; its event shows that. */
  cancel(matches: (frame: RequestFrame) => boolean): void {
    for (const { frame } of [...this.requests.values()]) {
      if (matches(frame)) this.remove(frame.cid)?.reject(new RequestCancelled());
    }
  }

  done(cid: Cid, room: RoomId): void {
    this.remove(cid)?.resolve(room);
  }

  /** Returns false if there is no such request. */
  postponed(cid: Cid, retry_ms?: number): boolean {
    const request = this.requests.get(cid);
    if (request === undefined) return false;
    request.in_flight = false;
    request.not_before_ms =
      this.options.clock.now() + backoffMs(request.attempt, this.options.random, retry_ms);
    request.attempt += 1;
    this.pump();
    return true;
  }

  /** Returns false if there is no such request. */
  refused(cid: Cid, error: RequestFailed): boolean {
    const request = this.remove(cid);
    request?.reject(error);
    return request !== undefined;
  }

  connectionLost(): void {
    for (const request of this.requests.values()) request.in_flight = false;
  }

  /**
   * Ends all back-offs, when the connection or the quorum is restored. It also repeats the requests in
   * flight, which makes the gateway submit the read markers that it holds back.
   */
  retryNow(): void {
    for (const request of this.requests.values()) {
      request.attempt = 0;
      request.not_before_ms = 0;
    }
    this.pump();
  }

  close(): void {
    this.cancelPump?.();
    this.items.close();
  }

  private store(frame: RequestFrame): void {
    const { storage, tabs } = this.options;
    const { cid } = frame;
    const item = { cid, frame, owner: tabs.own, ...(this.history && { history: this.history }) };
    const stored = this.items.run(async () => {
      if (!this.requests.has(cid)) return;
      await storage.add(item);
      const request = this.requests.get(cid);
      if (request !== undefined) request.is_stored = true;
      if (request?.is_shown === true) this.options.changed();
    });
    // The browser then asks before the page is closed.
    void stored.catch(() => {});
  }

  private adopt(items: StoredRequest[]): void {
    const { restored } = this.options;
    const found = items
      .filter(({ cid }) => !this.requests.has(cid))
      .map(({ frame, history }): [Cid, PendingRequest] => [
        frame.cid,
        {
          frame,
          history,
          is_stored: true,
          in_flight: false,
          is_shown: true,
          attempt: 0,
          not_before_ms: 0,
          resolve: () => restored(frame),
          reject: (error) => {
            if (error instanceof RequestFailed) restored(frame, error);
          },
        },
      ]);
    if (found.length === 0) return;
    this.requests = new Map([...found, ...this.requests]);
    if (this.history !== undefined) this.connectedTo(this.history);
    this.options.changed();
    this.pump();
  }

  private remove(cid: Cid): PendingRequest | undefined {
    const request = this.requests.get(cid);
    if (request !== undefined && this.requests.delete(cid) && !isMarker(request.frame)) this.items.remove(cid);
    if (request?.is_shown === true) this.options.changed();
    this.pump();
    return request;
  }

  private pump(): void {
    const { clock, mayTransmit, transmit } = this.options;
    this.cancelPump?.();
    const now_ms = clock.now();
    let next_ms = Infinity;
    const busy = new Set<unknown>();
    for (const request of this.requests.values()) {
      const { frame } = request;
      // One after the other in each room: of two names, the last one must win.
      // Threads have their own turn, because the gateway holds their read markers back.
      if ("room" in frame && frame.t !== "read") {
        const turn = "thread" in frame ? `${frame.room}/${frame.thread}` : frame.room;
        if (busy.has(turn)) continue;
        busy.add(turn);
      }
      if (request.not_before_ms <= now_ms && mayTransmit()) {
        request.in_flight = true;
        request.not_before_ms = now_ms + ANSWER_MS_MAX;
        transmit(request.frame);
      }
      if (request.not_before_ms > now_ms) next_ms = Math.min(next_ms, request.not_before_ms);
    }
    if (next_ms < Infinity) this.cancelPump = clock.after(next_ms - now_ms, () => this.pump());
  }
}
