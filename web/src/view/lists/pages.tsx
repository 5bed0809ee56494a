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
  /** Loads the first page again when `version` changes. Its items replace those with the same key. */
  refresh?: { version: unknown; keyOf(item: Item): string };
}

export function Pages<Item, Cursor = number>(props: PagesProps<Item, Cursor>) {
  const { load, row, empty, end, refresh } = props;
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
  const shownVersion = useRef(refresh?.version);
  useEffect(() => {
    if (refresh === undefined || state.value !== "idle" || shownVersion.current === refresh.version) return;
    const { version, keyOf } = refresh;
    shownVersion.current = version;
    load(undefined).then(
      (page) => {
        if (shownVersion.current !== version) return;
        const keys = new Set(page.items.map(keyOf));
        const older = page.next === undefined ? [] : (items.value ?? []).filter((item) => !keys.has(keyOf(item)));
        items.value = [...page.items, ...older];
        if (page.next === undefined) next.value = undefined;
      },
      () => {
        // The rows stay as they are until the next change.
      },
    );
  });

  const text = allWords.value;
  return (
    <>
      {items.value?.length === 0 && <p class="list-empty">{empty}</p>}
      <ul>{items.value?.map((item, index, all) => row(item, all[index - 1]))}</ul>
      {state.value === "loading" && <Loading />}
      {state.value === "failed" && <Failed retry={() => void loadMore()} />}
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
