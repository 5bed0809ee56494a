// Chooses a manager among a room's members, or a room, from lists that the server searches.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { roomTable } from "../../core/http/administration.ts";
import type { ListPage, ListQuery } from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { Person, PersonEntry, RoomId, RoomSummary, UserId } from "../../generated/api.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { useSearch } from "../../ui/use-search.ts";
import { findAccounts, tablePage } from "../bulk/http.ts";
import { roomSymbol } from "../rooms/room-item.tsx";
import { manageWords } from "./texts/words.ts";

interface PickerProps<Item> {
  label: string;
  empty: string;
  find(query: ListQuery): Promise<ListPage<Item>>;
  isOffered?(item: Item): boolean;
  symbol(item: Item): VNode;
  choose(item: Item): void;
}

function Picker<Item extends Person>(props: PickerProps<Item>): VNode {
  const { label, empty, find, isOffered = () => true, symbol, choose } = props;
  const typed = useSignal("");
  const list = useSearch(typed.value, find);
  const offered = list.items.value.filter(isOffered);
  const found = useMatches(typed.value, offered, ({ name }) => name, list);
  const first = typed.value.trim() !== "" && found.pending === undefined ? found.shown[0] : undefined;
  return (
    <div class="field-row">
      <FindField typed={typed} label={label} testid="picker-find" enter={() => first && choose(first)} />
      <ul class="people-list">
        {found.shown.map((item) => (
          <li key={item.id}>
            <button
              type="button"
              class="people-button"
              data-testid="picker-choice"
              data-name={item.name}
              data-first={item === first}
              // The first click of a double click has moved another row under the pointer.
              onClick={({ detail }) => detail < 2 && choose(item)}
            >
              {symbol(item)}
              <bdi class="people-name">{item.name}</bdi>
            </button>
          </li>
        ))}
      </ul>
      {found.shown.length === 0 && <p class="browse-empty">{found.pending ?? empty}</p>}
      <HiddenCount count={found.hidden_count} showMore={found.showMore} />
    </div>
  );
}

interface ChooseManagerProps {
  room: RoomId;
  without: ReadonlySet<UserId>;
  choose(person: Person): void;
}

/** Lists only members, so an admin outside the room cannot choose themselves. */
export function ChooseManager({ room, without, choose }: ChooseManagerProps): VNode {
  const text = manageWords.value.managers;
  return (
    <Picker<PersonEntry>
      label={text.find}
      empty={text.nobody}
      find={(query) => findAccounts({ room, active: true }, query)}
      isOffered={({ id, role }) => role !== "guest" && role !== "bot" && !without.has(id)}
      symbol={({ id, name, colour }) => <Avatar id={id} name={name} colour={colour} />}
      choose={choose}
    />
  );
}

/** Lists the rooms that the admin can add people to. */
export function ChooseRoom({ choose }: { choose(room: RoomSummary): void }): VNode {
  const text = allWords.value.browse;
  const find = async (query: ListQuery): Promise<ListPage<RoomSummary>> => {
    const { items, hasMore } = await tablePage((page) => roomTable(page, { archived: false }), query);
    return { items: items.map(({ room }) => room), hasMore };
  };
  return (
    <Picker
      label={text.find}
      empty={text.none}
      find={find}
      symbol={(room) => <RoomSymbol room={room} />}
      choose={choose}
    />
  );
}

export function RoomSymbol({ room }: { room: RoomSummary }): VNode {
  return (
    <span class="room-symbol" aria-hidden="true">
      {roomSymbol(room)}
    </span>
  );
}
