// Read markers: up to which event the user has read each room.
//
// A marker moves at once on this device and is then sent to the cluster, at most once per room and
// second. It moves forward by reading, and back when the user marks messages as unread.
// In: `ready`, `uev`, what the user has seen. Out: `read` requests, requests for unread counts.
// Tests: test/core/sync/unread.test.ts

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import type { Joined } from "../../generated/api.ts";
import { backoffMs } from "../socket/backoff.ts";
import { isBulk } from "./current-message.ts";
import type { RoomId, Seq } from "../protocol/event.ts";
import { retryMsOf } from "../protocol/history.ts";
import { READ_INTERVAL_MS, READS_IN_FLIGHT_MAX } from "../protocol/limits.ts";
import type { RoomSync } from "./room-sync.ts";
import { computeUnread, type GatewayCount, recountDelayMs, type Unread } from "./unread.ts";

interface Marker {
  /** The position on this device. */
  read: Seq;
  /** How the user moved it. Undefined once the cluster has it. */
  change?: "read" | "unread" | undefined;
  /** The position that the cluster has. */
  committed: Seq;
  gateway_count?: GatewayCount;
  in_flight: boolean;
  not_before_ms: number;
}

export interface ReadMarkersOptions {
  clock: Clock;
  random: Random;
  own_id: number;
  /**
   * Resolves when the marker is committed; rejects when it is refused. `unread`: sets it back to
   * `seq`; otherwise the cluster only moves it forward.
   */
  send(room: RoomId, seq: Seq, unread: boolean): Promise<unknown>;
  /** Asks the gateway to submit the markers that it holds back: docs/protocol.md 2.7. */
  hurry(): void;
  /** Loads the user's rooms with markers and unread counts. */
  loadCounts(): Promise<readonly Joined[]>;
  /** The marker or the unread count of the room changed. */
  changed(room: RoomId): void;
}

export class ReadMarkers {
  /** The people whose direct messages do not count as mentions. */
  blocked: ReadonlySet<number> = new Set();
  private readonly options: ReadMarkersOptions;
  private readonly markers = new Map<RoomId, Marker>();
  /** The markers that the user has moved and the cluster may not have yet, in the order of sending. */
  private readonly moved = new Map<RoomId, Marker>();
  private cancelSend: Cancel | undefined;
  private cancelLoad: Cancel | undefined;
  /** Whether a marker was set back since the counts were requested, whose markers may then be too high. */
  private wasSetBack = false;
  private failedLoads = 0;

  constructor(options: ReadMarkersOptions) {
    this.options = options;
  }

  /** The last event that the user has read. */
  of(room: RoomId): Seq {
    return this.markers.get(room)?.read ?? 0;
  }

  /** Takes over the marker and the count of a room from a new connection. */
  update(joined: Joined): void {
    const committed = joined.read ?? 0;
    const known = this.markers.get(joined.id);
    if (known === undefined) {
      this.markers.set(joined.id, {
        read: committed,
        committed,
        in_flight: false,
        not_before_ms: 0,
      });
    } else {
      setCommitted(known, committed);
    }
    this.counted(joined);
    if (known !== undefined && known.read !== known.committed) this.pump();
  }

  /** The cluster reports a new position, from this device or another one. */
  markerMoved(room: RoomId, seq: Seq, unread = false): void {
    const known = this.markers.get(room);
    if (known === undefined) return;
    const before = known.read;
    this.wasSetBack ||= unread;
    setCommitted(known, unread ? seq : Math.max(known.committed, seq));
    if (known.read !== before) this.options.changed(room);
  }

  /** The user wants to read everything after `seq` again. */
  markUnread(room: RoomId, seq: Seq): void {
    const known = this.markers.get(room);
    if (known === undefined || seq >= known.read) return;
    known.read = seq;
    known.change = "unread";
    this.moved.set(room, known);
    known.not_before_ms = 0;
    if (known.in_flight) this.options.hurry();
    this.options.changed(room);
    this.pump();
  }

  /** The user has seen everything up to `seq` on this device. */
  markRead(room: RoomId, seq: Seq): void {
    const known = this.markers.get(room);
    if (known === undefined || seq <= known.read) return;
    known.read = seq;
    known.change = "read";
    this.moved.set(room, known);
    this.options.changed(room);
    this.pump();
  }

  remove(room: RoomId): void {
    this.markers.delete(room);
    this.moved.delete(room);
  }

