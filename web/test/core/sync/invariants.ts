// Claims C2, C3 and C6 of docs/consensus.md for a client, checked against the events of the
// cluster.

import assert from "node:assert/strict";

import type { Device } from "../../fakes/device.ts";

/** Keeps all events that were shown, to detect changes between two calls of `check`. */
export class Invariants {
  private readonly shown = new Map<string, string>();

  constructor(private readonly device: Device) {}

  check(): void {
    for (const room of this.device.engine.rooms.values()) {
      this.checkContiguous(room.id);
      this.checkUnchanged(room.id);
      this.checkShownOnce(room.id);
    }
  }

  /** C3: the log has no holes or overlaps, and its events are those of the cluster. */
  private checkContiguous(id: number): void {
    const log = this.device.engine.rooms.get(id)?.log;
    const truth = this.device.cluster.events(id);
    let expected = 1;
    for (const piece of log?.pieces ?? []) {
      assert.equal(piece.from, expected, "C3: a piece starts where the previous one ended");
      assert.ok(piece.to >= piece.from, "C3: no piece is empty");
      if (piece.kind === "loaded") {
        assert.deepEqual(
          piece.events,
          truth.slice(piece.from - 1, piece.to),
          "C3: the events of the cluster",
        );
      }
      expected = piece.to + 1;
    }
    assert.ok(expected - 1 <= truth.length, "C3: nothing after the head");
  }

  /** C6: an event that was shown never changes or moves. */
  private checkUnchanged(id: number): void {
    for (const piece of this.device.engine.rooms.get(id)?.log.pieces ?? []) {
      if (piece.kind === "gap") continue;
      for (const event of piece.events) {
        const place = `${id}/${event.seq}`;
        const content = JSON.stringify(event);
        assert.equal(this.shown.get(place) ?? content, content, "C6: a shown event has changed");
        this.shown.set(place, content);
      }
    }
  }

  /** C2: a message is either in the room or in the outbox. */
  private checkShownOnce(id: number): void {
    const cids = new Set<string>();
    for (const piece of this.device.engine.rooms.get(id)?.log.pieces ?? []) {
      if (piece.kind === "gap") continue;
      for (const event of piece.events) if (event.kind === "message") cids.add(event.cid);
    }
    for (const entry of this.device.engine.outbox.entries) {
      assert.ok(!cids.has(entry.stored.cid), "C2: a message is in the room and in the outbox");
    }
  }
}
