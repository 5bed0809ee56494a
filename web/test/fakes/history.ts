// The storage of the history on the device, in memory. A transaction takes effect as a whole or not at all.

import type { HistoryStorage } from "../../src/core/sync/device-history.ts";

export class FakeHistory {
  records = new Map<number | string, unknown>();
  isFull = false;

  /** Everything that is stored. */
  get text(): string {
    return [...this.records.values()].join("\n");
  }

  readonly storage: HistoryStorage = async (_, use) => {
    const records = new Map(this.records);
    const result = await use({
      get: async (key) => records.get(key),
      put: (key, json) => {
        if (this.isFull) throw new Error("quota exceeded");
        records.set(key, json);
      },
      delete: (key) => records.delete(key),
      clear: () => records.clear(),
    });
    this.records = records;
    return result;
  };

  clear(): void {
    this.records = new Map();
  }
}
