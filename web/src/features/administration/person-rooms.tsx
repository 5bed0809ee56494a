// The rooms of one person, private ones included. An admin can remove a guest from each.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import { roomTable } from "../../core/http/administration.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { PersonEntry, RoomSummary, RoomTableRow } from "../../generated/api.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Pages } from "../../ui/pages.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { tablePage } from "../bulk/http.ts";
import { removeMember } from "./http.ts";
import { RoomSymbol } from "./pickers.tsx";
import { manageWords } from "./texts/words.ts";

export function PersonRooms({ person }: { person: PersonEntry }): VNode {
  const text = manageWords.value.personRooms;
  const shared = allWords.value.people.room;
  const { failure, send } = useRequest();
  const [removals, setRemovals] = useState(0);
  const remove = ({ id }: RoomSummary): void =>
    void send(
      () => removeMember(id, person.id),
      () => tell(shared.removed(person.name)),
    ).then(() => setRemovals((count) => count + 1));

  const row = ({ room, managers }: RoomTableRow): VNode => {
    const title = shared.removeFrom({ name: person.name, room: `#${room.name}` });
    const facts = [
      room.kind === "private" && shared.private,
      room.archived && shared.isArchived,
      managers?.some(({ id }) => id === person.id) && text.manager,
    ];
    return (
      <li key={room.id} data-room={room.name}>
        <span class="browse-name">
          <RoomSymbol room={room} />
          <bdi>{room.name}</bdi>
          <span class="browse-members">{facts.filter(Boolean).join(" · ")}</span>
        </span>
        {person.role === "guest" && (
          <ConfirmButton
            action={shared.remove}
            testid="person-room-remove"
            label={title}
            title={title}
            warning={shared.removeHintPrivate}
            run={() => remove(room)}
          />
        )}
      </li>
    );
  };
  return (
    <div class="browse-list manage-rooms" data-testid="person-rooms">
      <Failure of={failure} />
      <Pages<RoomTableRow>
        load={async (offset = 0) => {
          const { items, hasMore } = await tablePage((page) => roomTable(page, { member: person.id }), {
            offset,
          });
          return { items: [...items], next: hasMore ? offset + items.length : undefined };
        }}
        version={String(removals)}
        empty={text.none}
        row={row}
      />
      <p class="hint">{text.audited}</p>
    </div>
  );
}
