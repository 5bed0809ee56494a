import assert from "node:assert/strict";
import { test } from "node:test";

import { isSilenced } from "../../../src/core/store/blocked.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device, ME, OTHER } from "../../fakes/device.ts";

test("silences a blocked person in direct conversations only", () => {
  const event = { kind: "joined", seq: 1, slot: 1, ts: 0, author: OTHER } as const;
  const kinds = ["direct", "private", "public"] as const;
  assert.deepEqual(
    kinds.map((kind) => isSilenced(new Set([OTHER.id]), { kind }, event)),
    [true, false, false],
  );
  assert.equal(isSilenced(new Set([ME.id]), { kind: "direct" }, event), false);
});

test("hides a conversation until a user event or a new connection shows it again", async () => {
  const clock = new FakeClock();
  const { engine, gateway } = new Device(clock);
  engine.start();
  await clock.advance(100);
  const seen: unknown[] = [];
  for (const change of [{ hidden: true }, {}, { hidden: true }]) {
    gateway.push({ t: "uev", useq: 1, wishes: { room: 1, level: "mentions", favourite: false, ...change } });
    await clock.advance(100);
    seen.push(engine.rooms.get(1)?.hidden);
  }
  gateway.cut();
  await clock.advance(1_000);
  assert.deepEqual([...seen, engine.rooms.get(1)?.hidden], [true, false, true, false]);
});
