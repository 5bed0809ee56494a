// Random schedules of messages, disconnects, reloads with and without the history on the device, lag,
// lost quorums and lost frames on a simulated clock.
// The invariants hold after every step. After all faults have ended, each message
// of the user is in its room exactly once and in order, and the page knows all events. A failing
// schedule is printed with its seed, which replays it.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import type { ServerFrame } from "../../../src/generated/api.ts";
import { FakeClock, seededRandom } from "../../fakes/clock.ts";
import { Device, ME } from "../../fakes/device.ts";
import type { Arrival } from "../../fakes/gateway.ts";
import { Invariants } from "./invariants.ts";

const ROOMS = [1, 2];
const room = fc.constantFrom(...ROOMS);

type Action =
  | { do: "write"; room: number }
  | { do: "other"; room: number; count: number }
  | { do: "wait"; ms: number }
  | { do: "cut"; code: number }
  | { do: "unreachable" | "reachable" | "silent" | "responsive" }
  | { do: "quorum lost" | "quorum back" }
  | { do: "http down" | "http up" }
  | { do: "lag" | "reload" | "probe" }
  | { do: "save" | "revisit" }
  | { do: "scroll"; room: number; side: "before" | "after" };

const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant("write" as const), room }) },
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant("other" as const),
      room,
      count: fc.constantFrom(1, 2, 60, 600),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant("wait" as const),
      ms: fc.constantFrom(1, 7, 40, 900, 20_000),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant("cut" as const),
      code: fc.constantFrom(1006, 4400, 4409, 4413),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constantFrom(
        ...(["unreachable", "reachable", "silent", "responsive", "quorum lost", "quorum back"] as const),
        ...(["http down", "http up", "lag", "reload", "probe"] as const),
      ),
    }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constantFrom("save" as const, "revisit" as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant("scroll" as const),
      room,
      side: fc.constantFrom("before" as const, "after" as const),
    }),
  },
);

/** Drops, repeats or delays events and answers, but no frames of the handshake. */
function mangler(seed: number, rate: number): (frame: ServerFrame) => Arrival[] {
  const random = seededRandom(seed);
  return (frame) => {
    const stream =
      frame.t === "ev" || frame.t === "ack" || frame.t === "state" || frame.t === "live";
    if (!stream || random() >= rate) return [{ frame, later_ms: 0 }];
    const fate = random();
    if (fate < 0.4) return [];
    if (fate < 0.7)
      return [
        { frame, later_ms: 0 },
        { frame, later_ms: Math.floor(random() * 50) },
      ];
    return [{ frame, later_ms: Math.floor(random() * 200) }];
  };
}

async function play(device: Device, step: Action, written: Map<number, string[]>): Promise<void> {
  const { engine, gateway, cluster, clock } = device;
  switch (step.do) {
    case "write": {
      const bodies = written.get(step.room) ?? [];
      const body = `own ${bodies.length}`;
      written.set(step.room, [...bodies, body]);
      await engine.send(step.room, body);
      return;
    }
    case "other":
      return device.otherWrites(step.room, step.count);
    case "wait":
      return clock.advance(step.ms);
    case "cut":
      return gateway.cut(step.code);
    case "unreachable":
    case "reachable":
      gateway.reachable = step.do === "reachable";
      return;
    case "silent":
    case "responsive":
      gateway.silent = step.do === "silent";
      return;
    case "quorum lost":
    case "quorum back":
      cluster.quorum = step.do === "quorum back";
      return gateway.announce();
    case "http down":
    case "http up":
      device.http_down = step.do === "http down";
      return;
    case "lag":
      return gateway.lag();
    case "reload":
      return device.reload();
    case "save":
      return device.save();
    case "revisit":
      return device.revisit();
    case "probe":
      return engine.probe();
    case "scroll": {
      const gap = engine.rooms.get(step.room)?.log.pieces.find((piece) => piece.kind === "gap");
      if (gap !== undefined)
        await engine.rooms
          .get(step.room)
          ?.fillGap(gap.to, step.side)
          .catch(() => {});
      return;
    }
  }
}

test("property: the invariants hold at every step, and each message is committed once", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(action, { minLength: 1, maxLength: 40 }),
      fc.integer(),
      fc.constantFrom(0, 0.1, 0.5),
      async (schedule, seed, rate) => {
        const clock = new FakeClock();
        const device = new Device(clock, seed, ROOMS);
        device.gateway.mangle = mangler(seed, rate);
        const invariants = new Invariants(device);
        const written = new Map<number, string[]>();
        device.startIn(1);
        for (const step of schedule) {
          await play(device, step, written);
          invariants.check();
        }
        await heal(device, invariants);
        for (const id of ROOMS) {
          const truth = device.cluster.events(id);
          const own = truth.flatMap((event) =>
            event.kind === "message" && event.author.id === ME.id ? [event.body] : [],
          );
          assert.deepEqual(own, written.get(id) ?? [], "exactly once, in the order of writing");
          assert.equal(
            device.engine.rooms.get(id)?.log.last,
            truth.length,
            "the page knows the whole sequence",
          );
        }
        assert.deepEqual(device.engine.outbox.entries, [], "nothing is left in the outbox");
        assert.deepEqual(device.storage.rows, [], "nothing is left on the device");
        device.engine.stop();
      },
    ),
    // A fixed seed by default, so that all changes are tested with the same schedules.
    {
      numRuns: Number(process.env["RUNS"] ?? 300),
      seed: Number(process.env["SEED"] ?? 20_261_123),
    },
  );
});

/** Ends all faults. Closes the connection once, because it may have lost frames. */
async function heal(device: Device, invariants: Invariants): Promise<void> {
  const { gateway, cluster, clock } = device;
  gateway.mangle = (frame) => [{ frame, later_ms: 0 }];
  gateway.reachable = true;
  gateway.silent = false;
  cluster.quorum = true;
  device.http_down = false;
  gateway.announce();
  gateway.cut();
  for (let n = 0; n < 20; n += 1) {
    await clock.advance(5_000);
    invariants.check();
  }
}
