// The search in the user's messages.

import type { SearchAnswer } from "../../generated/api.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { language } from "../../core/i18n/language.ts";
import { get } from "../../core/http/api.ts";

export type SearchOrder = "newest" | "relevance";

/** `cursor`: the `next` of the page before. Days in the query are those of the device's time zone. */
export async function search(
  query: string,
  order: SearchOrder,
  cursor: number | undefined,
  minSlot: number,
  limit?: number,
): Promise<SearchAnswer> {
  const page = cursor === undefined ? "" : `&cursor=${cursor}`;
  const size = limit === undefined ? "" : `&limit=${limit}`;
  const sort = order === "newest" ? "" : `&sort=${order}`;
  const forms = language.peek() === "en" ? "" : `&language=${language.peek()}`;
  const path = `api/v1/search?q=${encodeURIComponent(query)}${sort}${page}${size}&min_slot=${minSlot}${forms}`;
  if (!/(before|after|on|during)[:：]/i.test(query)) return get(path);
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  try {
    return await get(`${path}&time_zone=${encodeURIComponent(zone)}`);
  } catch (error) {
    // The gateway rejects a time zone that it does not know. Days in UTC are better than no search.
    if (error instanceof RequestFailed && error.code === "bad_request") return get(path);
    throw error;
  }
}
