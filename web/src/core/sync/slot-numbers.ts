// Asks the gateway for the slot numbers of the replicas while they are shown: docs/protocol.md 2.11.
// Not part of the first load. Tests: test/core/sync/slot-numbers.test.ts

import type { Cluster } from "../../generated/api.ts";
import type { Engine } from "./engine.ts";

export class SlotNumbers {
  private readonly engine: Pick<Engine, "sendIfConnected">;

  constructor(engine: Pick<Engine, "sendIfConnected">) {
    this.engine = engine;
  }

  /** Call it with each state from the socket, because every new connection starts without the numbers. */
  received(cluster: Cluster | undefined): void {
    const lacksNumbers = cluster?.replicas.some(
      ({ role, decided }) => role !== "unreachable" && decided === undefined,
    );
    if (lacksNumbers) this.engine.sendIfConnected({ t: "slots", on: true });
  }

  close(): void {
    this.engine.sendIfConnected({ t: "slots", on: false });
  }
}
