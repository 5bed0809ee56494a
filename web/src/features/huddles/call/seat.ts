// This tab's seat in a huddle: joining, the heartbeat, fresh TURN credentials, and when to hang up.

import type { Clock } from "../../../core/clock/clock.ts";
import type { BestEffortFrame, RoomId } from "../../../core/protocol/event.ts";
import type { RequestFailed } from "../../../core/protocol/history.ts";
import type { ErrorCode, HuddleJoined, HuddleParticipant, HuddleRejection } from "../../../generated/api.ts";
import type { EndReason } from "./state.ts";

export interface SeatOptions {
  clock: Clock;
  room: RoomId;
  /** Whether the room is a direct conversation with one other person. */
  isOneToOne: boolean;
  join(): Promise<HuddleJoined>;
  send(frame: BestEffortFrame): void;
  /** `ticket` has changed. */
  renewed(): void;
  ended(reason?: EndReason): void;
}

export const HEARTBEAT_MS = 5_000;
const RETRY_MS = 1_000;
export const JOIN_MS_MAX = 20_000;
export const RING_MS = 45_000;
/** Shorter than the 45 s after which the server ends an empty huddle, so that a late return starts no new one. */
export const ISOLATION_MS_MAX = 40_000;
/** After a sleep, connections look alive for several seconds. */
export const WAKE_MS = 10_000;
/** Half the lifetime of TURN credentials, so that an ICE restart always has valid ones. */
export const TICKET_MS = 30 * 60_000;

const REASONS: Partial<Record<ErrorCode, EndReason>> = {
  forbidden: "forbidden",
  huddle_full: "full",
  not_found: "access_lost",
  not_member: "access_lost",
  room_archived: "access_lost",
  turn_missing: "turn_missing",
  unauthenticated: "access_lost",
};

export class Seat {
  /** The latest response to joining, but with the first peer id. */
  ticket: HuddleJoined | undefined;
  /** Whether the gateway has ever listed this tab. */
  wasSeated = false;

  private readonly options: SeatOptions;
  private isSeated = false;
  private isAnswered = false;
  private isJoining = false;
  private isClosed = false;
  private joinAtMs = 0;
  private beatAtMs = 0;
  private seatedAtMs = 0;
  private awakeAtMs = 0;
  private updatedAtMs: number;
  /** When this tab last had a seat or a connected peer. */
  private contactAtMs: number;

  constructor(options: SeatOptions) {
    this.options = options;
    this.updatedAtMs = this.contactAtMs = options.clock.now();
  }

  /**
   * Call it about once a second, and when the list changes. `people` is undefined while the socket is disconnected.
   * Returns whether this tab has a seat.
   */
  update(people: readonly HuddleParticipant[] | undefined, hasConnection: boolean): boolean {
    const now = this.options.clock.now();
    // A laptop that opens hours later must not turn its microphone on in a huddle. If only the page was blocked, as
    // by a print dialog, the peers are still connected afterwards.
    if (now - this.updatedAtMs > ISOLATION_MS_MAX) this.awakeAtMs = now + WAKE_MS;
    this.updatedAtMs = now;
    if (this.isClosed || now < this.awakeAtMs) return false;
    if (!hasConnection && now - this.contactAtMs > (this.wasSeated ? ISOLATION_MS_MAX : JOIN_MS_MAX))
      return this.end(this.wasSeated ? "interrupted" : "unavailable");

    this.isSeated = people?.some(({ peer }) => peer === this.ticket?.peer) ?? false;
    if (this.isSeated || hasConnection) this.contactAtMs = now;
    if (this.isSeated && !this.wasSeated) this.seatedAtMs = now;
    this.wasSeated ||= this.isSeated;
    this.isAnswered ||= this.isSeated && (people?.length ?? 0) > 1;
    if (this.options.isOneToOne && this.wasSeated && !this.isAnswered && now - this.seatedAtMs >= RING_MS)
      return this.end("no_answer");

    if (now >= this.joinAtMs) void this.join();
    if (people === undefined) this.beatAtMs = 0;
    else if (now - this.beatAtMs >= (this.isSeated ? HEARTBEAT_MS : RETRY_MS)) this.beat();
    return this.isSeated;
  }

  rejected(reason: HuddleRejection, hasConnection: boolean): void {
    // Before that, the frame is about an earlier call.
    if (this.ticket === undefined) return;
    if (reason !== "ended") this.end(reason === "not_member" ? "access_lost" : reason);
    // After a long outage, the server has ended a huddle whose participants are still talking.
    else if (hasConnection || !this.wasSeated) this.renew();
    // A new huddle would ring again.
    else this.end();
  }

  /** Joins again at the next update, for the current huddle and settings. */
  renew(): void {
    this.joinAtMs = 0;
  }

  close(): void {
    this.isClosed = true;
    if (this.ticket !== undefined) this.options.send({ t: "huddle_leave" });
  }

  private async join(): Promise<void> {
    if (this.isJoining) return;
    const { clock } = this.options;
    this.isJoining = true;
    this.joinAtMs = clock.now() + TICKET_MS;
    try {
      const ticket = await this.options.join();
      if (this.isClosed) return;
      this.ticket = { ...ticket, peer: this.ticket?.peer ?? ticket.peer };
      this.beat();
      this.options.renewed();
    } catch (error) {
      const { code, retryMs = 0 } = error as RequestFailed;
      const reason = code === "rate_limited" && !this.wasSeated ? "too_often" : REASONS[code];
      if (reason !== undefined && !(reason === "full" && this.isSeated)) this.end(reason);
      else this.joinAtMs = clock.now() + Math.max(retryMs, this.wasSeated ? HEARTBEAT_MS : RETRY_MS);
    } finally {
      this.isJoining = false;
    }
  }

  private beat(): void {
    if (this.ticket === undefined) return;
    const { room, clock, send } = this.options;
    const { seq, peer } = this.ticket;
    this.beatAtMs = clock.now();
    // `take` is repeated until it has worked. Later it would take the seat back from the user's next device.
    send({ t: "huddle_here", room, seq, peer, ...(!this.wasSeated && { take: true }) });
  }

  private end(reason?: EndReason): false {
    if (!this.isClosed) this.options.ended(reason);
    return false;
  }
}
