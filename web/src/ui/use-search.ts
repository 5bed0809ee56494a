// Gives a component the people, members or rooms of a team that may be too large to load whole.

import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";

import type { PersonEntry } from "../generated/api.ts";
import type { ListPage, ListQuery } from "../core/http/api.ts";
import { Loader } from "../core/store/loader.ts";
import { SearchedList } from "../core/store/searched-list.ts";
import { useWorkspace } from "./use-workspace.ts";

/** Longer than any name. */
const TEXT_CHARS_MAX = 64;

/** While `typed` is undefined, the list is empty and sends no request. */
export function useSearch<Item extends { id: number }>(
  typed: string | undefined,
  fetch: (query: ListQuery) => Promise<ListPage<Item>>,
): SearchedList<Item> {
  const { retries } = useWorkspace();
  const list = useMemo(() => new SearchedList(retries, fetch), [typed === undefined]);
  useLayoutEffect(() => () => list.stop(), [list]);
  useLayoutEffect(() => {
    if (typed !== undefined) list.search(typed.trim().slice(0, TEXT_CHARS_MAX));
  }, [list, typed]);
  return list;
}

/** Adds the matches to `workspace.people`, where they follow later changes. Undefined for a small team. */
export function usePeopleSearch(typed: string | undefined): SearchedList<PersonEntry> | undefined {
  const { userCache } = useWorkspace();
  const isPartial = userCache.isPartial.value;
  const list = useSearch(isPartial ? typed : undefined, (query) => userCache.find(query));
  return isPartial ? list : undefined;
}

/**
 * Loads the whole team, for views that count or filter by something that the server cannot search.
 * Returns whether `workspace.people` has everyone.
 */
export function useEveryone(isNeeded: boolean): boolean {
  const { userCache, retries } = useWorkspace();
  const [isLoaded, setLoaded] = useState(false);
  const hasEveryone = isLoaded || !userCache.isPartial.value;
  useEffect(() => {
    if (hasEveryone || !isNeeded) return;
    const loader = new Loader(retries, () => userCache.find({}).then(() => setLoaded(true)));
    void loader.load();
    return () => loader.stop();
  }, [hasEveryone, isNeeded]);
  return hasEveryone;
}
