// A server with a list of people that it searches and pages.

import { signal } from "@preact/signals";

import type { PersonEntry } from "../../src/generated/api.ts";
import type { ListPage, ListQuery } from "../../src/core/http/api.ts";
import type { ConnectionStatus } from "../../src/core/socket/connection.ts";
import { FakeClock } from "./clock.ts";

export const person = (id: number, name: string): PersonEntry => ({
  id,
  name,
  active: true,
  role: "member",
  colour: 0,
});

export class FakePeople {
  readonly clock = new FakeClock();
  readonly random = () => 0.5;
  readonly status = signal<ConnectionStatus>({ kind: "ready" });
  readonly queries: ListQuery[] = [];
  people: PersonEntry[];
  /** Requests fail with it while it is set. */
  error: Error | undefined;

  /** They are called `Ann 1`, `Ann 2` and so on. */
  constructor(count: number) {
    this.people = Array.from({ length: count }, (_, index) => person(index + 1, `Ann ${index + 1}`));
  }

  readonly fetch = async (query: ListQuery): Promise<ListPage<PersonEntry>> => {
    this.queries.push(query);
    if (this.error !== undefined) throw this.error;
    const { limit = Infinity, offset = 0, q = "", ids } = query;
    const found = this.people.filter(({ id, name }) => name.includes(q) && (ids?.includes(id) ?? true));
    return { items: found.slice(offset, offset + limit), hasMore: found.length > offset + limit };
  };
}
