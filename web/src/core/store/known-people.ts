// The people whose names the page has received so far. In the text of a message, only their names
// are recognised as mentions.

import { signal } from "@preact/signals";

import type { Person } from "../../generated/api.ts";

/** By id. */
export const knownPeople = signal<ReadonlyMap<number, Person>>(new Map());

/** Ignores the author of cluster events, who has the id 0 and no name. */
export function addKnownPeople(people: readonly Person[]): void {
  const changed = people.filter(
    ({ id, name }) => id !== 0 && name !== "" && knownPeople.peek().get(id)?.name !== name,
  );
  if (changed.length === 0) return;
  knownPeople.value = new Map([
    ...knownPeople.peek(),
    ...changed.map((person) => [person.id, person] as const),
  ]);
}

/** For another account, which may know other people. */
export function clearKnownPeople(): void {
  knownPeople.value = new Map();
}