  /** The unread count. While it is unknown, the latest known one is returned with `more`. */
  unread(room: RoomSync): Unread {
    if (room.is_system || room.isPreview) return { count: 0, more: false, mentions: 0 };
    const marker = this.markers.get(room.id);
    const { pieces } = room.log;
    const own_id = this.options.own_id;
    const read = marker?.read ?? 0;
    const gateway_count = marker?.gateway_count;
    const blocked = room.kind === "direct" ? this.blocked : undefined;
    const unread = computeUnread({ pieces, head: room.head, read, own_id, gateway_count, blocked });
    if (unread !== undefined) return unread;
    this.scheduleLoad(room);
    // During an import the count is unknown again and again, although nothing becomes unread.
    const more = !isBulk(room.log.find(room.log.last));
    return { count: gateway_count?.count ?? 0, more, mentions: gateway_count?.mentions ?? 0 };
  }

  /** Sends the next markers at once, because the page is being closed. */
  flush(): void {
    for (const marker of this.moved.values()) {
      marker.not_before_ms = 0;
      // The answer to the marker before can take seconds.
      if (marker.change === "read") marker.in_flight = false;
    }
    this.pump();
  }

  close(): void {
    this.cancelSend?.();
    this.cancelLoad?.();
  }

  private pump(): void {
    const { clock } = this.options;
    this.cancelSend?.();
    this.cancelSend = undefined;
    const now_ms = clock.now();
    let next_ms = Infinity;
    let active = 0;
    for (const [room, marker] of this.moved) {
      if (marker.read === marker.committed && !marker.in_flight) {
        if (marker.change === undefined) this.moved.delete(room);
        continue;
      }
      if (++active > READS_IN_FLIGHT_MAX) break;
      if (marker.in_flight) continue;
      if (marker.not_before_ms > now_ms) next_ms = Math.min(next_ms, marker.not_before_ms);
      else this.send(room, marker);
    }
    if (next_ms < Infinity)
      this.cancelSend = clock.after(next_ms - now_ms, () => this.pump());
  }

  private send(room: RoomId, marker: Marker): void {
    const seq = marker.read;
    const unread = seq < marker.committed;
    marker.in_flight = true;
    marker.not_before_ms = this.options.clock.now() + READ_INTERVAL_MS;
    this.options
      .send(room, seq, unread)
      // A permanent error, for example because the user left the room: not repeated.
      .catch(() => undefined)
      .then(() => {
        marker.in_flight = false;
        setCommitted(marker, unread ? seq : Math.max(marker.committed, seq));
        this.pump();
      });
  }

  /** The marker may have moved since the gateway counted. */
  private counted(joined: Joined): void {
    const marker = this.markers.get(joined.id);
    const counts = joined.without_threads ?? joined;
    if (marker !== undefined && marker.read === (joined.read ?? 0))
      marker.gateway_count = {
        read: marker.read,
        head: joined.head,
        count: counts.unread ?? 0,
        more: counts.unread_more ?? false,
        mentions: counts.mentions ?? 0,
      };
    this.options.changed(joined.id);
  }

  private scheduleLoad({ members }: RoomSync): void {
    if (this.cancelLoad !== undefined) return;
    this.cancelLoad = this.options.clock.after(recountDelayMs(members, this.options.random), () => {
      this.wasSetBack = false;
      void this.options
        .loadCounts()
        .then((rooms) => {
          this.failedLoads = 0;
          this.cancelLoad = undefined;
          for (const joined of rooms) {
            // The cluster counts from a marker that it has moved past imported history, and sends no event for that.
            if (!this.wasSetBack) this.markerMoved(joined.id, joined.read ?? 0);
            this.counted(joined);
          }
        })
        .catch((error: unknown) => {
          const { clock, random, changed } = this.options;
          this.cancelLoad = clock.after(backoffMs(this.failedLoads++, random, retryMsOf(error)), () => {
            this.cancelLoad = undefined;
            // The view asks again, and a count that is still unknown starts the next load.
            for (const room of this.markers.keys()) changed(room);
          });
        });
    });
  }
}

/** While the cluster does not have the user's latest position, only reading elsewhere changes it. */
function setCommitted(marker: Marker, committed: Seq): void {
  marker.committed = committed;
  if (marker.change === undefined) marker.read = committed;
  else if (marker.change === "read") marker.read = Math.max(marker.read, committed);
  if (marker.read === committed && !marker.in_flight) marker.change = undefined;
}
