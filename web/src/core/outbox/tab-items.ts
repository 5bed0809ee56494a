// The part of the storage that belongs to this tab, which sends it: what was made in it, and what
// closed tabs have left.

import type { Cancel } from "../clock/clock.ts";
import type { Cid } from "../protocol/event.ts";
import type { ItemStorage, StoredItem } from "./storage.ts";
import type { Tabs } from "./tabs.ts";

export interface TabItemsOptions<Item extends StoredItem> {
  storage: ItemStorage<Item>;
  tabs: Tabs;
  /** `items` belong to this tab from now on. `all`: the stored ones of all tabs, in order. */
  adopt(items: Item[], all: Item[]): void;
}

export class TabItems<Item extends StoredItem> {
  private readonly options: TabItemsOptions<Item>;
  private readonly watched = new Map<string, Cancel>();
  private has_loaded = false;
  /** Serializes the accesses to the storage. */
  private running: Promise<void> = Promise.resolve();

  constructor(options: TabItemsOptions<Item>) {
    this.options = options;
  }

  /** Runs `action` after all earlier accesses to the storage. */
  run(action: () => Promise<void>): Promise<void> {
    const result = this.running.then(action);
    this.running = result.catch(ignore);
    return result;
  }

  replace(item: Item): void {
    void this.run(() => this.options.storage.replace(item)).catch(ignore);
  }

  remove(cid: Cid): void {
    void this.run(() => this.options.storage.remove(cid)).catch(ignore);
  }

  removeAll(): Promise<void> {
    return this.run(() => this.options.storage.removeAll());
  }

  /** Takes over the items of closed tabs, and those of open ones as soon as they are closed. */
  async takeOverClosedTabs(): Promise<void> {
    const { storage, tabs, adopt } = this.options;
    await this.run(async () => {
      const all = await storage.load();
      // The user was signed out, and has signed in again without a reload.
      if (!this.has_loaded) adopt(all.filter(({ owner }) => owner === tabs.own), all);
      this.has_loaded = true;
      for (const { owner } of all) {
        if (owner === tabs.own || this.watched.has(owner)) continue;
        this.watched.set(
          owner,
          tabs.whenClosed(owner, () => this.takeOver(owner)),
        );
      }
    });
  }

  close(): void {
    for (const cancel of this.watched.values()) cancel();
    this.watched.clear();
  }

  private async takeOver(closed: string): Promise<void> {
    const { storage, tabs, adopt } = this.options;
    this.watched.delete(closed);
    await this.run(async () => {
      const all = await storage.load();
      const items = all
        .filter(({ owner }) => owner === closed)
        .map((item) => ({ ...item, owner: tabs.own }));
      for (const item of items) await storage.replace(item);
      adopt(items, all);
    });
    // A third tab may have taken over some items first, and may be closed by now.
    await this.takeOverClosedTabs();
  }
}

/** An item that could not be removed is sent again after a reload, and takes effect once. */
function ignore(): void {}
