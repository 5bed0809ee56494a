// A list that is loaded page by page: rows, and what is shown while there are none.

import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

import { browserClock } from "../core/clock/clock.ts";
import { allWords } from "../core/i18n/on-demand/words.ts";
import { type Page, PagedList } from "../core/store/paged-list.ts";

interface PagesProps<Item, Cursor> {
  load(cursor: Cursor | undefined): Promise<Page<Item, Cursor>>;
  row(item: Item, before: Item | undefined): ComponentChildren;
  /** Shown if there is nothing. */
  empty: string;
  /** Shown below the last page. */
  end?: string;
  /** The shown pages are loaded again when it changes. */
  version?: string;
  /** For a list whose items move: one that two pages have is shown once. */
  keyOf?(item: Item): string;
}

export function Pages<Item, Cursor = number>(props: PagesProps<Item, Cursor>) {
  const { row, empty, end, version, keyOf } = props;
  const latest = useRef(props);
  latest.current = props;
  const [list] = useState(() => {
    const load = (cursor: Cursor | undefined) => latest.current.load(cursor);
    return new PagedList({ clock: browserClock, random: Math.random, load });
  });
  const loadedVersion = useRef(version);
  useEffect(() => {
    list.loadMore();
    return () => list.close();
  }, [list]);
  useEffect(() => {
    if (loadedVersion.current !== version) list.outdate();
    loadedVersion.current = version;
  }, [list, version]);

  const { items: all, next } = list.shown.value ?? {};
  const items = keyOf && all ? [...new Map(all.map((item) => [keyOf(item), item])).values()] : all;
  const { state } = list;
  const text = allWords.value;
  return (
    <>
      {items?.length === 0 && <p class="list-empty">{empty}</p>}
      <ul>{items?.map((item, index) => row(item, items[index - 1]))}</ul>
      {state.value === "loading" && <Loading />}
      {state.value === "failed" && <Failed retry={() => list.loadMore()} />}
      {state.value === "idle" && next !== undefined && (
        <button type="button" class="button" data-testid="list-more" onClick={() => list.loadMore()}>
          {text.search.more}
        </button>
      )}
      {state.value === "idle" && next === undefined && end !== undefined && (
        <p class="hint">{end}</p>
      )}
    </>
  );
}

export function Failed({ retry }: { retry(): void }) {
  const text = allWords.value.lists;
  return (
    <p class="list-empty" role="alert">
      {text.failed}{" "}
      <button type="button" class="button button-small" onClick={retry}>
        {text.retry}
      </button>
    </p>
  );
}

/** Grey rows, which appear only if it takes longer. */
export function Loading() {
  return (
    <div class="list-loading" role="status" aria-label={allWords.value.loading}>
      <i />
      <i />
      <i />
    </div>
  );
}
