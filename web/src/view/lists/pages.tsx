// A list that is loaded page by page: rows, and what is shown while there are none.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../i18n/on-demand/words.ts";

interface Page<Item, Cursor> {
  items: readonly Item[];
  /** The cursor of the next page, if there is one. */
  next?: Cursor | undefined;
}

interface PagesProps<Item, Cursor> {
  load(cursor: Cursor | undefined): Promise<Page<Item, Cursor>>;
  row(item: Item, before: Item | undefined): ComponentChildren;
  /** Shown if there is nothing. */
  empty: string;
  /** Shown below the last page. */
  end?: string;
}

export function Pages<Item, Cursor = number>({ load, row, empty, end }: PagesProps<Item, Cursor>) {
  const items = useSignal<readonly Item[] | undefined>(undefined);
  const next = useSignal<Cursor | undefined>(undefined);
  const state = useSignal<"idle" | "loading" | "failed">("loading");

  const is_open = useRef(true);

  const loadMore = async () => {
    state.value = "loading";
    try {
      let page: Page<Item, Cursor>;
      // A server that examined many entries for nothing answers with an empty page.
      do {
        page = await load(next.value);
        next.value = page.next;
      } while (is_open.current && page.items.length === 0 && page.next !== undefined);
      items.value = [...(items.value ?? []), ...page.items];
      state.value = "idle";
    } catch {
      state.value = "failed";
    }
  };
  useEffect(() => {
    void loadMore();
    return () => {
      is_open.current = false;
    };
  }, []);

  const text = allWords.value;
  return (
    <>
      {items.value?.length === 0 && <p class="list-empty">{empty}</p>}
      <ul>{items.value?.map((item, index, all) => row(item, all[index - 1]))}</ul>
      {state.value === "loading" && <Loading />}
      {state.value === "failed" && (
        <p class="list-empty" role="alert">
          {text.lists.failed}{" "}
          <button type="button" class="button button-small" onClick={() => void loadMore()}>
            {text.lists.retry}
          </button>
        </p>
      )}
      {state.value === "idle" && next.value !== undefined && (
        <button type="button" class="button" data-testid="list-more" onClick={() => void loadMore()}>
          {text.search.more}
        </button>
      )}
      {state.value === "idle" && next.value === undefined && end !== undefined && (
        <p class="hint">{end}</p>
      )}
    </>
  );
}

/** Grey rows, which appear only if it takes longer. */
function Loading() {
  return (
    <div class="list-loading" role="status" aria-label={allWords.value.loading}>
      <i />
      <i />
      <i />
    </div>
  );
}
