// Loads whole lists, and adds many people to a room (docs/protocol.md, section 1).

import { type PeopleFilter, peopleTable, type TableQuery } from "../../core/http/administration.ts";
import { type ListPage, request, withBody } from "../../core/http/api.ts";
import { newCid } from "../../core/store/session.ts";
import type { PersonEntry, RoomId } from "../../generated/api.ts";
import { BATCH_MAX, inBatches, type Subject, type Task, withinRateLimit } from "./tasks.ts";

/** Only admins see email addresses. */
export type Account = PersonEntry & { email?: string | undefined };

export async function allItems<Item>(load: (offset: number) => Promise<ListPage<Item>>): Promise<Item[]> {
  const all: Item[] = [];
  for (;;) {
    const { items, hasMore } = await withinRateLimit(() => load(all.length));
    for (const item of items) all.push(item);
    if (!hasMore || items.length === 0) return all;
  }
}

/** Reads a table of the administration as a list. */
export async function tablePage<Row>(
  load: (page: TableQuery) => Promise<{ rows: Row[]; total: number }>,
  { q = "", offset = 0, limit = BATCH_MAX },
): Promise<ListPage<Row>> {
  const { rows, total } = await load({ q, sort: "name", descending: false, offset, page_size: limit });
  return { items: rows, hasMore: offset + rows.length < total };
}

/** For admins. */
export async function findAccounts(
  filter: PeopleFilter,
  query: Parameters<typeof tablePage>[1],
): Promise<ListPage<Account>> {
  const { items, hasMore } = await tablePage((page) => peopleTable(page, filter), query);
  return { items: items.map(({ person, email }) => ({ ...person, email })), hasMore };
}

/** For admins. */
export function allAccounts(filter: PeopleFilter, q = ""): Promise<Account[]> {
  return allItems((offset) => findAccounts(filter, { q, offset }));
}

export function addingToRoom(room: RoomId, subjects: readonly Subject[]): Task[] {
  return inBatches(subjects, (people) =>
    request(`api/v1/rooms/${room}/add-people`, withBody("POST", { cid: newCid(), people })),
  );
}
