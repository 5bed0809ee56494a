// Makes a room of the sync engine reactive: a component that reads a property of the room is rendered
// again when that property changes. Tests: test/core/store/observed-room.test.ts

import { batch, type Signal, signal } from "@preact/signals";

import type { RoomSync } from "../sync/room-sync.ts";

type Key = keyof RoomSync;

/** These properties never change, so a search for one room among thousands subscribes to none. */
const CONSTANT: ReadonlySet<Key> = new Set(["id", "is_system", "people"]);

export class ObservedRoom {
  /** The room as views get it. It is a proxy, so a new property of a room is observed without more code. */
  readonly room: RoomSync;
  /** Increases with every change of the room or of its read marker. */
  readonly revision = signal(0);
  /** The last announced value of each plain property that was read. */
  private readonly values = new Map<Key, Signal<unknown>>();

  constructor(private readonly source: RoomSync) {
    this.room = new Proxy(source, { get: (_, key) => this.read(key as Key) });
  }

  /** Notifies the readers of what has changed. A new message leaves the readers of the name alone. */
  changed(): void {
    batch(() => {
      this.revision.value = this.revision.peek() + 1;
      for (const [key, announced] of this.values) announced.value = this.source[key];
    });
  }

  private read(key: Key): unknown {
    const value = this.source[key];
    // Only a public room can change its kind.
    if (CONSTANT.has(key) || (key === "kind" && value !== "public")) return value;
    // An object such as the log changes in place, and a method may read any property, so their readers
    // follow every change of the room. The controls and the managers are replaced as a whole.
    if (
      (typeof value === "object" && key !== "controls" && key !== "managers") ||
      typeof value === "function"
    )
      void this.revision.value;
    else {
      if (!this.values.has(key)) this.values.set(key, signal(value));
      void this.values.get(key)?.value;
    }
    // The engine must get its own room from a method, not the proxy.
    return typeof value === "function" ? value.bind(this.source) : value;
  }
}
