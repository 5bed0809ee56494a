// People, members or rooms for a search field. A list that fits into one page costs one request; a longer
// one is searched and paged on the server. Tests: test/core/store/searched-list.test.ts

import { batch, computed, signal } from "@preact/signals";

import type { Cancel } from "../clock/clock.ts";
import { LIST_PAGE, type ListPage, type ListQuery, SEARCH_PAGE } from "../http/api.ts";
import { Loader, type LoaderOptions } from "./loader.ts";

/** A search waits this long for the next key. */
export const SEARCH_DELAY_MS = 150;

interface Result<Item> extends ListPage<Item> {
  /** The offset of the next page. */
  next: number;
}

export class SearchedList<Item extends { id: number }> {
  private readonly text = signal("");
  /** By the text that was searched. */
  private readonly results = signal<ReadonlyMap<string, Result<Item>>>(new Map());
  /** The result that answers the text. One with all matches of `an` also has those of `ann`. */
  private readonly current = computed(() => {
    for (const [text, result] of this.results.value)
      if (!result.hasMore && this.text.value.startsWith(text)) return result;
    return this.results.value.get(this.text.value);
  });

  /** Everything that is loaded, the current result first. The view filters and ranks it. */
  readonly items = computed(() => {
    const all = [this.current.value, ...this.results.value.values()].flatMap((result) => result?.items ?? []);
    return [...new Map(all.map((item) => [item.id, item])).values()];
  });
  /** Whether the server has further matches. */
  readonly hasMore = computed(() => this.current.value?.hasMore === true);
  /** Why the latest request has failed. */
  readonly error = signal<unknown>(undefined);
  readonly isLoading = computed(() => this.current.value === undefined && this.error.value === undefined);

  private readonly loader: Loader;
  private isLong = false;
  private wantsMore = false;
  private isOutdated = false;
  private requests = 0;
  private cancelSearch: Cancel | undefined;

  constructor(
    private readonly options: LoaderOptions,
    private readonly fetch: (query: ListQuery) => Promise<ListPage<Item>>,
  ) {
    this.loader = new Loader(options, () => this.load());
  }

  search(text: string): void {
    this.text.value = text;
    this.wantsMore = false;
    this.cancelSearch?.();
    if (this.requests === 0) void this.loader.load();
    else if (this.isLong)
      this.cancelSearch = this.options.clock.after(SEARCH_DELAY_MS, () => void this.loader.load());
  }

  loadMore(): void {
    this.wantsMore = this.hasMore.peek();
    if (this.wantsMore) void this.loader.load();
  }

  /** The old items stay until the answer replaces them. */
  reload(): void {
    this.isOutdated = true;
    void this.loader.load();
  }

  stop(): void {
    this.cancelSearch?.();
    this.loader.stop();
  }

  private async load(): Promise<void> {
    const own = ++this.requests;
    const before = this.isOutdated ? undefined : this.current.peek();
    if (before !== undefined && !this.wantsMore) {
      this.error.value = undefined;
      return;
    }
    const q = this.isLong ? this.text.peek() : "";
    const limit = q === "" ? LIST_PAGE : SEARCH_PAGE;
    const offset = before?.next ?? 0;
    const { items, hasMore } = await this.fetch({ limit, offset, q }).catch((error: unknown) => {
      if (own === this.requests) this.error.value = error;
      throw error;
    });
    if (own !== this.requests) return;
    const results = new Map(this.isOutdated ? [] : this.results.peek());
    results.set(q, { items: [...(before?.items ?? []), ...items], hasMore, next: offset + limit });
    this.isLong ||= hasMore;
    this.isOutdated = false;
    this.wantsMore = false;
    batch(() => {
      this.results.value = results;
      this.error.value = undefined;
    });
    // The user has typed on meanwhile.
    if (this.current.peek() === undefined) this.search(this.text.peek());
  }
}
