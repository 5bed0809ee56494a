// Without Web Locks, on plain HTTP, a tab takes over only from tabs that are closed.

import assert from "node:assert/strict";
import test from "node:test";

import { browserTabs } from "../../../src/core/outbox/tabs.ts";
import { FakeClock } from "../../fakes/clock.ts";

/** Delivers at once, unlike the one of Node, which needs real time. */
class LocalChannel extends EventTarget {
  static readonly open: LocalChannel[] = [];

  constructor() {
    super();
    LocalChannel.open.push(this);
  }

  postMessage(data: unknown): void {
    for (const other of LocalChannel.open)
      if (other !== this) other.dispatchEvent(new MessageEvent("message", { data }));
  }
}

test("takes over from a closed tab, but not from an open one", async (context) => {
  const replaced = { navigator: {}, BroadcastChannel: LocalChannel };
  for (const [name, value] of Object.entries(replaced)) {
    const before = Object.getOwnPropertyDescriptor(globalThis, name);
    Object.defineProperty(globalThis, name, { value, configurable: true });
    context.after(() => {
      if (before === undefined) Reflect.deleteProperty(globalThis, name);
      else Object.defineProperty(globalThis, name, before);
    });
  }
  const clock = new FakeClock();
  const first = browserTabs("first", clock);
  browserTabs("second", clock);
  const taken: string[] = [];
  for (const owner of ["second", "gone"])
    first.whenClosed(owner, async () => {
      taken.push(owner);
    });
  await clock.advance(5_000);
  assert.deepEqual(taken, ["gone"]);
  LocalChannel.open.pop();
  await clock.advance(2_000);
  assert.deepEqual(taken, ["gone", "second"]);
});
