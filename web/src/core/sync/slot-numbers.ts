// Asks the gateway for the slot numbers of the replicas while they are shown: docs/protocol.md 2.11.
// Not part of the first load. Tests: test/core/sync/slot-numbers.test.ts

import type { Cluster } from "../../generated/api.ts";
import type { Engine } from "./engine.ts";

type Socket = Pick<Engine, "watchUser" | "sendIfConnected">;

export class SlotNumbers {
  private readonly engine: Socket;
  private readonly stopWatching: () => void;
  /** Whether the present connection was asked for them. */
  private hasAsked = false;

  constructor(engine: Socket) {
    this.engine = engine;
    this.stopWatching = engine.watchUser((frame) => {
      if (frame.t === "ready") this.hasAsked = false;
    });
  }

  /**
   * Call it with each state from the socket. A gateway that does not know `slots` would count the frame
   * as malformed, but it never leaves the numbers out.
   */
  received(cluster: Cluster | undefined): void {
    const lacksNumbers = cluster?.replicas.some(
      ({ role, decided }) => role !== "unreachable" && decided === undefined,
    );
    if (!lacksNumbers) return;
    this.hasAsked = true;
    this.engine.sendIfConnected({ t: "slots", on: true });
  }

  close(): void {
    this.stopWatching();
    if (this.hasAsked) this.engine.sendIfConnected({ t: "slots", on: false });
  }
}
