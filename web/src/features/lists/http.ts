// The user's mentions and threads.

import type { MentionsAnswer, ThreadsAnswer } from "../../generated/api.ts";
import { get } from "../../core/http/api.ts";

const PAGE_ITEMS = 30;

export function mentions(cursor: number | undefined, min_slot: number): Promise<MentionsAnswer> {
  return get(`api/v1/mentions?${query(cursor, min_slot)}`);
}

export function threads(cursor: number | undefined, min_slot: number): Promise<ThreadsAnswer> {
  return get(`api/v1/threads?${query(cursor, min_slot)}`);
}

function query(cursor: number | undefined, min_slot: number): URLSearchParams {
  return new URLSearchParams({
    limit: String(PAGE_ITEMS),
    min_slot: String(min_slot),
    ...(cursor !== undefined && { cursor: String(cursor) }),
  });
}
