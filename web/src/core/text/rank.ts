// Ranks names by how well they match the typed text. Tests: test/core/text/completion.test.ts

import { foldForSearch } from "./fold.ts";

/**
 * Best first: names that start with the text, names with a word that does, names that contain it;
 * among equals the shorter name. Without typed text the items keep their order.
 */
export function bestMatches<Item>(
  typed: string,
  items: readonly Item[],
  nameOf: (item: Item) => string,
  count_max: number,
): Item[] {
  const wanted = foldForSearch(typed);
  if (wanted === "") return items.slice(0, count_max);
  const ranked = items.flatMap((item) => {
    const name = nameOf(item);
    const rank = rankOf(foldedName(name), wanted);
    return rank === undefined ? [] : [{ rank, length: name.length, item }];
  });
  ranked.sort((a, b) => a.rank - b.rank || a.length - b.length);
  return ranked.slice(0, count_max).map(({ item }) => item);
}

/** Folding takes some microseconds, and a team has thousands of names for each typed letter. */
const folded = new Map<string, string>();

function foldedName(name: string): string {
  let found = folded.get(name);
  if (found === undefined) {
    found = foldForSearch(name);
    folded.set(name, found);
  }
  return found;
}

/** Whether the name, or a word in it, starts with the typed text. */
export function startsWord(name: string, typed: string): boolean {
  return (rankOf(foldedName(name), foldForSearch(typed)) ?? 2) < 2;
}

function rankOf(name: string, wanted: string): number | undefined {
  if (!name.includes(wanted)) return undefined;
  if (name.startsWith(wanted)) return 0;
  return name.split(/[\s_-]+/).some((word) => word.startsWith(wanted)) ? 1 : 2;
}
