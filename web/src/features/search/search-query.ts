// Turns the filters of the search panel into operators: docs/protocol.md, section 1.1.
// Tests: test/features/search/search-query.test.ts

export interface SearchFilters {
  /** The name of a room or a person; empty for all. */
  room: string;
  from: string;
  /** The number of days until today; 0 for all. */
  days: number;
}

export const NO_FILTERS: SearchFilters = { room: "", from: "", days: 0 };

export function searchQuery(words: string, filters: SearchFilters, now: Date): string {
  const parts = [words.trim()];
  const operator = (name: string, value: string) => {
    const text = value.replace(/^[#@\s]+|["\s]+$/g, "");
    if (text !== "") parts.push(`${name}:"${text}"`);
  };
  operator("in", filters.room);
  operator("from", filters.from);
  if (filters.days > 0) {
    // The date of the user's calendar; the request names its time zone.
    const first = new Date(Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() - filters.days + 1));
    parts.push(`after:${first.toISOString().slice(0, 10)}`);
  }
  return parts.join(" ").trim();
}
