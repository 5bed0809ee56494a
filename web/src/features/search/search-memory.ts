// The searches of the signed-in user in this tab, which Back and Forward repeat.
//
// The browser's history outlives a session, and the page cannot erase its entries. So an entry has only
// the number of a search, and the words end with the workspace.
// Tests: tests/browser/page/back.test.mjs

import type { Workspace } from "../../core/store/workspace.ts";
import type { SearchOrder } from "./http.ts";
import type { SearchFilters } from "./search-query.ts";

export interface Search {
  words: string;
  filters?: SearchFilters;
  order?: SearchOrder;
}

const searches = new WeakMap<Workspace, Map<number, Search>>();

/** Returns `id`. A new one is random, because the history also has the numbers from before a reload. */
export function rememberSearch(workspace: Workspace, search: Search, id = Math.random()): number {
  searches.set(workspace, (searches.get(workspace) ?? new Map()).set(id, search));
  return id;
}

export function recallSearch(workspace: Workspace, id: number | undefined): Search | undefined {
  return id === undefined ? undefined : searches.get(workspace)?.get(id);
}
