// A list that is loaded page by page, and again when it is outdated. Tests: test/core/store/paged-list.test.ts

import { batch, signal } from "@preact/signals";

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import { backoffMs } from "../socket/backoff.ts";
import { retryMsOf } from "../protocol/history.ts";

/** After a reload, for each of its requests: a busy chat must not make a long list ask more often. */
export const PAUSE_PER_REQUEST_MS = 500;

export interface Page<Item, Cursor> {
  items: readonly Item[];
  /** The cursor of the next page, if there is one. */
  next?: Cursor | undefined;
}

interface PagedListOptions<Item, Cursor> {
  clock: Clock;
  random: Random;
  load(cursor: Cursor | undefined): Promise<Page<Item, Cursor>>;
}

export class PagedList<Item, Cursor> {
  /** Undefined until the first page is loaded. */
  readonly shown = signal<Page<Item, Cursor> | undefined>(undefined);
  /** Of the page that the user waits for. */
  readonly state = signal<"idle" | "loading" | "failed">("loading");

  private readonly options: PagedListOptions<Item, Cursor>;
  private pages = 0;
  private requests = 0;
  private failures = 0;
  private wantsMore = false;
  private isOutdated = false;
  /** One request at a time, so that an older answer cannot replace a newer one. */
  private isBusy = false;
  private isClosed = false;
  private cancelPause: Cancel | undefined;

  constructor(options: PagedListOptions<Item, Cursor>) {
    this.options = options;
  }

  loadMore(): void {
    this.wantsMore = true;
    this.state.value = "loading";
    void this.work();
  }

  /** Loads all shown pages again, because any of their items may have changed, moved or gone. */
  outdate(): void {
    this.isOutdated = true;
    // The change may be a new connection, which should not wait for the end of a long back-off.
    if (this.failures > 0) this.endPause();
    void this.work();
  }

  close(): void {
    this.isClosed = true;
    this.endPause();
  }

  private async work(): Promise<void> {
    if (this.isBusy) return;
    this.isBusy = true;
    while (!this.isClosed) {
      if (this.wantsMore) await this.append();
      else if (this.isOutdated && this.cancelPause === undefined) await this.reload();
      else break;
    }
    this.isBusy = false;
  }

  private async append(): Promise<void> {
    this.wantsMore = false;
    try {
      const shown = await this.withNextPage(this.shown.peek());
      this.pages += 1;
      this.show(shown);
    } catch {
      this.state.value = "failed";
    }
  }

  private async reload(): Promise<void> {
    const { clock, random } = this.options;
    this.isOutdated = false;
    this.requests = 0;
    let backoff = 0;
    try {
      let shown = await this.withNextPage(undefined);
      let pages = 1;
      for (; pages < this.pages && shown.next !== undefined; pages += 1)
        shown = await this.withNextPage(shown);
      this.pages = pages;
      this.failures = 0;
      // The list may have become shorter while the user asked for more.
      this.wantsMore &&= shown.next !== undefined;
      this.show(shown);
    } catch (error) {
      // The rows stay as they are until an attempt succeeds.
      this.isOutdated = true;
      this.failures += 1;
      backoff = backoffMs(this.failures, random, retryMsOf(error));
    }
    this.cancelPause = clock.after(this.requests * PAUSE_PER_REQUEST_MS + backoff, () => {
      this.cancelPause = undefined;
      void this.work();
    });
  }

  private async withNextPage(before: Page<Item, Cursor> | undefined): Promise<Page<Item, Cursor>> {
    let page: Page<Item, Cursor> = { items: [], next: before?.next };
    // A server that examined many entries for nothing answers with an empty page.
    do {
      if (this.isClosed) return { items: [] };
      this.requests += 1;
      page = await this.options.load(page.next);
    } while (page.items.length === 0 && page.next !== undefined);
    return { items: [...(before?.items ?? []), ...page.items], next: page.next };
  }

  private show(shown: Page<Item, Cursor>): void {
    batch(() => {
      this.shown.value = shown;
      this.state.value = this.wantsMore ? "loading" : "idle";
    });
  }

  private endPause(): void {
    this.cancelPause?.();
    this.cancelPause = undefined;
  }
}
