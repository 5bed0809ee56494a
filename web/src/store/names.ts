// The names that are recognised as mentions in the text of a message.

import { computed } from "@preact/signals";

import { indexNames, type Names } from "../markdown/mentions.ts";
import { knownPeople } from "./known-people.ts";
import { session } from "./session.ts";

export const names = computed<Names>(() => ({
  people: indexNames(people.value),
  rooms: indexNames(rooms.value),
}));

export const ownId = computed(() =>
  session.value.kind === "signed-in" ? session.value.workspace.user.id : undefined,
);

/** Current names, and the earlier ones that loaded messages still use. */
const people = computed(() => {
  const current = session.value.kind === "signed-in" ? session.value.workspace.directory.byId.value : undefined;
  const earlier = [...knownPeople.value.values()].filter(({ id, name }) => current?.get(id)?.name !== name);
  return [...earlier, ...(current?.values() ?? [])];
});

const rooms = computed(() =>
  session.value.kind === "signed-in" ? session.value.workspace.rooms.value : [],
);
