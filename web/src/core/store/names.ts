// The names that are recognised as mentions in the text of a message.

import { computed, signal } from "@preact/signals";

import type { GroupEntry } from "../../generated/api.ts";
import { indexNames, indexRooms, type Names } from "../markdown/mentions.ts";
import { knownPeople } from "./known-people.ts";
import type { RoomNames } from "./room-names.ts";
import { session } from "./session.ts";

/** Undefined until groups.ts has loaded them. */
export const groups = signal<readonly GroupEntry[] | undefined>(undefined);

/** Loaded after the first screen. Until then, only the current names of joined rooms are links. */
export const roomNames = signal<RoomNames | undefined>(undefined);

export const names = computed<Names>(() => ({
  people: peopleIndex.value,
  rooms: roomIndex.value,
  groups: indexNames(groups.value ?? []),
}));

export const ownId = computed(() =>
  session.value.kind === "signed-in" ? session.value.workspace.user.id : undefined,
);

/** Current names, and the earlier ones that loaded messages still use. */
const peopleIndex = computed(() => {
  const current = session.value.kind === "signed-in" ? session.value.workspace.userCache.byId.value : undefined;
  const earlier = [...knownPeople.value.values()].filter(({ id, name }) => current?.get(id)?.name !== name);
  return indexNames([...earlier, ...(current?.values() ?? [])]);
});

const roomIndex = computed(() =>
  indexRooms(session.value.kind === "signed-in" ? session.value.workspace.rooms.value : []),
);
