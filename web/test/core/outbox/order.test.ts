// One person's messages arrive once and in the order in which they were written, whatever happens meanwhile.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { FakeClock } from "../../fakes/clock.ts";
import { Device } from "../../fakes/device.ts";
import "../../fakes/seed.ts";

const fileOf = (cid: string) => [{ cid, name: "photo.jpg", size: 9 }];

async function twoTabs() {
  const clock = new FakeClock();
  const first = new Device(clock);
  const second = new Device(clock, 2, [], first);
  for (const tab of [first, second]) tab.startIn(1);
  await clock.advance(100);
  return { clock, first, second };
}

test("property: texts and files from two tabs keep their order through outages and reloads", async () => {
  const action = fc.constantFrom("text", "text", "file", "upload", "offline", "online", "reload");
  const steps = fc.array(fc.tuple(action, fc.boolean(), fc.constantFrom(0, 5, 12, 300)), { size: "medium" });
  const keepsOrder = fc.asyncProperty(steps, async (all) => {
    const { clock, first, second } = await twoTabs();
    const written: string[] = [];
    for (const [index, [what, isFirst, pauseMs]] of all.entries()) {
      const tab = isFirst ? first : second;
      if (what === "text" || what === "file") {
        if (what === "file") tab.hasUploaded = false;
        written.push(`m${index}`);
        await tab.engine.send(1, `m${index}`, undefined, what === "file" ? fileOf(`f${index}`) : []);
      } else if (what === "upload") {
        tab.hasUploaded = true;
        tab.engine.outbox.pump();
      } else if (what === "reload") tab.reload();
      else tab.gateway.reachable = what === "online";
      if (what === "offline") tab.gateway.cut();
      await clock.advance(pauseMs);
    }
    for (const tab of [first, second]) {
      tab.hasUploaded = tab.gateway.reachable = true;
      tab.engine.outbox.pump();
    }
    await clock.advance(120_000);
    for (const tab of [first, second]) {
      assert.deepEqual(tab.shown(1), written);
      assert.deepEqual(tab.engine.outbox.entries, []);
    }
    assert.deepEqual(first.storage.rows, []);
  });
  await fc.assert(keepsOrder, { numRuns: 100 });
});

test("sends the earlier texts of a tab that has no connection", async () => {
  const { clock, first, second } = await twoTabs();
  first.gateway.silent = true;
  await first.engine.send(1, "question");
  await second.engine.send(1, "answer");
  await clock.advance(200);
  assert.deepEqual(second.shown(1), ["question", "answer"]);
});

test("passes an upload only when the author chooses that, and remembers the choice", async () => {
  const { clock, first } = await twoTabs();
  first.hasUploaded = false;
  await first.engine.send(1, "film", undefined, fileOf("film"));
  await first.engine.send(1, "urgent");
  await clock.advance(60_000);
  assert.deepEqual(first.shown(1), []);
  first.engine.outbox.sendFirst(first.engine.outbox.entries.find(({ isHeld }) => isHeld)?.stored.cid ?? "");
  await clock.advance(100);
  first.reload();
  await first.engine.send(1, "later");
  await clock.advance(1_000);
  assert.deepEqual(first.shown(1), ["urgent", "later"]);
});

test("stops waiting for an upload that another tab has cancelled", async () => {
  const { clock, first, second } = await twoTabs();
  first.hasUploaded = false;
  await first.engine.send(1, "film", undefined, fileOf("film"));
  await second.engine.send(1, "later");
  await clock.advance(5_000);
  assert.deepEqual(second.shown(1), []);
  first.engine.outbox.withdraw(first.engine.outbox.entries[0]?.stored.cid ?? "");
  await clock.advance(2_000);
  assert.deepEqual(second.shown(1), ["later"]);
});
