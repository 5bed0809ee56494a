// Keeps a connection to one peer: signalling, ICE restarts, and a new connection when a restart does not help.
//
// Only one side offers, so offers never collide. The offerer repeats its description until the connection works,
// and the answerer replies to each copy.

import type { Cancel, Clock } from "../../../core/clock/clock.ts";
import type { Description, Signal } from "./messages.ts";
import type { CallParticipant } from "./state.ts";

/** The part of `PeerConnection` that a link controls. */
export interface Negotiable {
  /** `down` may recover by itself, `failed` needs an ICE restart, and `closed` is final. */
  readonly state: "up" | "down" | "failed" | "closed";
  /** Undefined while the description of the latest round is being created. */
  readonly local: Pick<Description, "sdp" | "candidates"> | undefined;
  /** Each call after the first one is an ICE restart. */
  offer(): void;
  /** Applies an answer, or applies an offer and answers it. */
  accept(sdp: string): void;
  addCandidates(candidates: readonly string[]): void;
  close(): void;
}

export interface LinkOptions<Connection> {
  clock: Clock;
  isOfferer: boolean;
  /** The connection calls `described` when `local` changes. */
  open(described: () => void): Connection;
  send(signal: Signal): void;
}

const REPEAT_MS = 2_000;
/** Collects the candidates that arrive together into one signal. */
const BATCH_MS = 50;
/** Most interruptions end by themselves within this time. */
const RESTART_AFTER_MS = 2_000;
export const ATTEMPT_MS = 15_000;
/** Limits the work that a peer can cause. An honest one repeats what is dropped. */
const SIGNALS_PER_TICK_MAX = 8;

/** Shared by all links, because the peer may remember the connection of an earlier link. */
let connectionCount = 0;

export class Link<Connection extends Negotiable> {
  connection: Connection | undefined;

  private readonly options: LinkOptions<Connection>;
  private id = 0;
  private round = 0;
  private isAnswered = false;
  private wantsRestart = false;
  private wasUp = false;
  /** Whether the connection has worked since the round was answered. */
  private hasRoundWorked = false;
  private upAtMs: number;
  private roundAtMs = 0;
  private sentAtMs = 0;
  private signalCount = 0;
  private cancelBatch: Cancel | undefined;

  constructor(options: LinkOptions<Connection>) {
    this.options = options;
    this.upAtMs = options.clock.now();
  }

  get isUp(): boolean {
    return this.connection?.state === "up";
  }

  /** Whether only signalling can bring the connection back. */
  get isBroken(): boolean {
    return !this.isUp && this.connection?.state !== "down";
  }

  get status(): CallParticipant["connection"] {
    if (this.isUp) return "connected";
    if (this.options.clock.now() - this.upAtMs >= ATTEMPT_MS) return "failed";
    return this.wasUp ? "reconnecting" : "connecting";
  }

  /** Call it about once a second. Without signalling, the connection is left alone, because it may recover. */
  tick(canSignal: boolean): void {
    const now = this.options.clock.now();
    this.signalCount = 0;
    if (this.connection?.state === "closed") this.close();
    if (this.isUp) {
      this.upAtMs = now;
      this.wasUp = true;
      this.hasRoundWorked = this.isAnswered;
    }
    if (!canSignal) return;
    const needsRestart = this.hasRoundWorked && (this.wantsRestart || now - this.upAtMs >= RESTART_AFTER_MS);
    const isDue = now - this.sentAtMs >= REPEAT_MS;
    if (!this.options.isOfferer) {
      if (isDue && this.connection === undefined) this.send({ type: "connect" });
      else if (isDue && needsRestart) this.send({ type: "restart", connection: this.id, round: this.round });
    } else if (this.connection === undefined) this.offer(++connectionCount, 0);
    else if (needsRestart) this.offer(this.id, this.round + 1);
    else if (this.hasRoundWorked) return;
    else if (!this.isUp && now - this.roundAtMs >= ATTEMPT_MS) this.offer(++connectionCount, 0);
    else if (isDue) this.describe();
  }

  received(signal: Signal): void {
    if (++this.signalCount > SIGNALS_PER_TICK_MAX) return;
    if (this.options.isOfferer) this.receivedFromAnswerer(signal);
    else if (signal.type === "description") this.receivedOffer(signal);
  }

  /** Restarts ICE as soon as signalling works. */
  restart(): void {
    this.wantsRestart = true;
  }

  /** The next tick starts a new connection. */
  close(): void {
    this.cancelBatch?.();
    this.cancelBatch = undefined;
    this.connection?.close();
    this.connection = undefined;
    this.sentAtMs = 0;
  }

  private receivedFromAnswerer(signal: Signal): void {
    if (signal.type === "connect") {
      if (this.round > 0 || this.isAnswered) this.close();
      else this.describe();
      return;
    }
    if (signal.connection !== this.id || signal.round !== this.round) return;
    if (signal.type === "restart") this.restart();
    else this.apply(signal);
  }

  private receivedOffer(offer: Description): void {
    const isKnown = offer.connection === this.id && this.connection !== undefined;
    if (offer.connection < this.id || (isKnown && offer.round < this.round)) return;
    // A new `RTCPeerConnection` has another certificate, so it cannot continue an old connection.
    if (!isKnown && (offer.round > 0 || offer.connection === this.id)) {
      this.close();
      return;
    }
    if (!isKnown || offer.round > this.round) this.startRound(offer.connection, offer.round);
    this.apply(offer);
    this.describe();
  }

  private offer(id: number, round: number): void {
    this.startRound(id, round);
    this.connection?.offer();
  }

  private startRound(id: number, round: number): void {
    if (round === 0) {
      this.close();
      this.connection = this.options.open(() => this.describe());
    }
    this.id = id;
    this.round = round;
    this.isAnswered = this.hasRoundWorked = this.wantsRestart = false;
    this.roundAtMs = this.options.clock.now();
  }

  private apply({ sdp, candidates }: Description): void {
    if (!this.isAnswered) this.connection?.accept(sdp);
    this.isAnswered = true;
    this.connection?.addCandidates(candidates);
  }

  private describe(): void {
    this.cancelBatch ??= this.options.clock.after(BATCH_MS, () => {
      this.cancelBatch = undefined;
      const local = this.connection?.local;
      if (local !== undefined)
        this.send({ type: "description", connection: this.id, round: this.round, ...local });
    });
  }

  private send(signal: Signal): void {
    this.sentAtMs = this.options.clock.now();
    this.options.send(signal);
  }
}
